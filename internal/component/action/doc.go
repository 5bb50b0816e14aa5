// Package action formats the commands that users run on the hub to act on workflows, so that the agent, the hub and the command line
// give the same advice. Start with Advice. drift.go summarizes paused drift repair, and stages.go determines the stages that must
// authorize an action.
package action
