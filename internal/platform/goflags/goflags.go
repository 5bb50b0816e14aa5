// Package goflags defines the project's build flags, in Args and Env. The flags are part of Go's build cache key, so
// any other set recompiles all dependencies. The Makefile exports the same values.
package goflags

import (
	"cmp"
	"os"
)

// Args returns the flags of go build and go list. They override the same flags in GOFLAGS, and leave its others in force.
func Args() []string {
	return []string{
		// With Kustomize's support for plugins, the linker keeps all that a plugin could call, and programs are a third larger.
		"-tags=kustomize_disable_go_plugin_support",
		"-ldflags=-w",
		// All checkouts share the build cache.
		"-trimpath",
		// The linker omits debug information, so the compiler need not generate it.
		"-gcflags=all=-dwarf=false",
	}
}

// Env returns the variables to add to the environment of the go command. GOGC trades the compiler's memory for processor time, unless
// the user has set it. It does not affect the output.
func Env() []string {
	return []string{"CGO_ENABLED=0", "GOGC=" + cmp.Or(os.Getenv("GOGC"), "400")}
}
