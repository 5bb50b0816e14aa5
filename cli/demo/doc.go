// Package demo runs scripted demos on a fleet, and fails if a step does not have the expected result. Start at Run. RunPackages,
// RunChange, RunGitOps and RunVald are the other scenarios.
package demo
