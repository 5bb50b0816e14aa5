package vald

import (
	"fmt"
	"maps"
	"slices"

	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// warnings collects messages without duplicates.
type warnings struct{ messages []string }

func (w *warnings) warn(format string, arguments ...any) {
	if message := fmt.Sprintf(format, arguments...); !slices.Contains(w.messages, message) {
		w.messages = append(w.messages, message)
	}
}

func (s *specBuilder) warnPools(pools map[string]valdv1.NodePool) {
	for _, key := range slices.Sorted(maps.Keys(pools)) {
		if key != valdv1.GeneralPool && key != valdv1.AgentPool {
			s.warn("%s.nodePools.%s has no effect: pools are %s and %s", s.fieldPath, key, valdv1.GeneralPool, valdv1.AgentPool)
		}
	}
	if _, ok := pools[valdv1.GeneralPool]; !ok {
		s.warn("%s.nodePools has no pool %s, which runs everything except agents", s.fieldPath, valdv1.GeneralPool)
	}
	if s.agents == 0 {
		s.warn("%s.nodePools has no nodes: Vald runs without agents, and stores no vectors", s.fieldPath)
	}
}

// warnSharedClusters warns if a cluster is listed twice. The chart uses fixed names for most objects, so a namespace
// can hold only one Vald.
func (b *builder) warnSharedClusters() {
	first := map[string]clusterPath{}
	for i, infrastructure := range b.vor.Spec.Infrastructure {
		for j, cluster := range infrastructure.Clusters {
			if !infrastructure.Active || cluster.ID == "" {
				continue
			}
			if other, duplicate := first[cluster.ID]; duplicate {
				b.warn("%s and %s are both cluster %q: two Valds in one namespace of a cluster overwrite each other's objects", other, clusterPath{i, j}, cluster.ID)
				return // one example will do
			}
			first[cluster.ID] = clusterPath{i, j}
		}
	}
}
