package hub

import (
	"fmt"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/test/simulated"
)

// applications go to all clusters at once.
const applications = 20

// One cluster in twenty never answers, and of half of these the hub knows. All others get everything, the steps of an order among it.
func TestSilentClustersDelayNobody(t *testing.T) {
	startManager(t, "only").awaitLog(t, "successfully acquired lease")
	everywhere := simulated.Names(clusters)
	for _, name := range everywhere[clusters-silent/2:] {
		loseSightOf(t, name)
	}
	began := time.Now()
	apps := []*corev1alpha1.Application{create(t, "ordered", everywhere, "first", "second")}
	for n := range applications - 1 {
		apps = append(apps, create(t, fmt.Sprintf("app-%02d", n), everywhere, "web"))
	}
	for _, app := range apps {
		want := int32(len(app.Spec.Components) * len(answering()))
		testkit.Until(t, patience, app.Name+" is healthy where somebody answers", func() string {
			testkit.Must(t, shared.client.Get(t.Context(), client.ObjectKeyFromObject(app), app))
			if app.Status.Counts.Healthy != want {
				return pretty(app.Status.Counts)
			}
			return ""
		})
	}
	t.Logf("%d Applications are healthy on %d clusters after %s", applications, len(answering()), time.Since(began).Round(time.Second))
}

// loseSightOf tells the hub that nobody hears of a cluster.
func loseSightOf(t *testing.T, name string) {
	t.Helper()
	cluster := &clusterv1.ManagedCluster{}
	testkit.Must(t, shared.client.Get(t.Context(), client.ObjectKey{Name: name}, cluster))
	before := cluster.DeepCopy()
	meta.SetStatusCondition(&cluster.Status.Conditions, metav1.Condition{
		Type: clusterv1.ManagedClusterConditionAvailable, Status: metav1.ConditionUnknown, Reason: "ManagedClusterLeaseUpdateStopped",
	})
	testkit.Must(t, shared.client.Status().Patch(t.Context(), cluster, client.MergeFrom(before)))
}
