// Package condition defines the condition types and reasons that users, scripts and alerts can rely on. The comments on its constants
// become the reference documentation. Start with condition.go.
package condition
