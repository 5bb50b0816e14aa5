// Package workflow reads and validates ChangeWorkflows, which define the stages that a change moves through. Find reads one from a
// package, Declared reads one from a Space's spec, and Check validates either.
package workflow
