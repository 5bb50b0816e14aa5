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
	// Selected are the clusters that count. Others keep what they have for as long as they cannot be reached.
	Selected []string
	// Owed is how many of them need not confirm.
	Owed int
}

// Unconfirmed gives the index of an owner whose clusters do not confirm at this moment that it is healthy, or -1. The asker is among those that
// Awaiting gives when all clusters have answered.
//
// The clusters of all owners are asked together, because one round can take minutes with work agents that poll. Health is read from the hub's API
// only after they have answered.
func (e *Engine) Unconfirmed(ctx context.Context, asker types.NamespacedName, gate dispatch.Gate, evidence []Evidence) (int, error) {
	clusters, all := make([]sets.Set[string], len(evidence)), sets.New[string]()
	for i, one := range evidence {
		works, err := e.Works(ctx, one.Owner)
		if err != nil {
			return i, err
		}
		clusters[i] = sets.KeySet(works).Intersection(sets.New(one.Selected...))
		all.Insert(clusters[i].UnsortedList()...)
	}
	names, err := e.silent(ctx, asker, gate, all.UnsortedList()...)
	silent := sets.New(names...)
	for i, one := range evidence {
		if clusters[i].Intersection(silent).Len() > one.Owed {
			return i, err
		}
	}
	answered := all.Difference(silent)
	for i, one := range evidence {
		healthy, missing, err := e.healthyOn(ctx, one.Owner.UID, one.Selected)
		if err != nil {
			return i, err
		}
		silent, err := e.silent(ctx, asker, gate, slices.DeleteFunc(healthy, answered.Has)...) // owed ones, and those that the cache does not show
		if err != nil || missing+len(silent) > one.Owed {
			return i, err
		}
	}
	return -1, nil
}

// Confirm counts the selected clusters of an owner on which not everything is healthy at this moment, or which have not answered lately. The asker
// is among those that Awaiting gives when all have answered.
func (e *Engine) Confirm(ctx context.Context, asker types.NamespacedName, owner types.UID, selected []string) (missing int, err error) {
	healthy, missing, err := e.healthyOn(ctx, owner, selected)
	if err != nil {
		return 0, err
	}
	silent, err := e.silent(ctx, asker, dispatch.Gate{}, healthy...)
	return missing + len(silent), err
}

// healthyOn gives the selected clusters on which everything of an owner is healthy according to the hub's API itself, and counts the others.
func (e *Engine) healthyOn(ctx context.Context, owner types.UID, selected []string) (healthy []string, missing int, err error) {
	healthy, others, err := e.dispatcher.Confirm(ctx, owner)
	if err != nil {
		return nil, 0, err
	}
	inside := sets.New(selected...)
	isOutside := func(cluster string) bool { return !inside.Has(cluster) }
	healthy, others = slices.DeleteFunc(healthy, isOutside), slices.DeleteFunc(others, isOutside)
	if len(healthy) == 0 { // nothing at all proves nothing
		return nil, max(len(others), 1), nil
	}
	return healthy, len(others), nil
}
