// Package application reconciles Applications into works. It resolves and locks definitions, validates the spec,
// selects clusters, delivers components in dependency order, prunes obsolete works and summarizes the feedback. It
// determines the desired state, and package rollout delivers it.
//
// Start with Reconciler.Reconcile in controller.go. The other main files are:
//
//   - setup.go: watches and indexes
//   - accept.go: accepting a spec, which hub/internal/variants validates and builds
//   - definitions.go, locks.go, own.go: loading and locking definitions; newer.go, refresh.go: updating them
//   - history.go: rebuilding previous revisions, which hub/internal/revisions stores
//   - cache.go: state cached between reconciles
//   - removal.go, retirement.go: deletion protection, and removal from clusters
//   - status.go, progress.go: the status and the rollout's progress
//   - incremental.go: reconciling only the clusters that changed
package application
