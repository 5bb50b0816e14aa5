package e2e

import (
	"context"
	"fmt"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Applications are created, changed and deleted while a cluster is unreachable. The other cluster receives the changes;
// the unreachable one keeps its workloads, never counts as healthy, and catches up when it reconnects.
func TestCutOffClusterCatchesUp(t *testing.T) {
	const unreachable, reachable = "dev-eu", "prod-eu"
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	changed := newApplication(t, namespace, "changed", component("a", typ, web("n", "1")))
	deleted := newApplication(t, namespace, "deleted", component("a", typ, web("n", "1")))
	awaitReady(t, changed)
	awaitReady(t, deleted)

	// 1. Disconnect the cluster until its lease expires.
	setLeaseDuration(t, unreachable, 1)
	if err := shared.fleet.CutOff(t.Context(), unreachable); err != nil {
		t.Fatal(err)
	}
	reconnect := sync.OnceFunc(func() {
		if err := shared.fleet.Reconnect(context.WithoutCancel(t.Context()), unreachable); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(reconnect)
	awaitAvailability(t, unreachable, metav1.ConditionUnknown)

	// 2. Delivery to the other cluster continues.
	edit(t, changed, setProperties("a", web("n", "2")))
	if err := shared.hubClient.Delete(t.Context(), deleted); err != nil {
		t.Fatal(err)
	}
	created := newApplication(t, namespace, "created", component("a", typ, web("n", "1")))
	awaitValues(t, reachable, namespace, map[string]string{"changed-a": "2", "deleted-a": "", "created-a": "1"})
	for _, app := range []*corev1alpha1.Application{changed, created} {
		ready := awaitCondition(t, app, condition.Ready, metav1.ConditionUnknown, dispatch.ReasonClusterUnavailable)
		t.Logf("%s: %s", app.Name, ready.Message)
		if app.Status.Counts.Healthy > 1 {
			t.Errorf("the hub counts an unreachable cluster as healthy: %s", dump(app))
		}
	}

	// 3. The unreachable cluster keeps its workloads, even across an agent restart.
	if err := shared.fleet.KillPods(t.Context(), unreachable); err != nil {
		t.Fatal(err)
	}
	if err := shared.fleet.AwaitPods(t.Context(), unreachable); err != nil {
		t.Fatal(err)
	}
	awaitValues(t, unreachable, namespace, map[string]string{"changed-a": "1", "deleted-a": "1", "created-a": ""})
	if err := shared.hubClient.Get(t.Context(), client.ObjectKeyFromObject(deleted), deleted); err != nil {
		t.Errorf("an Application was removed while it still runs on a cluster: %v", err)
	}

	// 4. Reconnect.
	reconnect()
	awaitValues(t, unreachable, namespace, map[string]string{"changed-a": "2", "deleted-a": "", "created-a": "1"})
	awaitReady(t, changed)
	awaitReady(t, created)
}

// setLeaseDuration sets a cluster's lease duration. OCM marks the cluster unavailable after five durations.
func setLeaseDuration(t *testing.T, cluster string, seconds int32) {
	t.Helper()
	managed := &clusterv1.ManagedCluster{}
	if err := shared.hubClient.Get(t.Context(), types.NamespacedName{Name: cluster}, managed); err != nil {
		t.Fatal(err)
	}
	before := managed.Spec.LeaseDurationSeconds
	set := func(ctx context.Context, seconds int32) error {
		patch := fmt.Sprintf(`{"spec":{"leaseDurationSeconds":%d}}`, seconds)
		return shared.hubClient.Patch(ctx, managed.DeepCopy(), client.RawPatch(types.MergePatchType, []byte(patch)))
	}
	if err := set(t.Context(), seconds); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := set(context.WithoutCancel(t.Context()), before); err != nil {
			t.Error(err)
		}
	})
}

func awaitAvailability(t *testing.T, cluster string, status metav1.ConditionStatus) {
	t.Helper()
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		managed := &clusterv1.ManagedCluster{}
		if err := shared.hubClient.Get(ctx, types.NamespacedName{Name: cluster}, managed); err != nil {
			return err
		}
		if !meta.IsStatusConditionPresentAndEqual(managed.Status.Conditions, clusterv1.ManagedClusterConditionAvailable, status) {
			return fmt.Errorf("cluster %s is not yet %s: %+v", cluster, status, managed.Status.Conditions)
		}
		return nil
	})
}

// awaitValues waits until each Component on a cluster has the wanted value of n; "" means absent.
func awaitValues(t *testing.T, cluster, namespace string, want map[string]string) {
	t.Helper()
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		for component, value := range want {
			if got, err := spokeConfig(ctx, cluster, namespace, component, "n"); err != nil || got != value {
				return fmt.Errorf("%s has n=%q of %s, want %q (%v)", cluster, got, component, value, err)
			}
		}
		return nil
	})
}
