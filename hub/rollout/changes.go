package rollout

import (
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/dispatch"
)

// changeTracker records the changes for each owner since its last reconcile, so that n cluster events do not cost n
// reconciles of n clusters. An owner without recorded changes gets a full reconcile, as after a restart, an error or a
// timed requeue.
type changeTracker struct {
	mutex sync.Mutex
	// changed holds each owner's changes. A nil set requests a full reconcile.
	changed map[types.NamespacedName]sets.Set[Change]
	// clusters lists, sorted by name, the clusters that each owner selects or has works on.
	clusters map[types.NamespacedName][]string
	// selecting holds the clusters that changed while each owner was computing its selection.
	selecting map[types.NamespacedName]sets.Set[string]
}

// Change identifies an event on one cluster.
type Change struct {
	Cluster string
	// Work is the name of the changed work, or "" if the cluster itself changed.
	Work string
}

// track records the clusters that concern an owner.
func (t *changeTracker) track(owner types.NamespacedName, states []*clusterState) {
	clusters := make([]string, len(states))
	for i, c := range states {
		clusters[i] = c.name
	}
	slices.Sort(clusters)
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if t.clusters == nil {
		t.clusters = map[types.NamespacedName][]string{}
	}
	t.clusters[owner] = clusters
}

func (t *changeTracker) forget(owner types.NamespacedName) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	delete(t.clusters, owner)
	delete(t.changed, owner)
}

// Notice records a change that affects an owner on one cluster only.
func (e *Engine) Notice(owner types.NamespacedName, change Change) {
	e.changes.mutex.Lock()
	defer e.changes.mutex.Unlock()
	e.changes.record(owner, change)
}

func (t *changeTracker) record(owner types.NamespacedName, change Change) {
	if t.changed == nil {
		t.changed = map[types.NamespacedName]sets.Set[Change]{}
	}
	if changes, recorded := t.changed[owner]; !recorded {
		t.changed[owner] = sets.New(change)
	} else if changes != nil {
		changes.Insert(change)
	}
}

// recordAnswer records that a cluster has answered. It skips owners that never call Roll, because they never consume
// their changes.
func (t *changeTracker) recordAnswer(owners []reconcile.Request, cluster string) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	for _, owner := range owners {
		if _, tracked := t.clusters[owner.NamespacedName]; tracked {
			t.record(owner.NamespacedName, Change{Cluster: cluster})
		}
	}
}

// NoticeAll marks owners for a full reconcile.
func (e *Engine) NoticeAll(owners []reconcile.Request) {
	e.changes.mutex.Lock()
	defer e.changes.mutex.Unlock()
	if e.changes.changed == nil {
		e.changes.changed = map[types.NamespacedName]sets.Set[Change]{}
	}
	for _, owner := range owners {
		e.changes.changed[owner.NamespacedName] = nil
	}
}

// Concerned records a change to a cluster, and returns the owners that select it or have works on it.
func (e *Engine) Concerned(cluster string) []reconcile.Request {
	e.changes.mutex.Lock()
	defer e.changes.mutex.Unlock()
	for _, changed := range e.changes.selecting {
		changed.Insert(cluster)
	}
	var requests []reconcile.Request
	for owner, clusters := range e.changes.clusters {
		if _, found := slices.BinarySearch(clusters, cluster); found {
			e.changes.record(owner, Change{Cluster: cluster})
			requests = append(requests, reconcile.Request{NamespacedName: owner})
		}
	}
	return requests
}

// WatchClusters must be called before an owner reads its clusters, and stop after Roll. Concerned learns an owner's clusters only from Roll,
// so stop requeues the owner through HandoverSource if one of them has changed in between.
func (e *Engine) WatchClusters(owner dispatch.Owner) (stop func()) {
	t, key := &e.changes, keyOf(owner)
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if t.selecting == nil {
		t.selecting = map[types.NamespacedName]sets.Set[string]{}
	}
	t.selecting[key] = sets.New[string]()
	return func() {
		if t.recordMissed(key) {
			e.recheck(owner, 0)
		}
	}
}

// recordMissed ends an owner's selection, and reports whether one of its clusters changed during it.
func (t *changeTracker) recordMissed(owner types.NamespacedName) (missed bool) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	for cluster := range t.selecting[owner] {
		if _, found := slices.BinarySearch(t.clusters[owner], cluster); found {
			t.record(owner, Change{Cluster: cluster})
			missed = true
		}
	}
	delete(t.selecting, owner)
	return missed
}

// Changed returns and clears the changes recorded for an owner. An empty result means that it needs a full reconcile.
func (e *Engine) Changed(owner types.NamespacedName) []Change {
	changes, _ := e.TakeChanges(owner)
	return changes
}

// TakeChanges is Changed, and also reports whether NoticeAll was called for the owner.
func (e *Engine) TakeChanges(owner types.NamespacedName) (changes []Change, all bool) {
	e.changes.mutex.Lock()
	defer e.changes.mutex.Unlock()
	recorded, found := e.changes.changed[owner]
	delete(e.changes.changed, owner)
	return recorded.UnsortedList(), found && recorded == nil
}
