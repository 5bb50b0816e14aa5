package placement

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"

	"wheelwright.dev/wheelwright/fleet/ocm/registration"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

const member = "member"

// TestRegistration covers a cluster's lifecycle in package registration. It lives here to share the control plane.
func TestRegistration(t *testing.T) {
	clusters, err := registration.NewHub(hubConfig)
	testkit.Must(t, err)
	run(t, clusters.Run)

	cluster := registration.Cluster{Name: member, Labels: map[string]string{"region": "eu"}, LeaseDuration: time.Second}
	testkit.Must(t, registration.Join(t.Context(), hubConfig, cluster))
	awaitCluster(t, func(c *clusterv1.ManagedCluster) error { // accepted before its agent runs
		return errors.Join(
			hasCondition(c, clusterv1.ManagedClusterConditionHubAccepted, metav1.ConditionTrue),
			equal("clusterset", c.Labels["cluster.open-cluster-management.io/clusterset"], "default"),
			equal("region", c.Labels["region"], "eu"),
			equal("taints", fmt.Sprint(len(c.Spec.Taints)), "1"))
	})
	for _, name := range []string{"default", "global"} {
		awaitSet(t, name)
		testkit.Must(t, hubClient.ClusterV1beta2().ManagedClusterSets().Delete(t.Context(), name, metav1.DeleteOptions{}))
		awaitSet(t, name)
	}

	stop := runAgent(t)
	testkit.Must(t, registration.AwaitAvailable(t.Context(), hubConfig, member))
	claim := &clusterv1alpha1.ClusterClaim{ObjectMeta: metav1.ObjectMeta{Name: "pools"}, Spec: clusterv1alpha1.ClusterClaimSpec{Value: "a,b"}}
	_, err = hubClient.ClusterV1alpha1().ClusterClaims().Create(t.Context(), claim, metav1.CreateOptions{})
	testkit.Must(t, err)
	awaitCluster(t, func(c *clusterv1.ManagedCluster) error {
		return errors.Join(
			hasCondition(c, clusterv1.ManagedClusterConditionJoined, metav1.ConditionTrue),
			hasCondition(c, clusterv1.ManagedClusterConditionAvailable, metav1.ConditionTrue),
			equal("version", c.Status.Version.Kubernetes[:3], "v1."),
			equal("claims", fmt.Sprint(c.Status.ClusterClaims), "[{pools a,b}]"),
			equal("taints", fmt.Sprint(c.Spec.Taints), "[]"))
	})

	stop()
	awaitCluster(t, func(c *clusterv1.ManagedCluster) error { // unknown without renewals
		return errors.Join(
			hasCondition(c, clusterv1.ManagedClusterConditionAvailable, metav1.ConditionUnknown),
			equal("taints", fmt.Sprint(len(c.Spec.Taints)), "1"))
	})
	runAgent(t)
	testkit.Must(t, registration.AwaitAvailable(t.Context(), hubConfig, member))
	testkit.Must(t, hubClient.ClusterV1().ManagedClusters().Delete(t.Context(), member, metav1.DeleteOptions{}))
}

func runAgent(t *testing.T) (stop func()) {
	t.Helper()
	agent, err := registration.NewAgent(registration.AgentOptions{
		HubConfig: hubConfig, SpokeConfig: hubConfig, ClusterName: member, CheckInterval: time.Second,
	})
	testkit.Must(t, err)
	return run(t, agent.Run)
}

func awaitCluster(t *testing.T, check func(*clusterv1.ManagedCluster) error) {
	t.Helper()
	testkit.Retry(t, time.Minute, func(ctx context.Context) error {
		cluster, err := hubClient.ClusterV1().ManagedClusters().Get(ctx, member, metav1.GetOptions{})
		if err != nil {
			return err
		}
		return check(cluster)
	})
}

func awaitSet(t *testing.T, name string) {
	t.Helper()
	testkit.Retry(t, time.Minute, func(ctx context.Context) error {
		_, err := hubClient.ClusterV1beta2().ManagedClusterSets().Get(ctx, name, metav1.GetOptions{})
		return err
	})
}

func hasCondition(cluster *clusterv1.ManagedCluster, kind string, want metav1.ConditionStatus) error {
	if !meta.IsStatusConditionPresentAndEqual(cluster.Status.Conditions, kind, want) {
		return fmt.Errorf("condition %s is not %s: %+v", kind, want, cluster.Status.Conditions)
	}
	return nil
}

func equal(what, got, want string) error {
	if got != want {
		return fmt.Errorf("%s %q, want %q", what, got, want)
	}
	return nil
}
