// Package chunk splits content that is too large for one Kubernetes object into content-addressed chunks. Start at Split. Chunks are
// stored in ControllerRevisions on the hub (Store), and in Secrets on clusters (Chunk.Secret). See docs/large-content.md.
package chunk
