// Package content holds what a package consists of: its files, as they are stored, checked and read.
//
// files.go has the files and the rules for their paths, layout.go decides which are manifests, resources.go reads the Kubernetes objects
// in those, archive.go packs the files, and check.go is what every change of a package passes.
package content
