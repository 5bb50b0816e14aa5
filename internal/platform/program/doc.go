// Package program holds the startup code that the hub and the agent share: flags, logging, and a manager with leader election. Start at
// Options.Parse and Options.NewManager.
package program
