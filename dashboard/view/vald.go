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

// Vald is a ValdOperatorRelease, with its phases and clusters.
type Vald struct {
	*valdv1.ValdOperatorRelease
	Health   Health
	Phases   []metav1.Condition
	Clusters []ValdCluster
	// Missing says what the user may not see, or is empty.
	Missing string
}

// ValdCluster is what one cluster runs, as it was delivered.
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

func ofVald(vald *valdv1.ValdOperatorRelease) Health {
	if said := meta.FindStatusCondition(vald.Status.Conditions, vald.Status.Phase); said != nil && said.Status == metav1.ConditionTrue && said.Type == condition.Completed {
		return Good
	}
	return Progressing
}

// valdRelease is what the page reads of a ValdRelease.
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

// NewVald reads the numbers from whole works, which the State does not keep.
func NewVald(s *state.State, vald *valdv1.ValdOperatorRelease, works []workv1.ManifestWork) Vald {
	made := Vald{ValdOperatorRelease: vald, Health: ofVald(vald), Phases: vald.Status.Conditions}
	if worksHidden(s) {
		made.Missing = fmt.Sprintf("%d of %d clusters are ready. %s", vald.Status.Clusters.Ready, vald.Status.Clusters.Desired, missingValds)
	}
	for i := range works {
		work := &works[i]
		for _, manifest := range work.Spec.Workload.Manifests {
			release := valdRelease{}
			if json.Unmarshal(manifest.Raw, &release) != nil || release.Kind != "ValdRelease" {
				continue
			}
			one := ValdCluster{Name: work.Namespace, Object: work.Annotations[dispatch.ObjectAnnotation], Health: Progressing, Agents: release.Spec.Agent.MinReplicas, Volume: "in memory"}
			switch {
			case isAway(s, work.Namespace):
				one.Health = Offline
			case dispatch.IsHealthy(work):
				one.Health = Good
			}
			one.Gateways = fmt.Sprintf("%d to %d", release.Spec.Gateway.LB.MinReplicas, release.Spec.Gateway.LB.MaxReplicas)
			if volume := release.Spec.Agent.PersistentVolume; volume.Enabled {
				one.Volume = volume.Size
			}
			made.Clusters = append(made.Clusters, one)
		}
	}
	slices.SortStableFunc(made.Clusters, func(a, b ValdCluster) int { return slices.Index(healths, a.Health) - slices.Index(healths, b.Health) })
	return made
}

// NewValds lists all ValdOperatorReleases.
func NewValds(s *state.State) List {
	return newList("Vald", "kubectl apply -f examples/vald/search.yaml", []string{"Phase", "Clusters"}, s.Valds.All(), s.Valds.Problem(), func(vald *valdv1.ValdOperatorRelease) Item {
		return Item{Name: vald.Namespace + "/" + vald.Name, Path: valdPath(vald), Health: ofVald(vald),
			Cells: []string{vald.Status.Phase, fmt.Sprintf("%d of %d ready", vald.Status.Clusters.Ready, vald.Status.Clusters.Desired)}}
	})
}
