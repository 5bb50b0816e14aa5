// Package application turns an Application into works: it resolves and locks definitions, checks the spec, selects
// clusters, releases components in the order of their dependencies, withdraws what is no longer wanted and sums up what the
// clusters say. Package rollout does all that concerns clusters; this one decides what they are to have.
//
// Which file to open:
//
//   - the reconcile, step by step: controller.go; what wakes it: setup.go
//   - accepting a spec: accept.go; hub/internal/variants validates it and builds the content of works
//   - definitions: definitions.go finds them, locks.go keeps them until the spec changes, own.go has those of an Application itself, newer.go and refresh.go are about newer ones
//   - former revisions: history.go rebuilds them, and hub/internal/revisions stores them; remembered.go has the caches between reconciles
//   - removal: removal.go has the protection and the status, retirement.go takes an Application off all of its clusters
//   - status: status.go, and progress.go for the rollout
//   - a change on a single cluster, without reading all others: incremental.go
package application
