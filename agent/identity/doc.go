// Package identity determines the permissions that the agent uses for a Component: by default its own for one that the hub dispatched,
// and a ServiceAccount's for one that a user applied.
//
// Start with Finder.Verify, Finder.Find and Finder.Act, which a reconcile calls in this order.
package identity
