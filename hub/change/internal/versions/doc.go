// Package versions computes status.versions of a Space. New creates the entry for a release, Trace adds its base revision and commit,
// Inspect adds its charts and images, and Push prepends it to the list.
package versions
