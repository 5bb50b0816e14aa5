// Package gate decides how far a ChangeOrder may advance. It is pure, so the hub, a dry run and a simulation reach the
// same decision from the same Facts.
//
// Start with Decide. plan.go resolves the Spaces of each stage, and member.go the state of each Space. verdict.go
// evaluates the gate of a stage, and checks.go its metrics. window.go and queue.go hold individual Spaces. upgrade.go
// builds the revision that promotes a change, and rollback.go reverts it. failure.go ends failed orders, and
// automatic.go decides when the hub creates the next one.
package gate
