// Package space reconciles Spaces: it releases their packages as hub objects, and aggregates the health of those
// objects.
//
// Start at Reconciler.Reconcile in controller.go. due.go picks the revision to release and finds what blocks it,
// apply.go writes the objects, status.go summarizes their status, and removal.go retires those that are no longer
// released.
package space
