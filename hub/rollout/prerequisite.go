package rollout

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Prerequisite is a dependency on other owners, which must be healthy on a cluster before a revision starts there.
type Prerequisite struct {
	// Providers apply to the clusters that they select. All that apply must be ready.
	Providers []Provider
	// Missing is the message for a cluster that no provider selects. If it is empty, such a cluster does not wait.
	Missing string
	// Unready is the message for a cluster on which a provider is not healthy.
	Unready string
}

// Provider is one part of a Prerequisite.
type Provider struct {
	Clusters sets.Set[string]
	// Obstacle, if set, explains why the provider cannot be ready on any cluster.
	Obstacle string
	// Owner must be healthy with all objects that it has announced. It may be nil.
	Owner *Peer
}

// prerequisitesGate is the key of the heartbeat that confirms prerequisites. It is not a valid object name.
var prerequisitesGate = Object{Name: "/prerequisites"}

// reachabilityDispatcher is a Dispatcher that can report why a cluster is unreachable without reading a work.
type reachabilityDispatcher interface {
	Unreachable(ctx context.Context, cluster string) (*dispatch.Feedback, error)
}

// prerequisitesFor returns what a target of the plan has to wait for. A revision that has started on a cluster continues, or its deadline
// would turn the wait into a failure.
func (p *Plan) prerequisitesFor(target Target, works []dispatch.Work) []Prerequisite {
	if len(p.Prerequisites) == 0 || target.held || p.RollsBack && len(works) > 0 ||
		slices.ContainsFunc(works, func(work dispatch.Work) bool {
			return !work.Deleting && isWrittenFor(work, target.Revision, target.variant)
		}) {
		return nil
	}
	return p.Prerequisites
}

// awaitPrerequisites returns the feedback to report while prerequisites block writes, or nil. The result is cached for
// all objects.
func (c *cluster) awaitPrerequisites(ctx context.Context) (*dispatch.Feedback, error) {
	if c.awaiting != nil {
		return c.awaiting, nil
	}
	message, err := c.missingPrerequisite(ctx)
	if err != nil {
		return nil, err
	}
	if message == "" {
		c.prerequisites, c.passedGate = nil, true
		return nil, nil
	}
	if dispatcher, ok := c.dispatcher.(reachabilityDispatcher); ok { // the rollout skips unreachable clusters
		if c.awaiting, err = dispatcher.Unreachable(ctx, c.Cluster); c.awaiting != nil || err != nil {
			return c.awaiting, err
		}
	}
	c.awaiting = new(waiting(dispatch.Feedback{}, condition.ReasonWaitingForDependency, message))
	return c.awaiting, nil
}

// missingPrerequisite describes the first unmet prerequisite, or returns "". It does live reads and a heartbeat only
// once the cache shows everything healthy.
func (c *cluster) missingPrerequisite(ctx context.Context) (string, error) {
	for _, read := range []reader{c.dispatcher.Read, c.dispatcher.ReadLive} {
		for _, prerequisite := range c.prerequisites {
			if message, err := c.checkPrerequisite(ctx, prerequisite, read); message != "" || err != nil {
				c.resetQuery(prerequisitesGate)
				return message, err
			}
		}
	}
	isProvided := slices.ContainsFunc(c.prerequisites, func(prerequisite Prerequisite) bool {
		return slices.ContainsFunc(prerequisite.Providers, func(provider Provider) bool { return provider.Clusters.Has(c.Cluster) })
	})
	if !isProvided {
		return "", nil
	}
	if alive, err := c.isAlive(ctx, prerequisitesGate); err != nil || alive {
		return "", err
	}
	return unconfirmedDependencies, nil
}

type reader func(context.Context, dispatch.Delivery) (dispatch.Feedback, error)

func (c *cluster) checkPrerequisite(ctx context.Context, prerequisite Prerequisite, read reader) (string, error) {
	message := prerequisite.Missing
	for _, provider := range prerequisite.Providers {
		if !provider.Clusters.Has(c.Cluster) {
			continue
		}
		if message = ""; provider.Obstacle != "" {
			return provider.Obstacle, nil
		}
		if provider.Owner == nil {
			continue
		}
		if healthy, err := c.isHealthy(ctx, *provider.Owner, read); !healthy || err != nil {
			return prerequisite.Unready, err
		}
	}
	return message, nil
}

// isHealthy reports whether another owner's desired objects are healthy on the cluster. That owner's next announcement,
// or an event on one of its works there, enqueues c.owner.
func (c *cluster) isHealthy(ctx context.Context, peer Peer, read reader) (bool, error) {
	c.announcements.watch(c.owner, subject{key: peer.Key})
	c.announcements.watch(c.owner, subject{key: peer.Key, cluster: c.Cluster})
	announced := c.announcements.get(peer)
	if announced == nil || !announced.Clusters.Has(c.Cluster) {
		return false, nil
	}
	for _, object := range announced.objectsOn(c.Cluster) {
		feedback, err := read(ctx, dispatch.Delivery{Cluster: c.Cluster, Owner: announced.Owner, Content: object.Content})
		if err != nil || feedback.State != dispatch.Healthy {
			return false, err
		}
	}
	return true, nil
}

// NoticeWorkOf enqueues the owners that wait for owner on the cluster of a changed work. They reconcile only that
// cluster.
func (e *Engine) NoticeWorkOf(owner types.NamespacedName, change Change) {
	a, changed := &e.announcements, subject{key: owner, cluster: change.Cluster}
	a.mutex.Lock()
	defer a.mutex.Unlock()
	for watcher := range a.watchers[changed] {
		if e.Notice(watcher, change); a.queue != nil {
			a.queue.Add(reconcile.Request{NamespacedName: watcher})
		}
	}
	delete(a.watchers, changed)
}
