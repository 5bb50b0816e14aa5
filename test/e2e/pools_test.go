package e2e

import (
	"context"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/rand"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/nodepool"
)

// The node pool claim on the hub follows added and removed nodes.
func TestNodePoolClaim(t *testing.T) {
	const cluster, prefix, namespace = "dev-eu", "e2e.example", "search"
	spokeClient := shared.spokeClients[cluster]
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "e2e-" + rand.String(6), Labels: map[string]string{
		nodepool.Label(prefix, nodepool.Namespace): namespace, nodepool.Label(prefix, nodepool.Type): nodepool.Agent,
	}}}
	node.Spec.Unschedulable = true
	if err := spokeClient.Create(t.Context(), node); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := spokeClient.Delete(context.WithoutCancel(t.Context()), node); client.IgnoreNotFound(err) != nil {
			t.Error(err)
		}
	})
	awaitPools(t, cluster, prefix, namespace, nodepool.Pools{Agent: true})

	// The agent recreates a deleted claim.
	claim := &clusterv1alpha1.ClusterClaim{ObjectMeta: metav1.ObjectMeta{Name: nodepool.ClaimName}}
	if err := spokeClient.Delete(t.Context(), claim); err != nil {
		t.Fatal(err)
	}
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		return spokeClient.Get(ctx, types.NamespacedName{Name: nodepool.ClaimName}, &clusterv1alpha1.ClusterClaim{})
	})
	awaitPools(t, cluster, prefix, namespace, nodepool.Pools{Agent: true})

	if err := spokeClient.Delete(t.Context(), node); err != nil {
		t.Fatal(err)
	}
	awaitPools(t, cluster, prefix, namespace, nodepool.Pools{})
}

func awaitPools(t *testing.T, cluster, prefix, namespace string, want nodepool.Pools) {
	t.Helper()
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		managed := &clusterv1.ManagedCluster{}
		if err := shared.hubClient.Get(ctx, types.NamespacedName{Name: cluster}, managed); err != nil {
			return err
		}
		for _, claim := range managed.Status.ClusterClaims {
			if claim.Name == nodepool.ClaimName && nodepool.InClaim(claim.Value, prefix, namespace) == want {
				return nil
			}
		}
		return fmt.Errorf("want %+v, and the cluster claims %+v", want, managed.Status.ClusterClaims)
	})
}
