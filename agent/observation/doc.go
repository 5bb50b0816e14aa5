// Package observation answers the hub's queries about this cluster. Like a Component's health, an answer is one boolean bound to a
// revision. A diagnostic query returns a message instead, and a workflow request its result. Start at Reconciler.Reconcile.
package observation
