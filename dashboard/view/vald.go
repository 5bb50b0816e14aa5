package view

import (
	"encoding/json"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/dashboard/state"
	"wheelwright.dev/wheelwright/dispatch"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Vald is the page of a ValdOperatorRelease, with its phases and clusters.
type Vald struct {
	*valdv1.ValdOperatorRelease
	Health   Health
	Phases   []metav1.Condition
	Clusters []ValdCluster
	// Missing describes the data that the user may not read, if any.
	Missing string
}

// ValdCluster summarizes the ValdRelease delivered to one cluster.
type ValdCluster struct {
	Name, Object string
	Health       Health
	Agents       int64
	Gateways     string
	Volume       string
}

func valdPath(vald *valdv1.ValdOperatorRelease) string {
	return "/vald/" + vald.Namespace + "/" + vald.Name
}

func valdHealth(vald *valdv1.ValdOperatorRelease) Health {
	if cond := meta.FindStatusCondition(vald.Status.Conditions, vald.Status.Phase); cond != nil && cond.Status == metav1.ConditionTrue && cond.Type == condition.Completed {
		return Good
	}
	return Progressing
}

// valdRelease holds the fields of a ValdRelease that the page shows.
type valdRelease struct {
	Kind string `json:"kind"`
	Spec struct {
		Agent struct {
			MinReplicas      int64 `json:"minReplicas"`
			PersistentVolume struct {
				Enabled bool   `json:"enabled"`
				Size    string `json:"size"`
			} `json:"persistentVolume"`
		} `json:"agent"`
		Gateway struct {
			LB struct {
				MinReplicas int64 `json:"minReplicas"`
				MaxReplicas int64 `json:"maxReplicas"`
			} `json:"lb"`
		} `json:"gateway"`
	} `json:"spec"`
}

// NewVald builds the page of a ValdOperatorRelease. It needs untrimmed works, which the State does not keep.
func NewVald(s *state.State, vald *valdv1.ValdOperatorRelease, works []workv1.ManifestWork) Vald {
	page := Vald{ValdOperatorRelease: vald, Health: valdHealth(vald), Phases: vald.Status.Conditions}
	if worksHidden(s) {
		page.Missing = fmt.Sprintf("%d of %d clusters are ready. %s", vald.Status.Clusters.Ready, vald.Status.Clusters.Desired, missingValds)
	}
	for i := range works {
		work := &works[i]
		for _, manifest := range work.Spec.Workload.Manifests {
			release := valdRelease{}
			if json.Unmarshal(manifest.Raw, &release) != nil || release.Kind != "ValdRelease" {
				continue
			}
			cluster := ValdCluster{Name: work.Namespace, Object: work.Annotations[dispatch.ObjectAnnotation], Health: Progressing, Agents: release.Spec.Agent.MinReplicas, Volume: "in memory"}
			switch {
			case isUnreachable(s, work.Namespace):
				cluster.Health = Offline
			case dispatch.IsHealthy(work):
				cluster.Health = Good
			}
			cluster.Gateways = fmt.Sprintf("%d to %d", release.Spec.Gateway.LB.MinReplicas, release.Spec.Gateway.LB.MaxReplicas)
			if volume := release.Spec.Agent.PersistentVolume; volume.Enabled {
				cluster.Volume = volume.Size
			}
			page.Clusters = append(page.Clusters, cluster)
		}
	}
	slices.SortStableFunc(page.Clusters, func(a, b ValdCluster) int { return slices.Index(healths, a.Health) - slices.Index(healths, b.Health) })
	return page
}

// NewValds lists all ValdOperatorReleases.
func NewValds(s *state.State) List {
	return newList("Vald", "kubectl apply -f examples/vald/search.yaml", []string{"Phase", "Clusters"}, s.Valds.All(), s.Valds.Problem(), func(vald *valdv1.ValdOperatorRelease) Item {
		return Item{Name: vald.Namespace + "/" + vald.Name, Path: valdPath(vald), Health: valdHealth(vald),
			Cells: []string{vald.Status.Phase, fmt.Sprintf("%d of %d ready", vald.Status.Clusters.Ready, vald.Status.Clusters.Desired)}}
	})
}
