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

// Announcement is what an owner of Components wants, as the owners that it may exchange objects with see it.
type Announcement struct {
	Owner      dispatch.Owner
	Generation int64
	// Objects are wanted on Clusters. An owner that is leaving all clusters has neither.
	Objects  []Object
	Clusters sets.Set[string]
	// ObjectsOn replaces Objects for the clusters that it has.
	ObjectsOn map[string][]Object
	// Named are the works whose Component the user named. They pass to this owner from one that no longer wants them, as all do
	// between siblings.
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

// Peer is another owner, at the lowest generation that counts.
type Peer struct {
	Key        types.NamespacedName
	Generation int64
}

func keyOf(owner dispatch.Owner) types.NamespacedName {
	return types.NamespacedName{Namespace: owner.Namespace, Name: owner.Name}
}

// announcements are not persisted: every owner announces itself after a restart, and a missing announcement delays removals.
type announcements struct {
	mutex sync.Mutex
	queue workqueue.TypedRateLimitingInterface[reconcile.Request]
	by    map[types.NamespacedName]*Announcement
	// watchers are the owners that wait for something, and watched is the reverse.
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
	if a.by == nil {
		a.by, a.watched = map[types.NamespacedName]*Announcement{}, map[types.NamespacedName][]subject{}
		a.watchers = map[subject]sets.Set[types.NamespacedName]{}
	}
	last := a.by[key]
	a.unwatch(key)
	a.by[key] = &next
	same := func(a, b []Object) bool {
		return slices.EqualFunc(a, b, func(a, b Object) bool { return a.Content == b.Content || a.Content.Hash() == b.Content.Hash() })
	}
	if last == nil || last.Owner != next.Owner || last.Generation != next.Generation || !last.Clusters.Equal(next.Clusters) ||
		!same(last.Objects, next.Objects) || !maps.EqualFunc(last.ObjectsOn, next.ObjectsOn, same) {
		e.wakeWatchers(subject{key: key})
	}
}

// ForgetAnnouncement is for an owner that is gone.
func (e *Engine) ForgetAnnouncement(key types.NamespacedName) {
	e.announcements.mutex.Lock()
	defer e.announcements.mutex.Unlock()
	e.announcements.unwatch(key)
	delete(e.announcements.by, key)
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

// NoticeWork wakes the owners that wait for a work of another one.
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

// wake needs the mutex.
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

// watch must come before the subject is read, so that no change is missed.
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

// of returns the announcement of a peer, or nil if it has not made one for that generation.
func (a *announcements) of(peer Peer) *Announcement {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if found := a.by[peer.Key]; found != nil && found.Generation >= peer.Generation {
		return found
	}
	return nil
}
