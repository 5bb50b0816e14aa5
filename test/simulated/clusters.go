package simulated

import (
	"context"
	"fmt"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
)

const (
	// joinConcurrency is the number of clusters that are created concurrently.
	joinConcurrency = 16
	// leaseSeconds is long because simulated clusters never renew their leases.
	leaseSeconds = 24 * 60 * 60
)

// Names returns the names of n clusters.
func Names(n int) []string {
	names := make([]string, 0, n)
	for i := range n {
		names = append(names, fmt.Sprintf("cluster-%04d", i))
	}
	return names
}

// Join creates available clusters in the default ManagedClusterSet, and their namespaces.
func Join(ctx context.Context, hubClient client.Client, names []string) error {
	return JoinWithClaims(ctx, hubClient, names)
}

// JoinWithClaims is Join for clusters that report ClusterClaims, such as the capabilities of their agents.
func JoinWithClaims(ctx context.Context, hubClient client.Client, names []string, claims ...clusterv1.ManagedClusterClaim) error {
	return forEach(ctx, names, func(ctx context.Context, name string) error {
		namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{clusterv1.ClusterNameLabelKey: name}}}
		if err := hubClient.Create(ctx, namespace); err != nil {
			return fmt.Errorf("creating the namespace of cluster %s: %w", name, err)
		}
		cluster := &clusterv1.ManagedCluster{
			ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{clusterv1beta2.ClusterSetLabel: "default"}},
			Spec:       clusterv1.ManagedClusterSpec{HubAcceptsClient: true, LeaseDurationSeconds: leaseSeconds},
		}
		if err := hubClient.Create(ctx, cluster); err != nil {
			return fmt.Errorf("joining cluster %s: %w", name, err)
		}
		before := cluster.DeepCopy()
		cluster.Status.Version.Kubernetes, cluster.Status.ClusterClaims = "v1.34.0", claims
		cluster.Status.Conditions = []metav1.Condition{
			condition(clusterv1.ManagedClusterConditionHubAccepted, 0), condition(clusterv1.ManagedClusterConditionJoined, 0),
			condition(clusterv1.ManagedClusterConditionAvailable, 0),
		}
		if err := hubClient.Status().Patch(ctx, cluster, client.MergeFrom(before)); err != nil {
			return fmt.Errorf("reporting cluster %s: %w", name, err)
		}
		return nil
	})
}

// EnableAddon enables Wheelwright's addon on clusters.
func EnableAddon(ctx context.Context, hubClient client.Client, names []string) error {
	return forEach(ctx, names, func(ctx context.Context, name string) error {
		addon := &addonv1alpha1.ManagedClusterAddOn{ObjectMeta: metav1.ObjectMeta{Namespace: name, Name: dispatch.AddonName}}
		if err := hubClient.Create(ctx, addon); err != nil {
			return fmt.Errorf("enabling the addon on cluster %s: %w", name, err)
		}
		return nil
	})
}

func forEach(ctx context.Context, names []string, do func(context.Context, string) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(joinConcurrency)
	for _, name := range names {
		group.Go(func() error { return do(ctx, name) })
	}
	return group.Wait()
}

func condition(typ string, generation int64) metav1.Condition {
	return metav1.Condition{
		Type: typ, Status: metav1.ConditionTrue, Reason: "Simulated", ObservedGeneration: generation, LastTransitionTime: metav1.Now(),
	}
}
