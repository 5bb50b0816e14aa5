package tracker

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/resourceversion"
)

// Seen records a watch event for a ResourceTracker, and reports whether another writer caused it. Events during an
// in-flight write are checked when that write returns.
func (s *Store) Seen(changed client.Object) (byOthers bool) { return !s.written.observeChange(changed) }

// SeenGone records the deletion of a ResourceTracker, and reports whether another writer deleted it.
func (s *Store) SeenGone(gone client.Object) (byOthers bool) { return !s.written.observeDeletion(gone) }

// writes holds the Store's last write of each tracker, by name. It is used to detect a stale cache and writes by
// others.
type writes struct {
	mutex sync.Mutex
	last  map[string]write
	// inFlight maps trackers with a write in flight to the newest resource version seen since it began.
	inFlight map[string]string
}

type write struct {
	uid     types.UID
	version string
	// response is the written object. It is kept until the cache has caught up.
	response *corev1alpha1.ResourceTracker
	deleted  bool
}

// begin must precede a write, because the watch event may arrive before the response. Follow it with finish or forget.
func (w *writes) begin(name string) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.inFlight[name] = ""
}

// finish records the response to a write, and reports whether another writer has written since.
func (w *writes) finish(response *corev1alpha1.ResourceTracker) (superseded bool) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	seen := w.inFlight[response.Name]
	delete(w.inFlight, response.Name)
	w.last[response.Name] = write{uid: response.UID, version: response.ResourceVersion, response: response}
	return seen != "" && resourceversion.Older(response.ResourceVersion, seen)
}

// beginDeletion must precede a deletion, because the watch event may arrive before the response.
func (w *writes) beginDeletion(gone *corev1alpha1.ResourceTracker) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.last[gone.Name] = write{uid: gone.UID, deleted: true}
}

func (w *writes) forget(name string) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	delete(w.last, name)
	delete(w.inFlight, name)
}

// newest returns the Store's last write if the cache is stale, and otherwise cached.
func (w *writes) newest(name string, cached *corev1alpha1.ResourceTracker) *corev1alpha1.ResourceTracker {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	last := w.last[name]
	switch {
	case last.deleted && cached != nil && cached.UID == last.uid && cached.DeletionTimestamp.IsZero():
		return nil
	case last.response == nil:
		return cached
	case cached == nil || resourceversion.Older(cached.ResourceVersion, last.version):
		return last.response
	}
	last.response = nil
	w.last[name] = last
	return cached
}

// observeChange reports whether changed is no newer than the Store's last write. An unseen earlier change would have
// made that write conflict.
func (w *writes) observeChange(changed client.Object) bool {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if _, ok := w.inFlight[changed.GetName()]; ok {
		w.inFlight[changed.GetName()] = changed.GetResourceVersion()
		return true
	}
	last, ok := w.last[changed.GetName()]
	switch {
	case !ok || last.uid != changed.GetUID():
		return false
	case last.deleted || resourceversion.Older(changed.GetResourceVersion(), last.version):
		return true
	}
	last.response = nil
	w.last[changed.GetName()] = last
	return changed.GetResourceVersion() == last.version
}

// observeDeletion forgets gone, and reports whether the Store deleted it.
func (w *writes) observeDeletion(gone client.Object) bool {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	last, ok := w.last[gone.GetName()]
	if !ok || last.uid != gone.GetUID() {
		return false
	}
	delete(w.last, gone.GetName())
	return last.deleted
}
