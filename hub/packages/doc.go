// Package packages has the controllers of the hub's packages of configuration.
//
// controller.go reconciles PackageRevisions: due.go says which step is next, the engine takes it, and status.go says what came of it.
// contents.go keeps the files of packages in the cluster, source.go finds the packages that tasks name, hub/internal/history what these
// have from their upstream, and related.go the revisions that a change concerns.
package packages
