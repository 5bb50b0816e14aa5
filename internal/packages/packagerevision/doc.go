// Package packagerevision has the PackageRevision helpers that the hub and its clients share. Start with IsPublished and Version in
// version.go. tasks.go follows references between revisions, and origin.go has the provenance annotations.
package packagerevision
