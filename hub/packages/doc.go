// Package packages has the controllers for PackageRevisions and Repositories.
//
// Start at Reconciler.Reconcile in controller.go: step.go picks the next step, package engine runs it, and status.go
// records the result. contents.go stores package files in the cluster, source.go resolves the packages that tasks
// reference, related.go indexes revisions, and repository.go discovers revisions in git.
package packages
