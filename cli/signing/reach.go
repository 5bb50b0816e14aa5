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

// reach tracks the clusters that one command waits for.
type reach struct {
	// enabled have the addon, and it is not being deleted.
	enabled sets.Set[string]
	// reachable are those of them that are available and have the agent.
	reachable sets.Set[string]
}

// newReach must be called before the keys change.
func newReach(ctx context.Context, hubClient client.Reader) (*reach, error) {
	clusters := &reach{}
	return clusters, clusters.update(ctx, hubClient)
}

// update reads the clusters again. New keys rewrite the agent's work, during which the addon can report that it is not installed. A
// cluster stays reachable through that, or the command would go on without it.
func (r *reach) update(ctx context.Context, hubClient client.Reader) error {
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
	next := reach{enabled: sets.New[string](), reachable: sets.New[string]()}
	for i := range addons.Items {
		addon := &addons.Items[i]
		if addon.Name != dispatch.AddonName || !addon.DeletionTimestamp.IsZero() {
			continue
		}
		cluster := addon.Namespace
		next.enabled.Insert(cluster)
		if available[cluster] && (r.reachable.Has(cluster) || dispatch.CheckOpen(cluster, addon) == nil) {
			next.reachable.Insert(cluster)
		}
	}
	*r = next
	return nil
}

// awaits reports whether a work must be re-signed before the command goes on. That holds for a Secret on an unreachable cluster too: if
// its source is deleted, only the old signature vouches for the ciphertext, so it cannot be re-signed after that key is retired.
func (r *reach) awaits(work metav1.Object) bool {
	if owner, _ := dispatch.ParseOwner(work); owner.Kind == dispatch.SecretOwner {
		return r.enabled.Has(work.GetNamespace())
	}
	return r.reachable.Has(work.GetNamespace())
}
