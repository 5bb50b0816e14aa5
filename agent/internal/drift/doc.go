// Package drift compares live objects with manifests that Helm applied. Server-side apply cannot do this: it rejects unknown fields
// and duplicate list keys, which Helm accepts and many charts have.
//
// Start with Restore. KeepForeign and Backoff also serve the drift repair of outputs.
package drift
