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
	// neighborPatience bounds the wait for Components of unrelated owners that are not written yet, as behind a dependency.
	neighborPatience = 10 * time.Minute
	neighborRecheck  = 5 * time.Second
)

// handoverDispatcher is a Dispatcher that supports handover.
type handoverDispatcher interface {
	HandsOver(ctx context.Context, cluster string) (bool, error)
	StateOf(ctx context.Context, cluster, work string) (dispatch.WorkState, error)
	Amend(ctx context.Context, work dispatch.Work, statement *handover.Statement) error
	Transfer(ctx context.Context, work dispatch.Work, to dispatch.Owner) error
}

// site is one owner on one cluster, during one reconcile.
type site struct {
	*Engine
	handoverDispatcher
	own     *Announcement
	cluster string
	// wanted are the Components of the owner and its siblings. unknown are the siblings that have not announced theirs.
	wanted  []wantedComponent
	unknown []string
	states  map[string]dispatch.WorkState
}

// wantedComponent is a Component that an owner wants on the cluster, and the work of its name.
type wantedComponent struct {
	handover.Successor
	by    *Announcement
	work  string
	state dispatch.WorkState
}

func (w wantedComponent) isWritten() bool { return w.state.Has(w.Successor) }

// isPending is false for a healthy Component, which owns all that it wants, and for one whose name another owner has taken.
func (w wantedComponent) isPending() bool {
	return (w.state.Owner == "" || w.state.Owner == w.by.Owner.UID) && !(w.isWritten() && w.state.Healthy)
}

// siteOf returns nil if the owner or the dispatcher takes no part in handover.
func (e *Engine) siteOf(ctx context.Context, owner dispatch.Owner, cluster string) (*site, error) {
	dispatcher, supported := e.dispatcher.(handoverDispatcher)
	own := e.announcements.of(Peer{Key: keyOf(owner)})
	if !supported || own == nil || own.Owner != owner {
		return nil, nil
	}
	s := &site{Engine: e, handoverDispatcher: dispatcher, own: own, cluster: cluster, states: map[string]dispatch.WorkState{}}
	var err error
	s.wanted, s.unknown, err = s.wantedBy(ctx, append([]Peer{{Key: keyOf(owner)}}, own.Siblings...))
	return s, err
}

func (s *site) wantedBy(ctx context.Context, peers []Peer) (wanted []wantedComponent, unknown []string, err error) {
	for _, peer := range peers {
		if peer.Key != keyOf(s.own.Owner) {
			s.announcements.watch(s.own.Owner, subject{key: peer.Key})
		}
		announced := s.announcements.of(peer)
		if announced == nil {
			unknown = append(unknown, s.own.Owner.Kind+" "+peer.Key.Name)
		}
		if announced == nil || !announced.Clusters.Has(s.cluster) {
			continue
		}
		for _, object := range announced.objectsOn(s.cluster) {
			one := wantedComponent{Successor: object.Content.AsSuccessor(), by: announced, work: object.Content.WorkName()}
			if one.state, err = s.state(ctx, one.work); err != nil {
				return nil, nil, err
			}
			wanted = append(wanted, one)
		}
	}
	return wanted, unknown, nil
}

func (s *site) state(ctx context.Context, work string) (dispatch.WorkState, error) {
	state, known := s.states[work]
	if known {
		return state, nil
	}
	state, err := s.StateOf(ctx, s.cluster, work)
	s.states[work] = state
	return state, err
}

// statement names the pending Components. It includes the Component that it is written on, whose content may still be an older one.
func (s *site) statement() *handover.Statement {
	statement := &handover.Statement{Sequence: s.options.Now().UnixMicro(), Unknown: s.unknown}
	for _, one := range s.wanted {
		if one.isPending() {
			statement.Successors = append(statement.Successors, one.Successor)
		}
	}
	for _, state := range s.states { // the clock of a former leader may have been ahead
		statement.Sequence = max(statement.Sequence, state.Handover.Sequence+1)
	}
	return statement
}

// handoverFor returns the statement to write with an object, or nil if no other Component can be concerned.
func (c *cluster) handoverFor(ctx context.Context, object Object) (*handover.Statement, error) {
	at := slices.IndexFunc(c.works, func(work dispatch.Work) bool { return work.Name == object.Content.WorkName() })
	if c.held && at >= 0 {
		return handover.Of(c.works[at].Annotations), nil
	}
	own := c.announcements.of(Peer{Key: keyOf(c.owner)})
	if own == nil {
		return nil, nil
	}
	// A Component that others wait for needs a statement even if it names nobody: its sequence tells them that it is newer.
	mayBeAwaited := len(own.Siblings) > 0 || slices.ContainsFunc(c.works, func(work dispatch.Work) bool { return names(work, object.Content.AsSuccessor()) })
	if !mayBeAwaited && (len(c.works) == 0 || len(own.objectsOn(c.Cluster)) < 2) {
		return nil, nil
	}
	if c.statement == nil { // before the first write, which makes the cache stale
		s, err := c.siteOf(ctx, c.owner, c.Cluster)
		if s == nil || err != nil {
			return nil, err
		}
		if capable, err := s.HandsOver(ctx, c.Cluster); !capable {
			return nil, err
		}
		c.statement = s.statement()
	}
	// A new Component has nothing to give. It may need to take from one whose update waits for it.
	isConcerned := func(successor handover.Successor) bool {
		return successor != object.Content.AsSuccessor() && (at >= 0 || slices.ContainsFunc(c.works, func(work dispatch.Work) bool {
			return work.Name == workOf(successor) && !strings.HasPrefix(work.Annotations[dispatch.RevisionAnnotation], successor.Digest)
		}))
	}
	if !mayBeAwaited && !slices.ContainsFunc(c.statement.Successors, isConcerned) {
		return nil, nil
	}
	return c.statement, nil
}

// names reports whether the statement of another work names a Component, with any content.
func names(work dispatch.Work, component handover.Successor) bool {
	statement := handover.Of(work.Annotations)
	return statement != nil && work.Name != workOf(component) &&
		slices.ContainsFunc(statement.Successors, func(one handover.Successor) bool { return one.Name == component.Name })
}

func workOf(successor handover.Successor) string {
	return dispatch.WorkName("Component", successor.Namespace, successor.Name)
}

// prepareHandover releases the works that leave, so that successors can become healthy while dependents still hold them, and repairs the
// statements of the others. wanted is that of a Removal.
func (e *Engine) prepareHandover(ctx context.Context, works Works, wanted map[string]map[string]string) error {
	clusters := slices.Collect(maps.Keys(works))
	return InParallel(len(clusters), func(i int) error {
		there, kept := works[clusters[i]], wanted[clusters[i]]
		concerned := slices.DeleteFunc(slices.Clone(there), func(work dispatch.Work) bool {
			return work.Deleting || kept[work.Name] != "" && work.Annotations[handover.Annotation] == ""
		})
		if len(concerned) == 0 {
			return nil
		}
		s, err := e.siteOf(ctx, there[0].Owner, clusters[i])
		if s == nil || err != nil {
			return err
		}
		for _, work := range concerned {
			var failed error
			if kept[work.Name] != "" {
				failed = s.repair(ctx, work)
			} else if kept != nil || len(s.own.Objects)+len(s.own.ObjectsOn) == 0 { // a deselected cluster may be selected again
				_, failed = s.release(ctx, work, false)
			}
			err = errors.Join(err, failed)
		}
		return err
	})
}

// repair replaces a statement that waits for something that will never come.
func (s *site) repair(ctx context.Context, work dispatch.Work) error {
	state, err := s.state(ctx, work.Name)
	if err != nil || !isAsListed(work, state) || len(s.unknown) > 0 {
		return err
	}
	isWanted := func(name string) int {
		return slices.IndexFunc(s.wanted, func(one wantedComponent) bool { return one.work == name })
	}
	if state.Handover.Release && isWanted(work.Name) < 0 {
		return nil // the rollout holds its cluster
	}
	outdated := state.Handover.Release || len(state.Handover.Unknown) > 0
	for _, successor := range state.Handover.Successors {
		at := isWanted(workOf(successor))
		if at < 0 { // it is about to go, and may be another owner's
			s.watchWork(workOf(successor))
		}
		there, err := s.state(ctx, workOf(successor))
		if err != nil {
			return err
		}
		isComing := at >= 0 && s.wanted[at].isPending() && !s.wanted[at].isWritten()
		isLater := !there.Deleting && there.Handover.Sequence > state.Handover.Sequence
		outdated = outdated || !there.Stale && !there.Has(successor) && !isLater && !isComing
	}
	if !outdated {
		return nil
	}
	if capable, err := s.HandsOver(ctx, s.cluster); !capable {
		return err
	}
	return s.Amend(ctx, work, s.statement())
}

// isAsListed is false if a work was written since it was listed. The event of that write is still to come.
func isAsListed(work dispatch.Work, state dispatch.WorkState) bool {
	return !state.Stale && state.Owner == work.Owner.UID && state.Revision == work.Annotations[dispatch.RevisionAnnotation]
}

// mayWithdraw reports whether the objects of a work are safe if it is deleted now. If not, its owner is reconciled again.
func (e *Engine) mayWithdraw(ctx context.Context, work dispatch.Work) (bool, error) {
	if work.Deleting {
		return true, nil
	}
	s, err := e.siteOf(ctx, work.Owner, work.Cluster)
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
func (s *site) release(ctx context.Context, work dispatch.Work, isDue bool) (ready bool, err error) {
	state, err := s.state(ctx, work.Name)
	if err != nil || !isAsListed(work, state) {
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
	if at := slices.IndexFunc(all, func(one wantedComponent) bool {
		// A sibling cannot write a Component of the same name while this work is there, so it could never adopt the objects.
		return one.work == work.Name && one.by != s.own && (one.by.Named.Has(work.Name) || s.own.hasSibling(one.by.Owner))
	}); at >= 0 {
		return false, s.Transfer(ctx, work, all[at].by.Owner)
	}
	next := s.statement()
	neighbors = slices.DeleteFunc(neighbors, func(one wantedComponent) bool { return !one.isPending() || one.isWritten() && one.state.Tried })
	if len(next.Successors)+len(next.Unknown)+len(neighbors)+len(unknown) == 0 {
		return true, nil
	}
	if capable, err := s.HandsOver(ctx, s.cluster); !capable {
		return err == nil, err
	}
	if err := s.watchOthers(ctx, all); err != nil {
		return false, err
	}
	if !isDue && !slices.ContainsFunc(all, func(one wantedComponent) bool { return one.isPending() && one.isWritten() }) {
		return false, nil
	}
	isNew := func(one handover.Successor) bool { return !slices.Contains(state.Handover.Successors, one) }
	if next.Release = true; !state.Handover.Release || slices.ContainsFunc(next.Successors, isNew) || len(state.Handover.Unknown) > len(next.Unknown) {
		next.Sequence = max(next.Sequence, state.Handover.Sequence+1)
		return false, s.Amend(ctx, work, next)
	}
	isPatient := s.options.Now().Before(time.UnixMicro(state.Handover.Sequence).Add(neighborPatience))
	if isPatient && len(neighbors)+len(unknown) > 0 || slices.ContainsFunc(neighbors, wantedComponent.isWritten) {
		s.recheck(s.own.Owner, neighborRecheck)
		return false, nil
	}
	isMissing := func(one wantedComponent) bool { return one.isPending() && !(one.isWritten() && one.state.Applied) }
	return state.Applied && len(s.unknown) == 0 && !slices.ContainsFunc(s.wanted, isMissing), nil
}

// watchOthers has the owner reconciled when a pending work of another owner changes, also if it has since it was read.
func (s *site) watchOthers(ctx context.Context, all []wantedComponent) error {
	for _, one := range all {
		if one.by == s.own || !one.isPending() {
			continue
		}
		s.watchWork(one.work)
		now, err := s.StateOf(ctx, s.cluster, one.work)
		if err != nil {
			return err
		}
		if now.Revision != one.state.Revision || now.Tried != one.state.Tried || now.Applied != one.state.Applied {
			s.recheck(s.own.Owner, 0)
		}
	}
	return nil
}

func (s *site) watchWork(name string) {
	s.announcements.watch(s.own.Owner, subject{key: types.NamespacedName{Namespace: s.cluster, Name: name}, isWork: true})
}
