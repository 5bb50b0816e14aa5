package rollout

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/dispatch"
)

// Evidence is an owner that must be healthy before a gate opens.
type Evidence struct {
	Owner dispatch.Owner
	// Selected lists the clusters that count. Deselected clusters can still have works while they are unreachable.
	Selected []string
	// Owed is the number of pending clusters, which need not confirm.
	Owed int
}

// Unconfirmed returns the index of an owner whose clusters do not currently confirm its health, or -1. Awaiting returns
// the requester once all clusters have answered.
//
// The clusters of all owners are queried together, because a round trip can take minutes with polling work agents.
// Health is read live only after they have answered.
func (e *Engine) Unconfirmed(ctx context.Context, requester types.NamespacedName, gate dispatch.Gate, evidence []Evidence) (int, error) {
	clusters, all := make([]sets.Set[string], len(evidence)), sets.New[string]()
	for i, item := range evidence {
		works, err := e.Works(ctx, item.Owner)
		if err != nil {
			return i, err
		}
		clusters[i] = sets.KeySet(works).Intersection(sets.New(item.Selected...))
		all.Insert(clusters[i].UnsortedList()...)
	}
	names, err := e.silent(ctx, requester, gate, all.UnsortedList()...)
	silent := sets.New(names...)
	for i, item := range evidence {
		if clusters[i].Intersection(silent).Len() > item.Owed {
			return i, err
		}
	}
	answered := all.Difference(silent)
	for i, item := range evidence {
		healthy, missing, err := e.healthyOn(ctx, item.Owner.UID, item.Selected)
		if err != nil {
			return i, err
		}
		silent, err := e.silent(ctx, requester, gate, slices.DeleteFunc(healthy, answered.Has)...) // pending clusters, and clusters missing from the cache
		if err != nil || missing+len(silent) > item.Owed {
			return i, err
		}
	}
	return -1, nil
}

// Confirm counts an owner's selected clusters that are not fully healthy or have not answered recently. Awaiting
// returns the requester once all have answered.
func (e *Engine) Confirm(ctx context.Context, requester types.NamespacedName, owner types.UID, selected []string) (missing int, err error) {
	healthy, missing, err := e.healthyOn(ctx, owner, selected)
	if err != nil {
		return 0, err
	}
	silent, err := e.silent(ctx, requester, dispatch.Gate{}, healthy...)
	return missing + len(silent), err
}

// healthyOn returns the selected clusters on which all of an owner's works are healthy in a live read, and counts the
// others.
func (e *Engine) healthyOn(ctx context.Context, owner types.UID, selected []string) (healthy []string, missing int, err error) {
	healthy, others, err := e.dispatcher.Confirm(ctx, owner)
	if err != nil {
		return nil, 0, err
	}
	selection := sets.New(selected...)
	isDeselected := func(cluster string) bool { return !selection.Has(cluster) }
	healthy, others = slices.DeleteFunc(healthy, isDeselected), slices.DeleteFunc(others, isDeselected)
	if len(healthy) == 0 { // an empty set is not evidence
		return nil, max(len(others), 1), nil
	}
	return healthy, len(others), nil
}
