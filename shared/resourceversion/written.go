package resourceversion

import (
	"math"
	"strconv"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// Written tracks the resource version of the last write of each object until the cache catches up. Controllers use it
// to avoid acting on a stale cache. The zero value is ready for use, and safe for concurrent use.
//
// Losing this state on restart is safe, because the new cache starts from a list that includes the last write.
type Written struct {
	mu       sync.Mutex
	versions map[types.UID]string
}

// Note records the resource version returned by a write.
func (w *Written) Note(object metav1.Object) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.versions == nil {
		w.versions = map[types.UID]string{}
	}
	w.versions[object.GetUID()] = object.GetResourceVersion()
}

// deletedVersion is newer than any real resource version.
var deletedVersion = strconv.FormatUint(math.MaxUint64, 10)

// NoteGone records that a write deleted an object. Cached copies count as stale until Forget.
func (w *Written) NoteGone(uid types.UID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.versions == nil {
		w.versions = map[types.UID]string{}
	}
	w.versions[uid] = deletedVersion
}

// AheadOf reports whether cached is older than the last write, in which case a watch event will follow. Otherwise it
// drops the record, so that only in-flight writes use memory.
func (w *Written) AheadOf(cached metav1.Object) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	written, found := w.versions[cached.GetUID()]
	if found && Older(cached.GetResourceVersion(), written) {
		return true
	}
	delete(w.versions, cached.GetUID())
	return false
}

// Forget drops an object that is gone.
func (w *Written) Forget(uid types.UID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.versions, uid)
}
