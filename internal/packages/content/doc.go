// Package content stores, validates and parses the files of a package.
//
// Start with Files in files.go, which also has the rules for paths. layout.go decides which files are manifests,
// resources.go parses their Kubernetes objects, write.go writes them back, and archive.go packs the files. Every change
// to a package must pass Check.
package content
