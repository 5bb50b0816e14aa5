package vald

import (
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/hub/rollout"
)

// activeClusters classifies the clusters that should run Vald, to decide on removal from others. Removal waits while a
// selected cluster is unreachable, because its id may be a typo for a cluster that runs Vald. An id that once resolved
// is not a typo.
type activeClusters struct {
	// selected excludes known clusters whose ManagedCluster was deleted.
	selected sets.Set[string]
	// known lists the clusters that were ever reachable, and unreachable the selected clusters that are not now. Both
	// are sorted.
	known, unreachable []string
}

func classifyActive(p plan, works rollout.Works) activeClusters {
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
	return activeClusters{selected: selected, known: sets.List(known), unreachable: sets.List(unreachable)}
}
