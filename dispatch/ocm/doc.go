// Package ocm implements dispatch.Dispatcher with ManifestWorks on an OCM hub. It writes the works that package
// dispatch builds, lists and deletes them by owner, and reads their feedback.
//
// Start with Dispatcher.Deliver and Dispatcher.Read. heartbeat.go has the liveness check for gates.
package ocm
