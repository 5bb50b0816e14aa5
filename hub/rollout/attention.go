package rollout

import (
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/dispatch"
)

// attention is what has happened to owners since they were looked at. A thousand clusters that change one after the other must not cost a
// thousand looks at a thousand clusters. An owner of which nothing is noted is looked at as a whole: after a restart, an error, or a time that
// it waited for.
type attention struct {
	mutex sync.Mutex
	// changed is what has changed for each owner. It is nil where more than that may have.
	changed map[types.NamespacedName]sets.Set[Change]
	// on are the clusters that each owner selects or has something on, sorted by name.
	on map[types.NamespacedName][]string
	// selecting has the clusters that changed while each owner was selecting its own.
	selecting map[types.NamespacedName]sets.Set[string]
}

// Change is something that has changed on one cluster.
type Change struct {
	Cluster string
	// Work is the name of the work that has changed, or "" where it is the cluster itself.
	Work string
}

// track records the clusters that concern an owner.
func (a *attention) track(owner types.NamespacedName, states []*clusterState) {
	clusters := make([]string, len(states))
	for i, c := range states {
		clusters[i] = c.name
	}
	slices.Sort(clusters)
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if a.on == nil {
		a.on = map[types.NamespacedName][]string{}
	}
	a.on[owner] = clusters
}

func (a *attention) forget(owner types.NamespacedName) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	delete(a.on, owner)
	delete(a.changed, owner)
}

// Notice says that something has changed for an owner on one cluster, and nothing else.
func (e *Engine) Notice(owner types.NamespacedName, change Change) {
	e.attention.mutex.Lock()
	defer e.attention.mutex.Unlock()
	e.attention.notice(owner, change)
}

func (a *attention) notice(owner types.NamespacedName, change Change) {
	if a.changed == nil {
		a.changed = map[types.NamespacedName]sets.Set[Change]{}
	}
	if known, noted := a.changed[owner]; !noted {
		a.changed[owner] = sets.New(change)
	} else if known != nil {
		known.Insert(change)
	}
}

// noticeAnswer records that a cluster has answered. Those who ask without calling Roll never read their changes, so they get none.
func (a *attention) noticeAnswer(owners []reconcile.Request, cluster string) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	for _, owner := range owners {
		if _, tracked := a.on[owner.NamespacedName]; tracked {
			a.notice(owner.NamespacedName, Change{Cluster: cluster})
		}
	}
}

// NoticeAll says that owners have to be looked at as a whole.
func (e *Engine) NoticeAll(owners []reconcile.Request) {
	e.attention.mutex.Lock()
	defer e.attention.mutex.Unlock()
	if e.attention.changed == nil {
		e.attention.changed = map[types.NamespacedName]sets.Set[Change]{}
	}
	for _, owner := range owners {
		e.attention.changed[owner.NamespacedName] = nil
	}
}

// Concerned gives the owners that select a cluster or have something on it, when something has changed there.
func (e *Engine) Concerned(cluster string) []reconcile.Request {
	e.attention.mutex.Lock()
	defer e.attention.mutex.Unlock()
	for _, changed := range e.attention.selecting {
		changed.Insert(cluster)
	}
	var requests []reconcile.Request
	for owner, clusters := range e.attention.on {
		if _, found := slices.BinarySearch(clusters, cluster); found {
			e.attention.notice(owner, Change{Cluster: cluster})
			requests = append(requests, reconcile.Request{NamespacedName: owner})
		}
	}
	return requests
}

// WatchClusters must be called before an owner reads its clusters, and stop after Roll. Concerned learns an owner's clusters only from Roll,
// so stop requeues the owner through HandoverSource if one of them has changed in between.
func (e *Engine) WatchClusters(owner dispatch.Owner) (stop func()) {
	a, key := &e.attention, keyOf(owner)
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if a.selecting == nil {
		a.selecting = map[types.NamespacedName]sets.Set[string]{}
	}
	a.selecting[key] = sets.New[string]()
	return func() {
		if a.noticeMissed(key) {
			e.recheck(owner, 0)
		}
	}
}

// noticeMissed ends an owner's selection, and reports whether one of its clusters changed during it.
func (a *attention) noticeMissed(owner types.NamespacedName) (missed bool) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	for cluster := range a.selecting[owner] {
		if _, found := slices.BinarySearch(a.on[owner], cluster); found {
			a.notice(owner, Change{Cluster: cluster})
			missed = true
		}
	}
	delete(a.selecting, owner)
	return missed
}

// Changed gives what has changed for an owner since the last time, and forgets it. It gives nothing where the owner has to be looked at as a
// whole.
func (e *Engine) Changed(owner types.NamespacedName) []Change {
	changes, _ := e.TakeChanges(owner)
	return changes
}

// TakeChanges is Changed, and also reports whether NoticeAll was called for the owner.
func (e *Engine) TakeChanges(owner types.NamespacedName) (changes []Change, all bool) {
	e.attention.mutex.Lock()
	defer e.attention.mutex.Unlock()
	noted, found := e.attention.changed[owner]
	delete(e.attention.changed, owner)
	return noted.UnsortedList(), found && noted == nil
}
