// Package source publishes the package of a Space from its source: a directory in git (follow.go), or a clone of its upstream (clone.go).
// Start at Reconciler.Reconcile in controller.go.
//
// It is a separate controller, so that a slow git server delays no release. In a Space's status, it writes only git and the SourceReady
// condition.
package source
