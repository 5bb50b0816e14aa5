// Package build provides the programs that a fleet runs, and displays build progress. Kubernetes binaries are copied
// or downloaded if possible; all others are built from this checkout. Start with ControlPlane and Wheelwright.
//
// It imports little beyond the standard library, so that `go run ./hack/build` starts quickly with a cold build cache.
package build
