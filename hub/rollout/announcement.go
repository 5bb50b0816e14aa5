package rollout

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"wheelwright.dev/wheelwright/dispatch"
)

// Announcement publishes an owner's desired Components to the owners that it may exchange objects with.
type Announcement struct {
	Owner      dispatch.Owner
	Generation int64
	// Objects are wanted on Clusters. An owner that is leaving all clusters has neither.
	Objects  []Object
	Clusters sets.Set[string]
	// ObjectsOn overrides Objects per cluster.
	ObjectsOn map[string][]Object
	// Named lists the works whose Component the user named explicitly. They are transferred to this owner from any
	// owner that drops them. Between siblings, all works are.
	Named sets.Set[string]
	// Siblings change together with the owner. Their Components are successors of its own.
	Siblings []Peer
	// Neighbors lists the other owners of the namespace that are being delivered. A withdrawal waits for them for a limited time.
	Neighbors func(context.Context) ([]Peer, error)
}

func (a *Announcement) objectsOn(cluster string) []Object {
	if objects, differs := a.ObjectsOn[cluster]; differs {
		return objects
	}
	return a.Objects
}

func (a *Announcement) hasSibling(owner dispatch.Owner) bool {
	return slices.ContainsFunc(a.Siblings, func(peer Peer) bool { return peer.Key == keyOf(owner) })
}

// Peer identifies another owner, and the minimum generation of its announcement.
type Peer struct {
	Key        types.NamespacedName
	Generation int64
}

func keyOf(owner dispatch.Owner) types.NamespacedName {
	return types.NamespacedName{Namespace: owner.Namespace, Name: owner.Name}
}

// announcements are not persisted: every owner announces itself after a restart, and a missing announcement delays removals.
type announcements struct {
	mutex   sync.Mutex
	queue   workqueue.TypedRateLimitingInterface[reconcile.Request]
	byOwner map[types.NamespacedName]*Announcement
	// watchers maps each subject to the owners that wait for it. watched is the reverse index.
	watchers map[subject]sets.Set[types.NamespacedName]
	watched  map[types.NamespacedName][]subject
}

// subject is the announcement of an owner, a work, or the works of an owner on one cluster.
type subject struct {
	key     types.NamespacedName
	isWork  bool
	cluster string
}

// Announce must come before Roll, Remove and Teardown in a reconcile. Without it, no objects are handed over.
func (e *Engine) Announce(next Announcement) {
	a, key := &e.announcements, keyOf(next.Owner)
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if a.byOwner == nil {
		a.byOwner, a.watched = map[types.NamespacedName]*Announcement{}, map[types.NamespacedName][]subject{}
		a.watchers = map[subject]sets.Set[types.NamespacedName]{}
	}
	last := a.byOwner[key]
	a.unwatch(key)
	a.byOwner[key] = &next
	same := func(a, b []Object) bool {
		return slices.EqualFunc(a, b, func(a, b Object) bool { return a.Content == b.Content || a.Content.Hash() == b.Content.Hash() })
	}
	if last == nil || last.Owner != next.Owner || last.Generation != next.Generation || !last.Clusters.Equal(next.Clusters) ||
		!same(last.Objects, next.Objects) || !maps.EqualFunc(last.ObjectsOn, next.ObjectsOn, same) {
		e.wakeWatchers(subject{key: key})
	}
}

// ForgetAnnouncement drops the announcement of a deleted owner.
func (e *Engine) ForgetAnnouncement(key types.NamespacedName) {
	e.announcements.mutex.Lock()
	defer e.announcements.mutex.Unlock()
	e.announcements.unwatch(key)
	delete(e.announcements.byOwner, key)
	e.wakeWatchers(subject{key: key})
}

// HandoverSource enqueues the owners that wait for the announcements and works of others.
func (e *Engine) HandoverSource() source.Source {
	return source.Func(func(_ context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
		e.announcements.mutex.Lock()
		defer e.announcements.mutex.Unlock()
		e.announcements.queue = queue
		return nil
	})
}

// NoticeWork enqueues the owners that wait for another owner's work.
func (e *Engine) NoticeWork(work client.Object) {
	e.announcements.mutex.Lock()
	defer e.announcements.mutex.Unlock()
	e.wakeWatchers(subject{key: client.ObjectKeyFromObject(work), isWork: true})
}

func (e *Engine) wakeWatchers(changed subject) {
	for watcher := range e.announcements.watchers[changed] {
		e.wake(watcher, 0)
	}
	delete(e.announcements.watchers, changed)
}

// wake enqueues a full reconcile of the owner. The caller must hold the announcements mutex.
func (e *Engine) wake(owner types.NamespacedName, after time.Duration) {
	request := reconcile.Request{NamespacedName: owner}
	if e.NoticeAll([]reconcile.Request{request}); e.announcements.queue != nil {
		e.announcements.queue.AddAfter(request, after)
	}
}

func (e *Engine) recheck(owner dispatch.Owner, after time.Duration) {
	e.announcements.mutex.Lock()
	defer e.announcements.mutex.Unlock()
	e.wake(keyOf(owner), after)
}

// watch must be called before the subject is read, so that no change is missed.
func (a *announcements) watch(watcher dispatch.Owner, watched subject) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if a.watchers[watched] == nil {
		a.watchers[watched] = sets.New[types.NamespacedName]()
	}
	if key := keyOf(watcher); !a.watchers[watched].Has(key) {
		a.watchers[watched].Insert(key)
		a.watched[key] = append(a.watched[key], watched)
	}
}

func (a *announcements) unwatch(watcher types.NamespacedName) {
	for _, watched := range a.watched[watcher] {
		if a.watchers[watched].Delete(watcher).Len() == 0 {
			delete(a.watchers, watched)
		}
	}
	delete(a.watched, watcher)
}

// get returns the announcement of a peer, or nil if there is none for that generation yet.
func (a *announcements) get(peer Peer) *Announcement {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if found := a.byOwner[peer.Key]; found != nil && found.Generation >= peer.Generation {
		return found
	}
	return nil
}
