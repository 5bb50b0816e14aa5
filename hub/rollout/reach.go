package rollout

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	clustersets "open-cluster-management.io/sdk-go/pkg/apis/cluster/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Reach selects the clusters that a namespace may deliver to. As with OCM placements, these are the members of its
// bound ManagedClusterSets. It has one selector per set.
type Reach []labels.Selector

// ReachOf returns the Reach of a namespace. Bindings to missing sets are ignored.
func ReachOf(ctx context.Context, hubClient client.Reader, namespace string) (Reach, error) {
	bindings := &clusterv1beta2.ManagedClusterSetBindingList{}
	if err := hubClient.List(ctx, bindings, client.InNamespace(namespace)); err != nil {
		return nil, fmt.Errorf("listing ManagedClusterSetBindings in %s: %w", namespace, err)
	}
	var reach Reach
	for i := range bindings.Items {
		set := &clusterv1beta2.ManagedClusterSet{}
		err := hubClient.Get(ctx, types.NamespacedName{Name: bindings.Items[i].Spec.ClusterSet}, set)
		if apierrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("reading ManagedClusterSet %s: %w", bindings.Items[i].Spec.ClusterSet, err)
		}
		selector, err := clustersets.BuildClusterSelector(set)
		if err != nil {
			return nil, fmt.Errorf("reading ManagedClusterSet %s: %w", set.Name, err)
		}
		reach = append(reach, selector)
	}
	return reach, nil
}

// Has reports whether a cluster is within reach.
func (r Reach) Has(cluster *clusterv1.ManagedCluster) bool {
	return slices.ContainsFunc(r, func(set labels.Selector) bool { return set.Matches(labels.Set(cluster.Labels)) })
}

// IsAvailable reports whether the cluster's Available condition is true.
func IsAvailable(cluster *clusterv1.ManagedCluster) bool {
	return meta.IsStatusConditionTrue(cluster.Status.Conditions, clusterv1.ManagedClusterConditionAvailable)
}
