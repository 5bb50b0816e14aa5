package rollout

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	utilrand "k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/component/teardown"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Removal is what decides which works of an owner go.
type Removal struct {
	Owner types.UID
	Works Works
	// Wanted has for each selected cluster the names of the works that are to be there, with those of their objects.
	Wanted map[string]map[string]string
	// DependsOn has the works that others depend on by the spec, all by their names.
	DependsOn map[string][]string
	// Standings of what is wanted, as Deliver gave them.
	Standings []Standing
	Fleet     Fleet
	// IsCurrent asks the hub's API itself whether the spec that all of this is made from is still the owner's.
	IsCurrent func(ctx context.Context) (bool, error)
	// SelectLive reads the fleet and the selection from the hub's API itself.
	SelectLive func(ctx context.Context) (Fleet, sets.Set[string], error)
	Policy     Policy
	// Unprotected is that of the Progress.
	Unprotected sets.Set[string]
	// Dependents is the result of HeldByDependents.
	Dependents map[string]Problem
	// Retirement is set if the owner leaves all of its clusters. Nothing is wanted then, and SelectLive is not used.
	Retirement *Retirement
}

// Retirement describes what replaces an owner that leaves all of its clusters.
type Retirement struct {
	// Turns has the clusters that other owners deliver to in its place.
	Turns map[string]Turn
	// Final: there are no such owners, so no selection can change, and no cluster has a settling time.
	Final bool
}

// Turn is how far the successors of a retiring owner are on a cluster.
type Turn int

// Turns.
const (
	// Unreplaced means that no successor selects the cluster. It is emptied.
	Unreplaced Turn = iota
	// SuccessorPending means that a successor selects the cluster, and has not reached it.
	SuccessorPending
	// SuccessorArrived means that a successor may be waiting for the owner's objects there. Its strategy has chosen the time.
	SuccessorArrived
	// Shared means that the cluster keeps the works of other owners, which take nothing over.
	Shared
)

// Left is what an owner has on clusters that it does not select.
type Left struct {
	// Retained is how many works are kept on clusters that cannot be reached, or are not heard of, or while a selected one cannot be reached.
	Retained int
	// Leaving are the clusters that lose what they have, in the order of their names.
	Leaving []Leaving
	// Next is when the first of them does; zero where none waits for a time.
	Next time.Time
	// Pending is set while the removal exceeds the limit. The owner must keep it in its status.
	Pending *corev1alpha1.ClusterRemoval
}

// Leaving is a cluster that is not selected any more, and loses what it has unless it is selected again before.
type Leaving struct {
	Cluster string
	// At is when its settling time ends.
	At time.Time
	// Problem is what the removal waits for. Its reason is Deleting if it waits for nothing.
	Problem
}

// Remove withdraws what is wanted no longer, on each cluster the dependents first. What has left the spec goes when the rollout reaches its
// cluster. A cluster that has left the selection keeps everything until the Policy lets it go, and then only loses it where the hub's API
// itself says that the cluster is not selected, heard of, and within reach: losing a cluster from sight must never delete what runs there.
// Where no cluster is selected at all, or one that cannot be reached, nothing goes. A cluster that has not joined any more counts as gone,
// with all its works.
func (e *Engine) Remove(ctx context.Context, r Removal) (Left, error) {
	leavers, populated, retained := r.leavers(e.options.Settle)
	known, now := e.outside.Of(r.Owner), e.options.Now()
	depart := func(p Policy) (departures, Left) {
		return p.depart(*known, leavers, populated, utilrand.String(10), now)
	}
	policy, unasked := e.proveRemoval(ctx, r, depart, now)
	var left Left
	*known, left = depart(policy)
	left.Retained = retained
	next, failure := r.confirmed(ctx, r.obsolete())
	deselected, err := r.deselected(ctx, left.Leaving)
	for i, one := range left.Leaving {
		if wait := HandoverWait(r.Works[one.Cluster]); wait != "" && one.Problem == deleting {
			left.Leaving[i].Problem = Problem{condition.ReasonWaiting, wait}
		}
	}
	return left, errors.Join(unasked, failure, err, e.prepareHandover(ctx, r.Works, r.Wanted), e.withdraw(ctx, append(next, deselected...)))
}

// leavers also returns the number of clusters with works, and of works that cannot be removed now.
func (r Removal) leavers(settle time.Duration) (found []leaver, populated, retained int) {
	certain := r.Fleet.reachesAll(maps.Keys(r.Wanted))
	for cluster, works := range r.Works {
		if !r.Fleet.Joined(cluster) {
			continue
		}
		populated++
		if _, selected := r.Wanted[cluster]; selected {
			continue
		}
		one := leaver{
			cluster: cluster, settle: settle, retained: !certain || !r.Fleet.mayLose(cluster), unprotected: r.Unprotected.Has(cluster),
			withdrawn: !slices.ContainsFunc(works, func(work dispatch.Work) bool { return !work.Deleting }),
		}
		if r.Retirement != nil {
			one.turn = r.Retirement.Turns[cluster]
			if r.Retirement.Final || one.turn != Unreplaced {
				one.settle, one.retained = 0, !IsAvailable(r.Fleet.Clusters[cluster])
			} else {
				one.retained = !r.Fleet.mayLose(cluster)
			}
		}
		if problem, isHeld := r.Dependents[cluster]; isHeld && one.turn != SuccessorArrived { // a successor may be waiting for the objects
			one.dependents = &problem
		}
		if one.retained {
			retained += len(works)
		}
		found = append(found, one)
	}
	slices.SortFunc(found, func(a, b leaver) int { return cmp.Compare(a.cluster, b.cluster) })
	return found, populated, retained
}

// obsolete are works on selected clusters that go now, because they have left the spec.
func (r Removal) obsolete() []dispatch.Work {
	var next []dispatch.Work
	var healthy sets.Set[[2]string]
	withheld := sets.New[string]() // what is withheld from these clusters may be the replacement
	for _, standing := range r.Standings {
		if standing.Reading.Reason == dispatch.ReasonAgentOutdated || standing.awaitsPrerequisite {
			withheld.Insert(standing.Cluster)
		}
	}
	for cluster, wanted := range r.Wanted {
		leaves := func(work dispatch.Work) bool { return wanted[work.Name] == "" }
		if withheld.Has(cluster) || r.Unprotected.Has(cluster) || !slices.ContainsFunc(r.Works[cluster], leaves) {
			continue
		}
		if healthy == nil {
			healthy = r.healthy()
		}
		next = append(next, teardown.Some(r.Works[cluster], r.DependsOn, leaves, func(work dispatch.Work) bool {
			return healthy.Has([2]string{cluster, wanted[work.Name]})
		})...)
	}
	return next
}

// confirmed are works that are to go, where the hub's API itself has no other spec: a cache may begin with an old one.
func (r Removal) confirmed(ctx context.Context, next []dispatch.Work) ([]dispatch.Work, error) {
	next = slices.DeleteFunc(next, func(work dispatch.Work) bool { return work.Deleting })
	if len(next) == 0 {
		return nil, nil
	}
	if current, err := r.IsCurrent(ctx); err != nil || !current {
		return nil, err
	}
	return next, nil
}

func (r Removal) healthy() sets.Set[[2]string] {
	healthy := sets.New[[2]string]()
	for _, standing := range r.Standings {
		if standing.Reading.State == dispatch.Healthy {
			healthy.Insert([2]string{standing.Cluster, standing.Object})
		}
	}
	return healthy
}

// deselected are works that go now from clusters that are being emptied.
func (r Removal) deselected(ctx context.Context, leaving []Leaving) ([]dispatch.Work, error) {
	var next []dispatch.Work
	for _, one := range leaving {
		if one.Problem == deleting {
			next = append(next, teardown.All(r.Works[one.Cluster], r.DependsOn)...)
		}
	}
	next, err := r.confirmed(ctx, next)
	if err != nil || len(next) == 0 || r.Retirement != nil {
		return next, err
	}
	fleet, selected, err := r.SelectLive(ctx)
	if err != nil || !fleet.reachesAll(maps.Keys(selected)) {
		return nil, err
	}
	return slices.DeleteFunc(next, func(work dispatch.Work) bool { return selected.Has(work.Cluster) || !fleet.mayLose(work.Cluster) }), nil
}
