package chunk

import (
	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/internal/platform/bytecache"
)

// Key identifies a cached chunk. It includes the owner, so knowing a digest gives no access to another owner's chunk.
type Key struct {
	Owner  types.NamespacedName
	Digest string
}

// Cache holds verified chunks.
type Cache = bytecache.Cache[Key, Chunk]

// NewCache returns a Cache with room for the largest content, even if that does not compress.
func NewCache() *Cache {
	return bytecache.New[Key, Chunk](MaxContentBytes + 1<<20)
}
