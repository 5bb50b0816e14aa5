package placement

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"

	"wheelwright.dev/wheelwright/fleet/ocm/internal/mergepatch"
)

// setStatus records the scheduling result and its decisions in the Placement's status.
func (c *Controller) setStatus(ctx context.Context, placement *clusterv1beta1.Placement, decisions []string, candidates eligible, result choice) error {
	status := *placement.Status.DeepCopy()
	count := int32(len(result.clusters))
	status.NumberOfSelectedClusters = count
	status.DecisionGroups = []clusterv1beta1.DecisionGroupStatus{{Decisions: decisions, ClustersCount: count}}
	meta.SetStatusCondition(&status.Conditions, misconfigured(result.misconfigured))
	meta.SetStatusCondition(&status.Conditions, satisfied(placement.Spec.ClusterSets, candidates, result))
	if equality.Semantic.DeepEqual(placement.Status, status) {
		return nil
	}
	patch, err := mergepatch.Status(placement, placement.Status, status)
	if err != nil {
		return err
	}
	_, err = c.hubClient.ClusterV1beta1().Placements(placement.Namespace).
		Patch(ctx, placement.Name, types.MergePatchType, patch, metav1.PatchOptions{}, "status")
	return err
}

func misconfigured(problem string) metav1.Condition {
	condition := metav1.Condition{
		Type:    clusterv1beta1.PlacementConditionMisconfigured,
		Status:  metav1.ConditionFalse,
		Reason:  "Succeedconfigured",
		Message: "Placement configurations check pass",
	}
	if problem != "" {
		condition.Status, condition.Reason, condition.Message = metav1.ConditionTrue, "Misconfigured", problem
	}
	return condition
}

func satisfied(wanted []string, candidates eligible, result choice) metav1.Condition {
	condition := metav1.Condition{Type: clusterv1beta1.PlacementConditionSatisfied, Status: metav1.ConditionFalse}
	switch {
	case candidates.bindings == 0:
		condition.Reason = "NoManagedClusterSetBindings"
		condition.Message = "No valid ManagedClusterSetBindings found in placement namespace"
	case len(candidates.sets) == 0:
		condition.Reason = "NoIntersection"
		condition.Message = fmt.Sprintf("None of ManagedClusterSets [%s] is bound to placement namespace", strings.Join(wanted, ","))
	case len(candidates.clusters) == 0:
		condition.Reason = "AllManagedClusterSetsEmpty"
		condition.Message = fmt.Sprintf("All ManagedClusterSets [%s] have no member ManagedCluster", strings.Join(candidates.sets, ","))
	case len(result.clusters) == 0:
		condition.Reason = "NoManagedClusterMatched"
		condition.Message = "No ManagedCluster matches any of the cluster predicate"
	case result.missing > 0:
		condition.Reason = "NotAllDecisionsScheduled"
		condition.Message = fmt.Sprintf("%d cluster decisions unscheduled", result.missing)
	default:
		condition.Status = metav1.ConditionTrue
		condition.Reason = "AllDecisionsScheduled"
		condition.Message = "All cluster decisions scheduled"
	}
	return condition
}
