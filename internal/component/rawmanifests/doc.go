// Package rawmanifests encodes and decodes components that consist of plain Kubernetes objects and need no CUE evaluation. Start with
// Encode and Split.
package rawmanifests
