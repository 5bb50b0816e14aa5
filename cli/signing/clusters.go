package signing

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
)

// clusterSet tracks the clusters that one command waits for.
type clusterSet struct {
	// enabled holds the clusters whose addon exists and is not terminating.
	enabled sets.Set[string]
	// reachable is the subset that is available and has the agent.
	reachable sets.Set[string]
}

// newClusterSet must be called before the keys change.
func newClusterSet(ctx context.Context, hubClient client.Reader) (*clusterSet, error) {
	clusters := &clusterSet{}
	return clusters, clusters.update(ctx, hubClient)
}

// update reads the clusters again. New keys rewrite the agent's work, during which the addon can report that it is not installed. A
// cluster stays reachable through that, or the command would go on without it.
func (s *clusterSet) update(ctx context.Context, hubClient client.Reader) error {
	clusters, addons := &clusterv1.ManagedClusterList{}, &addonv1alpha1.ManagedClusterAddOnList{}
	if err := hubClient.List(ctx, clusters); err != nil {
		return fmt.Errorf("listing the clusters: %w", err)
	}
	if err := hubClient.List(ctx, addons); err != nil {
		return fmt.Errorf("listing the addons: %w", err)
	}
	available := map[string]bool{}
	for _, cluster := range clusters.Items {
		available[cluster.Name] = meta.IsStatusConditionTrue(cluster.Status.Conditions, clusterv1.ManagedClusterConditionAvailable)
	}
	next := clusterSet{enabled: sets.New[string](), reachable: sets.New[string]()}
	for i := range addons.Items {
		addon := &addons.Items[i]
		if addon.Name != dispatch.AddonName || !addon.DeletionTimestamp.IsZero() {
			continue
		}
		cluster := addon.Namespace
		next.enabled.Insert(cluster)
		if available[cluster] && (s.reachable.Has(cluster) || dispatch.CheckOpen(cluster, addon) == nil) {
			next.reachable.Insert(cluster)
		}
	}
	*s = next
	return nil
}

// awaits reports whether a work must be re-signed before the command continues. That holds for a Secret on an unreachable cluster too: if
// its source is deleted, only the old signature vouches for the ciphertext, so it cannot be re-signed after that key is retired.
func (s *clusterSet) awaits(work metav1.Object) bool {
	if owner, _ := dispatch.ParseOwner(work); owner.Kind == dispatch.SecretOwner {
		return s.enabled.Has(work.GetNamespace())
	}
	return s.reachable.Has(work.GetNamespace())
}
