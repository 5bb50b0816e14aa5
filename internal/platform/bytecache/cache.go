// Package bytecache provides a size-bounded LRU cache for large values that are needed several times in quick
// succession. Start with New.
package bytecache

import (
	"sync"
	"time"

	"k8s.io/utils/lru"
)

// idleAfter is how long an unused cache keeps its memory.
const idleAfter = time.Minute

// Cache is bounded by the total size of its entries, and evicts the least recently used. It is safe for concurrent use.
type Cache[K comparable, V any] struct {
	mutex       sync.Mutex
	entries     *lru.Cache
	size, limit int
	idle        *time.Timer
}

type entry[V any] struct {
	value V
	size  int
}

// New returns a cache that holds up to limit bytes.
func New[K comparable, V any](limit int) *Cache[K, V] {
	c := NewLasting[K, V](limit)
	c.idle = time.AfterFunc(idleAfter, func() {
		c.mutex.Lock()
		defer c.mutex.Unlock()
		c.entries.Clear()
	})
	return c
}

// NewLasting returns a cache that keeps its entries while it is unused.
func NewLasting[K comparable, V any](limit int) *Cache[K, V] {
	c := &Cache[K, V]{limit: limit}
	c.entries = lru.NewWithEvictionFunc(0, func(_ lru.Key, evicted any) { c.size -= evicted.(entry[V]).size })
	return c
}

func (c *Cache[K, V]) touch() {
	if c.idle != nil {
		c.idle.Reset(idleAfter)
	}
}

// Get returns the value of a key. Callers share it, and must not change it.
func (c *Cache[K, V]) Get(key K) (value V, ok bool) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	found, ok := c.entries.Get(key)
	if !ok {
		return value, false
	}
	c.touch()
	return found.(entry[V]).value, true
}

// Add stores a value of the given size in bytes, and reports whether it fits.
func (c *Cache[K, V]) Add(key K, value V, size int) bool {
	if size > c.limit {
		return false
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.entries.Remove(key)
	c.entries.Add(key, entry[V]{value, size})
	for c.size += size; c.size > c.limit; {
		c.entries.RemoveOldest()
	}
	c.touch()
	return true
}
