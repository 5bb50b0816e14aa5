package vald

import (
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/hub/rollout"
)

// active sorts the clusters that the spec wants Vald on, for the decision to delete it on others. That waits while a selected cluster is
// unreachable, because its id may be a typo for a cluster that runs Vald. An id that has once named a cluster is no typo.
type active struct {
	// selected are all but those that are gone: they were known, and their ManagedCluster is deleted.
	selected sets.Set[string]
	// known have been reachable. unreachable are the selected ones that are not reachable now. Both are sorted.
	known, unreachable []string
}

func sortActive(p plan, works rollout.Works) active {
	before := sets.New(p.vor.Status.KnownClusters...)
	selected, known, unreachable := sets.New[string](), sets.New[string](), sets.New[string]()
	for _, release := range p.built.Releases {
		cluster := release.Cluster
		reachable := p.fleet.Reaches(cluster)
		if reachable || before.Has(cluster) || len(works[cluster]) > 0 {
			known.Insert(cluster)
		}
		if known.Has(cluster) && !p.fleet.Joined(cluster) {
			continue
		}
		selected.Insert(cluster)
		if !reachable {
			unreachable.Insert(cluster)
		}
	}
	return active{selected: selected, known: sets.List(known), unreachable: sets.List(unreachable)}
}
