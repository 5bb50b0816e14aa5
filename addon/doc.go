// Package addon installs Wheelwright's agent as an OCM addon. Enabling the addon turns a managed cluster into a spoke,
// and disabling it waits until the cluster's deliveries are removed or orphaned.
//
// Start with Manager, which runs addon-framework with the same chart as a standalone install. Departure adds what the
// framework lacks: an ordered removal.
package addon
