package preview

import (
	"sync"

	"k8s.io/utils/lru"
)

// memo computes the value of a key once, even with concurrent callers.
type memo[K comparable, V any] struct {
	mutex sync.Mutex
	cache *lru.Cache
}

func (m *memo[K, V]) get(key K, compute func() V) V {
	m.mutex.Lock()
	found, known := m.cache.Get(key)
	if !known {
		found = sync.OnceValue(compute)
		m.cache.Add(key, found)
	}
	m.mutex.Unlock()
	return found.(func() V)()
}

// fetched is the result of a download.
type fetched struct {
	data []byte
	err  error
}
