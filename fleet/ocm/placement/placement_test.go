package placement

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	clusterclient "open-cluster-management.io/api/client/cluster/clientset/versioned"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"

	"wheelwright.dev/wheelwright/fleet/embedded"
	"wheelwright.dev/wheelwright/fleet/ocm/registration"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// One control plane serves as both the hub and all of its clusters.
var (
	hubConfig *rest.Config
	hubClient clusterclient.Interface
)

func TestMain(m *testing.M) {
	os.Exit(testplane.Run(m, embedded.Options{Name: "placements", APIServerOnly: true}, func(plane *embedded.ControlPlane) (err error) {
		hubConfig = plane.RESTConfig()
		hubConfig.QPS = -1
		hubClient, err = clusterclient.NewForConfig(hubConfig)
		return err
	}, testplane.HubCRDs, testplane.SpokeCRDs))
}

// TestPlacement follows the lifecycle of a Placement, with the registration controllers running.
func TestPlacement(t *testing.T) {
	clusters, err := registration.NewHub(hubConfig)
	testkit.Must(t, err)
	run(t, clusters.Run)
	testkit.Must(t, registration.Join(t.Context(), hubConfig, registration.Cluster{Name: "spoke", LeaseDuration: time.Second}))
	agent, err := registration.NewAgent(registration.AgentOptions{HubConfig: hubConfig, SpokeConfig: hubConfig, ClusterName: "spoke"})
	testkit.Must(t, err)
	stopAgent := run(t, agent.Run)
	startPlacements(t)
	testkit.Must(t, registration.AwaitAvailable(t.Context(), hubConfig, "spoke"))

	place(t, "all", registration.DefaultSet)
	await(t, "all", "NoManagedClusterSetBindings")
	bind(t, registration.GlobalSet)
	await(t, "all", "NoIntersection")
	bind(t, registration.DefaultSet)
	await(t, "all", "AllDecisionsScheduled", []string{"spoke"})

	stopAgent()
	await(t, "all", "NoManagedClusterMatched")
	returned, err := registration.NewAgent(registration.AgentOptions{HubConfig: hubConfig, SpokeConfig: hubConfig, ClusterName: "spoke"})
	testkit.Must(t, err)
	run(t, returned.Run)
	await(t, "all", "AllDecisionsScheduled", []string{"spoke"})

	testkit.Must(t, hubClient.ClusterV1().ManagedClusters().Delete(t.Context(), "spoke", metav1.DeleteOptions{}))
	await(t, "all", "AllManagedClusterSetsEmpty")
}

// A PlacementDecision lists at most 100 clusters, and surplus decisions are deleted.
func TestDecisionsAreSplit(t *testing.T) {
	startPlacements(t)
	var want []string
	for i := range maxDecisions + 1 {
		name := fmt.Sprintf("many-%03d", i)
		want = append(want, name)
		_, err := hubClient.ClusterV1().ManagedClusters().Create(t.Context(), &clusterv1.ManagedCluster{
			ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{clusterv1beta2.ClusterSetLabel: "many"}},
		}, metav1.CreateOptions{})
		testkit.Must(t, err)
	}
	set := &clusterv1beta2.ManagedClusterSet{ObjectMeta: metav1.ObjectMeta{Name: "many"}}
	set.Spec.ClusterSelector.SelectorType = clusterv1beta2.ExclusiveClusterSetLabel
	_, err := hubClient.ClusterV1beta2().ManagedClusterSets().Create(t.Context(), set, metav1.CreateOptions{})
	testkit.Must(t, err)
	bind(t, "many")
	place(t, "many", "many")
	await(t, "many", "AllDecisionsScheduled", want[:maxDecisions], want[maxDecisions:])
	testkit.Must(t, hubClient.ClusterV1().ManagedClusters().Delete(t.Context(), want[0], metav1.DeleteOptions{}))
	await(t, "many", "AllDecisionsScheduled", want[1:])
}

func startPlacements(t *testing.T) {
	t.Helper()
	placements, err := New(hubConfig)
	testkit.Must(t, err)
	run(t, placements.Run)
}

func bind(t *testing.T, set string) {
	t.Helper()
	_, err := hubClient.ClusterV1beta2().ManagedClusterSetBindings("default").Create(t.Context(), &clusterv1beta2.ManagedClusterSetBinding{
		ObjectMeta: metav1.ObjectMeta{Name: set}, Spec: clusterv1beta2.ManagedClusterSetBindingSpec{ClusterSet: set},
	}, metav1.CreateOptions{})
	testkit.Must(t, err)
}

// place creates a Placement for all clusters of a set.
func place(t *testing.T, name, set string) {
	t.Helper()
	_, err := hubClient.ClusterV1beta1().Placements("default").Create(t.Context(), &clusterv1beta1.Placement{
		ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: clusterv1beta1.PlacementSpec{ClusterSets: []string{set}},
	}, metav1.CreateOptions{})
	testkit.Must(t, err)
}

// await waits until the Placement's Satisfied condition has this reason, and its decisions list these clusters.
func await(t *testing.T, name, reason string, want ...[]string) {
	t.Helper()
	testkit.Retry(t, time.Minute, func(ctx context.Context) error { return check(ctx, name, reason, want) })
}

func check(ctx context.Context, name, reason string, want [][]string) error {
	placement, err := hubClient.ClusterV1beta1().Placements("default").Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	condition := meta.FindStatusCondition(placement.Status.Conditions, clusterv1beta1.PlacementConditionSatisfied)
	if condition == nil || condition.Reason != reason || (condition.Status == metav1.ConditionTrue) != (len(want) > 0) {
		return fmt.Errorf("want %s, have %+v", reason, condition)
	}
	decisions, err := hubClient.ClusterV1beta1().PlacementDecisions("default").
		List(ctx, metav1.ListOptions{LabelSelector: clusterv1beta1.PlacementLabel + "=" + name})
	if err != nil {
		return err
	}
	var got [][]string
	for _, decision := range decisions.Items {
		var clusters []string
		for _, cluster := range decision.Status.Decisions {
			clusters = append(clusters, cluster.ClusterName)
		}
		got = append(got, clusters)
	}
	if len(want) == 0 {
		want = [][]string{nil} // there is always a decision
	}
	if diff := cmp.Diff(want, got); diff != "" {
		return fmt.Errorf("decisions (-want +got):\n%s", diff)
	}
	return nil
}

// run runs until the test ends, or until the returned function is called.
func run(t *testing.T, run func(context.Context) error) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
	var group errgroup.Group
	group.Go(func() error { return run(ctx) })
	stop = func() {
		cancel()
		testkit.Must(t, group.Wait())
	}
	t.Cleanup(stop)
	return stop
}
