package chunk

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/lru"
)

// cacheBytes leaves room for the largest content, even if it does not compress.
const cacheBytes = MaxContentBytes + 1<<20

// Cache keeps the verified chunks that were used last. They are kept per owner, so knowing a digest gives no access to another
// owner's chunk. The zero value is ready for concurrent use.
type Cache struct {
	mutex  sync.Mutex
	chunks *lru.Cache
	size   int
}

type cacheKey struct {
	owner  types.NamespacedName
	digest string
}

// Get returns a chunk of an owner, if it is cached.
func (c *Cache) Get(owner types.NamespacedName, digest string) (Chunk, bool) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.chunks == nil {
		return Chunk{}, false
	}
	found, _ := c.chunks.Get(cacheKey{owner, digest})
	chunk, ok := found.(Chunk)
	return chunk, ok
}

// Add keeps a chunk that was verified.
func (c *Cache) Add(owner types.NamespacedName, chunk Chunk) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.chunks == nil {
		c.chunks = lru.NewWithEvictionFunc(0, func(_ lru.Key, evicted any) { c.size -= len(evicted.(Chunk).Compressed) })
	}
	key := cacheKey{owner, chunk.Digest}
	c.chunks.Remove(key)
	c.chunks.Add(key, chunk)
	for c.size += len(chunk.Compressed); c.size > cacheBytes; {
		c.chunks.RemoveOldest()
	}
}
