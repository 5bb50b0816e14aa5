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

// A cluster loses its way to the hub for longer than OCM believes in it. Meanwhile Applications are made, changed and deleted: the other
// cluster gets all that, this one keeps what it has, and the hub calls nothing healthy that it cannot know of. Then it catches up.
func TestAClusterThatIsCutOffCatchesUp(t *testing.T) {
	const lost, reached = "dev-eu", "prod-eu"
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	changed := newApplication(t, namespace, "changed", component("a", typ, web("n", "1")))
	deleted := newApplication(t, namespace, "deleted", component("a", typ, web("n", "1")))
	awaitReady(t, changed)
	awaitReady(t, deleted)

	// 1. The way is cut, and OCM gives the cluster up.
	believeFor(t, lost, 1)
	if err := shared.fleet.CutOff(t.Context(), lost); err != nil {
		t.Fatal(err)
	}
	reconnect := sync.OnceFunc(func() {
		if err := shared.fleet.Reconnect(context.WithoutCancel(t.Context()), lost); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(reconnect)
	awaitAvailability(t, lost, metav1.ConditionUnknown)

	// 2. Life goes on where the hub reaches.
	edit(t, changed, setProperties("a", web("n", "2")))
	if err := shared.hubClient.Delete(t.Context(), deleted); err != nil {
		t.Fatal(err)
	}
	created := newApplication(t, namespace, "created", component("a", typ, web("n", "1")))
	awaitValues(t, reached, namespace, map[string]string{"changed-a": "2", "deleted-a": "", "created-a": "1"})
	for _, app := range []*corev1alpha1.Application{changed, created} {
		found := awaitCondition(t, app, condition.Ready, metav1.ConditionUnknown, dispatch.ReasonClusterUnavailable)
		t.Logf("%s: %s", app.Name, found.Message)
		if app.Status.Counts.Healthy > 1 {
			t.Errorf("the hub counts as healthy what it cannot know of: %s", dump(app))
		}
	}

	// 3. The lost cluster goes on alone with what it has, even where its agent dies.
	if err := shared.fleet.KillPods(t.Context(), lost); err != nil {
		t.Fatal(err)
	}
	if err := shared.fleet.AwaitPods(t.Context(), lost); err != nil {
		t.Fatal(err)
	}
	awaitValues(t, lost, namespace, map[string]string{"changed-a": "1", "deleted-a": "1", "created-a": ""})
	if err := shared.hubClient.Get(t.Context(), client.ObjectKeyFromObject(deleted), deleted); err != nil {
		t.Errorf("an Application is forgotten that still runs on a cluster: %v", err)
	}

	// 4. It returns.
	reconnect()
	awaitValues(t, lost, namespace, map[string]string{"changed-a": "2", "deleted-a": "", "created-a": "1"})
	awaitReady(t, changed)
	awaitReady(t, created)
}

// believeFor sets how many seconds a cluster's lease lasts. OCM takes a cluster for lost after five of them.
func believeFor(t *testing.T, cluster string, seconds int32) {
	t.Helper()
	found := &clusterv1.ManagedCluster{}
	if err := shared.hubClient.Get(t.Context(), types.NamespacedName{Name: cluster}, found); err != nil {
		t.Fatal(err)
	}
	before := found.Spec.LeaseDurationSeconds
	set := func(ctx context.Context, seconds int32) error {
		patch := fmt.Sprintf(`{"spec":{"leaseDurationSeconds":%d}}`, seconds)
		return shared.hubClient.Patch(ctx, found.DeepCopy(), client.RawPatch(types.MergePatchType, []byte(patch)))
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
	testkit.Retry(t, patience, func(ctx context.Context) error {
		found := &clusterv1.ManagedCluster{}
		if err := shared.hubClient.Get(ctx, types.NamespacedName{Name: cluster}, found); err != nil {
			return err
		}
		if !meta.IsStatusConditionPresentAndEqual(found.Status.Conditions, clusterv1.ManagedClusterConditionAvailable, status) {
			return fmt.Errorf("cluster %s is not yet %s: %+v", cluster, status, found.Status.Conditions)
		}
		return nil
	})
}

// awaitValues waits until a cluster has these values of n, by Component; "" is none.
func awaitValues(t *testing.T, cluster, namespace string, want map[string]string) {
	t.Helper()
	testkit.Retry(t, patience, func(ctx context.Context) error {
		for component, value := range want {
			if got, err := spokeConfig(ctx, cluster, namespace, component, "n"); err != nil || got != value {
				return fmt.Errorf("%s has n=%q of %s, want %q (%v)", cluster, got, component, value, err)
			}
		}
		return nil
	})
}
