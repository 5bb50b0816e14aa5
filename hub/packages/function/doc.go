// Package function runs the KRM functions in a package's pipeline.
//
// Start at Runtime and Runner in function.go. builtin.go lists the native implementations of kpt's catalog, workers.go runs them in
// subprocesses, and remote.go and server.go implement the gRPC function runner protocol.
package function
