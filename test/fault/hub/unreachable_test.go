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

// applications is the number of Applications that are delivered concurrently to all clusters.
const applications = 20

// One cluster in twenty never reports, and half of those are marked unavailable. The others must receive everything,
// including dependent components.
func TestUnreachableClustersDoNotDelayOthers(t *testing.T) {
	startManager(t, "only").awaitLog(t, "successfully acquired lease")
	all := simulated.Names(clusters)
	for _, name := range all[clusters-unreachable/2:] {
		markUnreachable(t, name)
	}
	start := time.Now()
	apps := []*corev1alpha1.Application{create(t, "ordered", all, "first", "second")}
	for n := range applications - 1 {
		apps = append(apps, create(t, fmt.Sprintf("app-%02d", n), all, "web"))
	}
	for _, app := range apps {
		want := int32(len(app.Spec.Components) * len(reachableClusters()))
		testkit.Until(t, waitTimeout, app.Name+" is healthy on all reachable clusters", func() string {
			testkit.Must(t, shared.client.Get(t.Context(), client.ObjectKeyFromObject(app), app))
			if app.Status.Counts.Healthy != want {
				return pretty(app.Status.Counts)
			}
			return ""
		})
	}
	t.Logf("%d Applications are healthy on %d clusters after %s", applications, len(reachableClusters()), time.Since(start).Round(time.Second))
}

// markUnreachable sets a cluster's Available condition to Unknown.
func markUnreachable(t *testing.T, name string) {
	t.Helper()
	cluster := &clusterv1.ManagedCluster{}
	testkit.Must(t, shared.client.Get(t.Context(), client.ObjectKey{Name: name}, cluster))
	before := cluster.DeepCopy()
	meta.SetStatusCondition(&cluster.Status.Conditions, metav1.Condition{
		Type: clusterv1.ManagedClusterConditionAvailable, Status: metav1.ConditionUnknown, Reason: "ManagedClusterLeaseUpdateStopped",
	})
	testkit.Must(t, shared.client.Status().Patch(t.Context(), cluster, client.MergeFrom(before)))
}
