package rollout

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/protocol/handover"
)

// An object that is wanted before and after a change must survive it, but only the agent knows the objects. The hub therefore names,
// in a statement on each work that it changes, the Components that the cluster has yet to catch up with. It also releases a work, and
// waits for these to arrive, before it withdraws it: the statement of a deleted work cannot be amended.

const (
	// neighborTimeout bounds the wait for Components of unrelated owners that are not written yet, for example because
	// of a dependency.
	neighborTimeout = 10 * time.Minute
	neighborRecheck = 5 * time.Second
)

// handoverDispatcher is a Dispatcher that supports handover.
type handoverDispatcher interface {
	HandsOver(ctx context.Context, cluster string) (bool, error)
	StateOf(ctx context.Context, cluster, work string) (dispatch.WorkState, error)
	Amend(ctx context.Context, work dispatch.Work, statement *handover.Statement) error
	Transfer(ctx context.Context, work dispatch.Work, to dispatch.Owner) error
}

// handoverScope holds the handover state of one owner on one cluster during one reconcile.
type handoverScope struct {
	*Engine
	handoverDispatcher
	own     *Announcement
	cluster string
	// wanted are the Components of the owner and its siblings. unknown are the siblings that have not announced theirs.
	wanted  []wantedComponent
	unknown []string
	states  map[string]dispatch.WorkState
}

// wantedComponent is a Component that an owner wants on the cluster, with the state of its work.
type wantedComponent struct {
	handover.Successor
	announcement *Announcement
	work         string
	state        dispatch.WorkState
}

func (w wantedComponent) isWritten() bool { return w.state.Has(w.Successor) }

// isPending is false for a healthy Component, which owns all that it wants, and for one whose name another owner has taken.
func (w wantedComponent) isPending() bool {
	return (w.state.Owner == "" || w.state.Owner == w.announcement.Owner.UID) && !(w.isWritten() && w.state.Healthy)
}

// newHandoverScope returns nil if the owner or the dispatcher takes no part in handover.
func (e *Engine) newHandoverScope(ctx context.Context, owner dispatch.Owner, cluster string) (*handoverScope, error) {
	dispatcher, supported := e.dispatcher.(handoverDispatcher)
	own := e.announcements.get(Peer{Key: keyOf(owner)})
	if !supported || own == nil || own.Owner != owner {
		return nil, nil
	}
	s := &handoverScope{Engine: e, handoverDispatcher: dispatcher, own: own, cluster: cluster, states: map[string]dispatch.WorkState{}}
	var err error
	s.wanted, s.unknown, err = s.wantedBy(ctx, append([]Peer{{Key: keyOf(owner)}}, own.Siblings...))
	return s, err
}

func (s *handoverScope) wantedBy(ctx context.Context, peers []Peer) (wanted []wantedComponent, unknown []string, err error) {
	for _, peer := range peers {
		if peer.Key != keyOf(s.own.Owner) {
			s.announcements.watch(s.own.Owner, subject{key: peer.Key})
		}
		announced := s.announcements.get(peer)
		if announced == nil {
			unknown = append(unknown, s.own.Owner.Kind+" "+peer.Key.Name)
		}
		if announced == nil || !announced.Clusters.Has(s.cluster) {
			continue
		}
		for _, object := range announced.objectsOn(s.cluster) {
			component := wantedComponent{Successor: object.Content.AsSuccessor(), announcement: announced, work: object.Content.WorkName()}
			if component.state, err = s.state(ctx, component.work); err != nil {
				return nil, nil, err
			}
			wanted = append(wanted, component)
		}
	}
	return wanted, unknown, nil
}

func (s *handoverScope) state(ctx context.Context, work string) (dispatch.WorkState, error) {
	state, known := s.states[work]
	if known {
		return state, nil
	}
	state, err := s.StateOf(ctx, s.cluster, work)
	s.states[work] = state
	return state, err
}

// statement names the pending Components. It includes the Component that it is written on, whose content may still be an older one.
func (s *handoverScope) statement() *handover.Statement {
	statement := &handover.Statement{Sequence: s.options.Now().UnixMicro(), Unknown: s.unknown}
	for _, component := range s.wanted {
		if component.isPending() {
			statement.Successors = append(statement.Successors, component.Successor)
		}
	}
	for _, state := range s.states { // the clock of a former leader may have been ahead
		statement.Sequence = max(statement.Sequence, state.Handover.Sequence+1)
	}
	return statement
}

// handoverFor returns the statement to write with an object, or nil if no other Component can be affected.
func (c *cluster) handoverFor(ctx context.Context, object Object) (*handover.Statement, error) {
	at := slices.IndexFunc(c.works, func(work dispatch.Work) bool { return work.Name == object.Content.WorkName() })
	if c.held && at >= 0 {
		return handover.Of(c.works[at].Annotations), nil
	}
	own := c.announcements.get(Peer{Key: keyOf(c.owner)})
	if own == nil {
		return nil, nil
	}
	// A Component that others wait for needs a statement even without successors, because its sequence shows that it is
	// newer.
	mayBeAwaited := len(own.Siblings) > 0 || slices.ContainsFunc(c.works, func(work dispatch.Work) bool { return namesSuccessor(work, object.Content.AsSuccessor()) })
	if !mayBeAwaited && (len(c.works) == 0 || len(own.objectsOn(c.Cluster)) < 2) {
		return nil, nil
	}
	if c.statement == nil { // before the first write, which makes the cache stale
		s, err := c.newHandoverScope(ctx, c.owner, c.Cluster)
		if s == nil || err != nil {
			return nil, err
		}
		if capable, err := s.HandsOver(ctx, c.Cluster); !capable {
			return nil, err
		}
		c.statement = s.statement()
	}
	// A new Component has no objects to hand over, but may need to adopt from a Component whose update waits for it.
	isAffected := func(successor handover.Successor) bool {
		return successor != object.Content.AsSuccessor() && (at >= 0 || slices.ContainsFunc(c.works, func(work dispatch.Work) bool {
			return work.Name == workOf(successor) && !strings.HasPrefix(work.Annotations[dispatch.RevisionAnnotation], successor.Digest)
		}))
	}
	if !mayBeAwaited && !slices.ContainsFunc(c.statement.Successors, isAffected) {
		return nil, nil
	}
	return c.statement, nil
}

// namesSuccessor reports whether the statement of another work names a Component, with any content.
func namesSuccessor(work dispatch.Work, component handover.Successor) bool {
	statement := handover.Of(work.Annotations)
	return statement != nil && work.Name != workOf(component) &&
		slices.ContainsFunc(statement.Successors, func(successor handover.Successor) bool { return successor.Name == component.Name })
}

func workOf(successor handover.Successor) string {
	return dispatch.WorkName("Component", successor.Namespace, successor.Name)
}

// prepareHandover releases the works that leave, so that successors can become healthy while dependents still hold them, and repairs the
// statements of the others. wanted is Removal.Wanted.
func (e *Engine) prepareHandover(ctx context.Context, works Works, wanted map[string]map[string]string) error {
	clusters := slices.Collect(maps.Keys(works))
	return InParallel(len(clusters), func(i int) error {
		clusterWorks, kept := works[clusters[i]], wanted[clusters[i]]
		affected := slices.DeleteFunc(slices.Clone(clusterWorks), func(work dispatch.Work) bool {
			return work.Deleting || kept[work.Name] != "" && work.Annotations[handover.Annotation] == ""
		})
		if len(affected) == 0 {
			return nil
		}
		s, err := e.newHandoverScope(ctx, clusterWorks[0].Owner, clusters[i])
		if s == nil || err != nil {
			return err
		}
		for _, work := range affected {
			var workErr error
			if kept[work.Name] != "" {
				workErr = s.repair(ctx, work)
			} else if kept != nil || len(s.own.Objects)+len(s.own.ObjectsOn) == 0 { // a deselected cluster may be selected again
				_, workErr = s.release(ctx, work, false)
			}
			err = errors.Join(err, workErr)
		}
		return err
	})
}

// repair replaces a statement that waits for a successor that will never arrive.
func (s *handoverScope) repair(ctx context.Context, work dispatch.Work) error {
	state, err := s.state(ctx, work.Name)
	if err != nil || !isUnchanged(work, state) || len(s.unknown) > 0 {
		return err
	}
	wantedIndex := func(name string) int {
		return slices.IndexFunc(s.wanted, func(component wantedComponent) bool { return component.work == name })
	}
	if state.Handover.Release && wantedIndex(work.Name) < 0 {
		return nil // the rollout holds its cluster
	}
	outdated := state.Handover.Release || len(state.Handover.Unknown) > 0
	for _, successor := range state.Handover.Successors {
		at := wantedIndex(workOf(successor))
		if at < 0 { // it is about to be removed, and may belong to another owner
			s.watchWork(workOf(successor))
		}
		successorState, err := s.state(ctx, workOf(successor))
		if err != nil {
			return err
		}
		isComing := at >= 0 && s.wanted[at].isPending() && !s.wanted[at].isWritten()
		isLater := !successorState.Deleting && successorState.Handover.Sequence > state.Handover.Sequence
		outdated = outdated || !successorState.Stale && !successorState.Has(successor) && !isLater && !isComing
	}
	if !outdated {
		return nil
	}
	if capable, err := s.HandsOver(ctx, s.cluster); !capable {
		return err
	}
	return s.Amend(ctx, work, s.statement())
}

// isUnchanged reports whether a work is unchanged since it was listed. If not, a watch event will follow.
func isUnchanged(work dispatch.Work, state dispatch.WorkState) bool {
	return !state.Stale && state.Owner == work.Owner.UID && state.Revision == work.Annotations[dispatch.RevisionAnnotation]
}

// mayWithdraw reports whether the objects of a work are safe if it is deleted now. If not, its owner is reconciled again.
func (e *Engine) mayWithdraw(ctx context.Context, work dispatch.Work) (bool, error) {
	if work.Deleting {
		return true, nil
	}
	s, err := e.newHandoverScope(ctx, work.Owner, work.Cluster)
	if s == nil || err != nil {
		return err == nil, err
	}
	return s.release(ctx, work, true)
}

// HandoverWait explains why one of these works is released but not withdrawn yet. It is empty if there is none.
func HandoverWait(works []dispatch.Work) string {
	awaited, isWaiting := sets.New[string](), false
	for _, work := range works {
		statement := handover.Of(work.Annotations)
		if work.Deleting || statement == nil || !statement.Release {
			continue
		}
		isWaiting = true
		awaited.Insert(statement.Unknown...)
		for _, successor := range statement.Successors {
			awaited.Insert("Component " + successor.Name)
		}
	}
	switch {
	case !isWaiting:
		return ""
	case len(awaited) == 0:
		return "other Applications of the namespace may take over objects, and are not delivered yet: fix, pause or delete them"
	}
	return fmt.Sprintf("%s may take over objects, and must be delivered first", Quoted(sets.List(awaited)))
}

// release lets others adopt the objects of a work, and reports whether all that may want them are on the cluster. Unless the work is due
// to be withdrawn, it waits until the first of them is written.
func (s *handoverScope) release(ctx context.Context, work dispatch.Work, isDue bool) (ready bool, err error) {
	state, err := s.state(ctx, work.Name)
	if err != nil || !isUnchanged(work, state) {
		return false, err
	}
	peers, err := s.own.Neighbors(ctx)
	if err != nil {
		return false, err
	}
	neighbors, unknown, err := s.wantedBy(ctx, peers)
	if err != nil {
		return false, err
	}
	all := slices.Concat(s.wanted, neighbors)
	if at := slices.IndexFunc(all, func(component wantedComponent) bool {
		// A sibling cannot write a Component of the same name while this work is there, so it could never adopt the objects.
		return component.work == work.Name && component.announcement != s.own && (component.announcement.Named.Has(work.Name) || s.own.hasSibling(component.announcement.Owner))
	}); at >= 0 {
		return false, s.Transfer(ctx, work, all[at].announcement.Owner)
	}
	next := s.statement()
	neighbors = slices.DeleteFunc(neighbors, func(component wantedComponent) bool {
		return !component.isPending() || component.isWritten() && component.state.Tried
	})
	if len(next.Successors)+len(next.Unknown)+len(neighbors)+len(unknown) == 0 {
		return true, nil
	}
	if capable, err := s.HandsOver(ctx, s.cluster); !capable {
		return err == nil, err
	}
	if err := s.watchOthers(ctx, all); err != nil {
		return false, err
	}
	if !isDue && !slices.ContainsFunc(all, func(component wantedComponent) bool { return component.isPending() && component.isWritten() }) {
		return false, nil
	}
	isNew := func(component handover.Successor) bool { return !slices.Contains(state.Handover.Successors, component) }
	if next.Release = true; !state.Handover.Release || slices.ContainsFunc(next.Successors, isNew) || len(state.Handover.Unknown) > len(next.Unknown) {
		next.Sequence = max(next.Sequence, state.Handover.Sequence+1)
		return false, s.Amend(ctx, work, next)
	}
	withinTimeout := s.options.Now().Before(time.UnixMicro(state.Handover.Sequence).Add(neighborTimeout))
	if withinTimeout && len(neighbors)+len(unknown) > 0 || slices.ContainsFunc(neighbors, wantedComponent.isWritten) {
		s.recheck(s.own.Owner, neighborRecheck)
		return false, nil
	}
	isMissing := func(component wantedComponent) bool {
		return component.isPending() && !(component.isWritten() && component.state.Applied)
	}
	return state.Applied && len(s.unknown) == 0 && !slices.ContainsFunc(s.wanted, isMissing), nil
}

// watchOthers requeues the owner when a pending work of another owner changes, or has changed since it was read.
func (s *handoverScope) watchOthers(ctx context.Context, all []wantedComponent) error {
	for _, component := range all {
		if component.announcement == s.own || !component.isPending() {
			continue
		}
		s.watchWork(component.work)
		latest, err := s.StateOf(ctx, s.cluster, component.work)
		if err != nil {
			return err
		}
		if latest.Revision != component.state.Revision || latest.Tried != component.state.Tried || latest.Applied != component.state.Applied {
			s.recheck(s.own.Owner, 0)
		}
	}
	return nil
}

func (s *handoverScope) watchWork(name string) {
	s.announcements.watch(s.own.Owner, subject{key: types.NamespacedName{Namespace: s.cluster, Name: name}, isWork: true})
}
