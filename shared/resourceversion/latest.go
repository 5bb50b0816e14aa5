package resourceversion

import (
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// Latest stores the result of the last write of each object until the cache catches up. Written only detects a stale
// cache; Latest lets the next reconcile continue from the write without a conflict. The zero value is ready for use,
// and safe for concurrent use.
type Latest[T metav1.Object] struct {
	mu      sync.Mutex
	objects map[types.UID]T
}

// Note records the object returned by a write. The caller must not modify it afterwards.
func (l *Latest[T]) Note(object T) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.objects == nil {
		l.objects = map[types.UID]T{}
	}
	l.objects[object.GetUID()] = object
}

// Of returns the last written object if cached is older. Otherwise it drops the record and returns cached.
func (l *Latest[T]) Of(cached T) T {
	l.mu.Lock()
	defer l.mu.Unlock()
	written, found := l.objects[cached.GetUID()]
	if found && Older(cached.GetResourceVersion(), written.GetResourceVersion()) {
		return written
	}
	delete(l.objects, cached.GetUID())
	return cached
}

// Forget drops an object that is gone.
func (l *Latest[T]) Forget(uid types.UID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.objects, uid)
}
