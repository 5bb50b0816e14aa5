package placement

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"

	"wheelwright.dev/wheelwright/fleet/ocm/internal/mergepatch"
)

// maxDecisions is how many clusters one PlacementDecision names at most.
const maxDecisions = 100

// decided returns the clusters that the decisions list.
func decided(decisions []*clusterv1beta1.PlacementDecision) sets.Set[string] {
	clusters := sets.New[string]()
	for _, decision := range decisions {
		for _, cluster := range decision.Status.Decisions {
			clusters.Insert(cluster.ClusterName)
		}
	}
	return clusters
}

// decide writes the clusters to the Placement's decisions, and returns the decisions' names. There is always at least
// one.
func (c *Controller) decide(
	ctx context.Context, placement *clusterv1beta1.Placement, existing []*clusterv1beta1.PlacementDecision, clusters []string,
) ([]string, error) {
	var names []string
	for i := 0; i == 0 || i*maxDecisions < len(clusters); i++ {
		name := fmt.Sprintf("%s-decision-%d", placement.Name, i+1)
		names = append(names, name)
		batch := clusters[i*maxDecisions : min((i+1)*maxDecisions, len(clusters))]
		if err := c.write(ctx, placement, name, batch); err != nil {
			return nil, err
		}
	}
	for _, decision := range existing {
		if slices.Contains(names, decision.Name) {
			continue
		}
		err := c.hubClient.ClusterV1beta1().PlacementDecisions(decision.Namespace).Delete(ctx, decision.Name, metav1.DeleteOptions{})
		if err != nil && !apierrors.IsNotFound(err) {
			return nil, err
		}
	}
	return names, nil
}

// write creates or updates one decision.
func (c *Controller) write(ctx context.Context, placement *clusterv1beta1.Placement, name string, clusters []string) error {
	hubClient := c.hubClient.ClusterV1beta1().PlacementDecisions(placement.Namespace)
	decision, err := c.informers.Cluster().V1beta1().PlacementDecisions().Lister().PlacementDecisions(placement.Namespace).Get(name)
	if apierrors.IsNotFound(err) {
		decision, err = hubClient.Create(ctx, &clusterv1beta1.PlacementDecision{
			ObjectMeta: metav1.ObjectMeta{
				Name: name,
				Labels: map[string]string{
					clusterv1beta1.PlacementLabel:          placement.Name,
					clusterv1beta1.DecisionGroupNameLabel:  "",
					clusterv1beta1.DecisionGroupIndexLabel: "0",
				},
				OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(placement, clusterv1beta1.GroupVersion.WithKind("Placement"))},
			},
		}, metav1.CreateOptions{})
	}
	if err != nil {
		return err
	}
	status := clusterv1beta1.PlacementDecisionStatus{Decisions: []clusterv1beta1.ClusterDecision{}}
	for _, cluster := range clusters {
		status.Decisions = append(status.Decisions, clusterv1beta1.ClusterDecision{ClusterName: cluster})
	}
	if equality.Semantic.DeepEqual(decision.Status, status) {
		return nil
	}
	patch, err := mergepatch.Status(decision, decision.Status, status)
	if err != nil {
		return err
	}
	_, err = hubClient.Patch(ctx, name, types.MergePatchType, patch, metav1.PatchOptions{}, "status")
	return err
}
