// Package application turns an Application into works: it resolves and locks definitions, checks the spec, selects
// clusters, releases components in the order of their dependencies, withdraws what is no longer wanted and sums up what the
// clusters say. Package rollout does all that concerns clusters; this one decides what they are to have.
//
// Which file to open:
//
//   - the reconcile, step by step: controller.go; what wakes it: setup.go
//   - is the spec valid, and what does it become: accept.go; check.go and open.go ask what a spoke would refuse, problems.go words it
//   - definitions: definitions.go finds them, locks.go keeps them until the spec changes, own.go has those of an Application itself, newer.go and refresh.go are about newer ones
//   - the content of works: build.go; remembered.go keeps it between reconciles, history.go keeps that of former revisions
//   - removal: removal.go has the protection and the status, retirement.go takes an Application off all of its clusters
//   - status: status.go, and progress.go for the rollout
//   - a change on a single cluster, without a look at all others: look.go
package application
