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

// Removal is the input for deciding which of an owner's works to withdraw.
type Removal struct {
	Owner types.UID
	Works Works
	// Wanted maps each selected cluster to its desired work names, and those to object names.
	Wanted map[string]map[string]string
	// DependsOn maps each work name to its dependencies in the spec.
	DependsOn map[string][]string
	// Standings are the statuses of the desired objects, as returned by Deliver.
	Standings []ObjectStatus
	Fleet     Fleet
	// IsCurrent checks with a live read that the owner's spec has not changed.
	IsCurrent func(ctx context.Context) (bool, error)
	// SelectLive reads the fleet and the selection from the API server.
	SelectLive func(ctx context.Context) (Fleet, sets.Set[string], error)
	Policy     Policy
	// Unprotected is Progress.Unprotected.
	Unprotected sets.Set[string]
	// Dependents is the result of HeldByDependents.
	Dependents map[string]Problem
	// Retirement is set if the owner leaves all of its clusters. Nothing is wanted then, and SelectLive is not used.
	Retirement *Retirement
}

// Retirement describes what replaces an owner that leaves all of its clusters.
type Retirement struct {
	// Turns holds the successors' progress on each cluster that they deliver to.
	Turns map[string]Turn
	// Final is set if there are no successors. No selection can change then, so there is no settling time.
	Final bool
}

// Turn is the progress of a retiring owner's successors on a cluster.
type Turn int

// Values of Turn.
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

// Left summarizes an owner's remaining works on deselected clusters.
type Left struct {
	// Retained counts the works that are kept because their cluster is unavailable or out of reach, or a selected
	// cluster is out of reach.
	Retained int
	// Leaving lists the clusters to be emptied, sorted by name.
	Leaving []Leaving
	// Next is when the earliest timed wait ends, or zero if there is none.
	Next time.Time
	// Pending is set while the removal exceeds the limit. The owner must keep it in its status.
	Pending *corev1alpha1.ClusterRemoval
}

// Leaving is a deselected cluster that will be emptied unless it is selected again first.
type Leaving struct {
	Cluster string
	// At is when its settling time ends.
	At time.Time
	// Problem is what the removal waits for. Its reason is Deleting if it waits for nothing.
	Problem
}

// Remove withdraws works that are no longer desired, dependents first on each cluster. An object that was dropped from
// the spec is withdrawn when the rollout reaches its cluster.
//
// A deselected cluster is emptied once the Policy allows it and a live read confirms that it is deselected, available
// and within reach. Losing sight of a cluster must never delete its workloads. No cluster is emptied while the
// selection is empty or includes a cluster out of reach. A detached cluster counts as gone, along with its works.
func (e *Engine) Remove(ctx context.Context, r Removal) (Left, error) {
	departing, populated, retained := r.departingClusters(e.options.Settle)
	tracked, now := e.departures.Of(r.Owner), e.options.Now()
	depart := func(p Policy) (departures, Left) {
		return p.depart(*tracked, departing, populated, utilrand.String(10), now)
	}
	policy, verifyErr := e.verifyRemoval(ctx, r, depart, now)
	var left Left
	*tracked, left = depart(policy)
	left.Retained = retained
	next, obsoleteErr := r.confirmed(ctx, r.obsolete())
	deselected, err := r.deselected(ctx, left.Leaving)
	for i, leaving := range left.Leaving {
		if wait := HandoverWait(r.Works[leaving.Cluster]); wait != "" && leaving.Problem == deleting {
			left.Leaving[i].Problem = Problem{condition.ReasonWaiting, wait}
		}
	}
	return left, errors.Join(verifyErr, obsoleteErr, err, e.prepareHandover(ctx, r.Works, r.Wanted), e.withdraw(ctx, append(next, deselected...)))
}

// departingClusters returns the deselected clusters with works, the number of all clusters with works, and the number
// of works that cannot be removed now.
func (r Removal) departingClusters(settle time.Duration) (departing []departingCluster, populated, retained int) {
	selectionValid := r.Fleet.reachesAll(maps.Keys(r.Wanted))
	for cluster, works := range r.Works {
		if !r.Fleet.Joined(cluster) {
			continue
		}
		populated++
		if _, selected := r.Wanted[cluster]; selected {
			continue
		}
		c := departingCluster{
			cluster: cluster, settle: settle, retained: !selectionValid || !r.Fleet.canRemoveFrom(cluster), unprotected: r.Unprotected.Has(cluster),
			withdrawn: !slices.ContainsFunc(works, func(work dispatch.Work) bool { return !work.Deleting }),
		}
		if r.Retirement != nil {
			c.turn = r.Retirement.Turns[cluster]
			if r.Retirement.Final || c.turn != Unreplaced {
				c.settle, c.retained = 0, !IsAvailable(r.Fleet.Clusters[cluster])
			} else {
				c.retained = !r.Fleet.canRemoveFrom(cluster)
			}
		}
		if problem, isHeld := r.Dependents[cluster]; isHeld && c.turn != SuccessorArrived { // a successor may be waiting for the objects
			c.dependents = &problem
		}
		if c.retained {
			retained += len(works)
		}
		departing = append(departing, c)
	}
	slices.SortFunc(departing, func(a, b departingCluster) int { return cmp.Compare(a.cluster, b.cluster) })
	return departing, populated, retained
}

// obsolete returns the works on selected clusters that were dropped from the spec and can be withdrawn now.
func (r Removal) obsolete() []dispatch.Work {
	var next []dispatch.Work
	var healthy sets.Set[[2]string]
	withheld := sets.New[string]() // an object withheld from these clusters may be the replacement
	for _, status := range r.Standings {
		if status.Reading.Reason == dispatch.ReasonAgentOutdated || status.awaitsPrerequisite {
			withheld.Insert(status.Cluster)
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

// confirmed returns the works that still need withdrawing, provided that a live read confirms the spec. A fresh cache
// may hold a stale one.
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
	for _, status := range r.Standings {
		if status.Reading.State == dispatch.Healthy {
			healthy.Insert([2]string{status.Cluster, status.Object})
		}
	}
	return healthy
}

// deselected returns the works to withdraw now from clusters that are being emptied.
func (r Removal) deselected(ctx context.Context, leaving []Leaving) ([]dispatch.Work, error) {
	var next []dispatch.Work
	for _, c := range leaving {
		if c.Problem == deleting {
			next = append(next, teardown.All(r.Works[c.Cluster], r.DependsOn)...)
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
	return slices.DeleteFunc(next, func(work dispatch.Work) bool { return selected.Has(work.Cluster) || !fleet.canRemoveFrom(work.Cluster) }), nil
}
