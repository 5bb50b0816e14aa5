// Package apply writes the objects of a Component with server-side apply, and removes the objects that are no longer
// rendered. It calls the API server only if the watch cache differs from the desired state or from the last apply.
//
// Start with Resolve, Applier.Apply and Applier.Remove.
package apply
