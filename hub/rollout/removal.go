package rollout

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/dispatch"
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
}

// Left is what an owner has on clusters that it does not select.
type Left struct {
	// Retained is how many works are kept on clusters that cannot be reached, or are not heard of, or while a selected one cannot be reached.
	Retained int
	// Leaving are the clusters that lose what they have, in the order of their names.
	Leaving []Leaving
	// Next is when the first of them does; zero where none waits for a time.
	Next time.Time
}

// Leaving is a cluster that is not selected any more, and loses what it has at a time unless it is selected again before.
type Leaving struct {
	Cluster string
	At      time.Time
}

// Remove withdraws what is wanted no longer, on each cluster the dependents first. What has left the spec goes at once. A cluster that has
// left the selection keeps everything until it has been out for the settling time, and then only loses it where the hub's API itself says
// that the cluster is not selected, heard of, and within reach: losing a cluster from sight must never delete what runs there. Where no
// cluster is selected at all, or one that cannot be reached, nothing goes. A cluster that has not joined any more counts as gone, with all
// its works.
func (e *Engine) Remove(ctx context.Context, r Removal) (Left, error) {
	var left Left
	next := r.obsolete()
	out, certain := sets.New[string](), r.Fleet.reachesAll(maps.Keys(r.Wanted))
	for cluster, works := range r.Works {
		switch _, selected := r.Wanted[cluster]; {
		case selected, !r.Fleet.Joined(cluster):
		case certain && r.Fleet.mayLose(cluster):
			out.Insert(cluster)
		default:
			left.Retained += len(works)
		}
	}
	now, due := e.options.Now(), sets.New[string]()
	for cluster, since := range e.outsideSince(r.Owner, out, now) {
		at := since.Add(e.options.Settle)
		left.Leaving = append(left.Leaving, Leaving{cluster, at})
		if !now.Before(at) {
			due.Insert(cluster)
		} else {
			left.Next = Earlier(left.Next, at)
		}
	}
	slices.SortFunc(left.Leaving, func(a, b Leaving) int { return cmp.Compare(a.Cluster, b.Cluster) })
	next, failure := r.confirmed(ctx, next)
	deselected, err := r.deselected(ctx, due)
	return left, errors.Join(failure, err, e.withdraw(ctx, append(next, deselected...)))
}

// obsolete are works on selected clusters that go now, because they have left the spec.
func (r Removal) obsolete() []dispatch.Work {
	var next []dispatch.Work
	var healthy sets.Set[[2]string]
	withheld := sets.New[string]() // what is withheld from these clusters may be the replacement
	for _, standing := range r.Standings {
		if standing.Reading.Reason == dispatch.ReasonAgentOutdated {
			withheld.Insert(standing.Cluster)
		}
	}
	for cluster, wanted := range r.Wanted {
		leaves := func(work dispatch.Work) bool { return wanted[work.Name] == "" }
		if withheld.Has(cluster) || !slices.ContainsFunc(r.Works[cluster], leaves) {
			continue
		}
		if healthy == nil {
			healthy = r.healthy()
		}
		next = append(next, nextToGo(r.Works[cluster], r.DependsOn, leaves, func(work dispatch.Work) bool {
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

// deselected are works that go now from clusters that have been out for the settling time.
func (r Removal) deselected(ctx context.Context, due sets.Set[string]) ([]dispatch.Work, error) {
	var next []dispatch.Work
	for cluster := range due {
		next = append(next, nextToGo(r.Works[cluster], r.DependsOn, always, never)...)
	}
	next, err := r.confirmed(ctx, next)
	if err != nil || len(next) == 0 {
		return nil, err
	}
	fleet, selected, err := r.SelectLive(ctx)
	if err != nil || !fleet.reachesAll(maps.Keys(selected)) {
		return nil, err
	}
	return slices.DeleteFunc(next, func(work dispatch.Work) bool { return selected.Has(work.Cluster) || !fleet.mayLose(work.Cluster) }), nil
}
