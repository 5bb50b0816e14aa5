// Package hubtarget reconciles Spaces with target.hub: it applies their packages to the hub itself, as their ServiceAccounts. Start at
// reconciler.reconcile in controller.go.
//
// The controller decides from live reads, and uses the cache only for events. Ownership is marked on the objects, so it survives the loss
// of a status. These Spaces have no finalizer: deleting one orphans its objects.
package hubtarget
