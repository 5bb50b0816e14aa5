// Package workflow defines the state of a lifecycle workflow (KEP-2.2) and the interface of step actions. Package
// engine executes workflows. It is separate so that the command line can inspect and control them without it.
//
// Start at Run, the state stored in a Component's status. control.go has the user operations, action.go the contract of
// `#do`, and identity.go the identity of steps.
package workflow
