package e2e

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/rollouts"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// oneAtATime rolls out to a Placement of all clusters, one cluster at a time.
func oneAtATime(t *testing.T, namespace string) change {
	t.Helper()
	create(t, &clusterv1beta1.Placement{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "all"}, Spec: clusterv1beta1.PlacementSpec{ClusterSets: []string{"default"}},
	})
	return func(app *corev1alpha1.Application) {
		app.Spec.Placement = corev1alpha1.ApplicationPlacement{
			PlacementRef: &corev1alpha1.PlacementReference{Name: "all"},
			RolloutStrategy: &clusterv1alpha1.RolloutStrategy{
				Type: clusterv1alpha1.Progressive, Progressive: &clusterv1alpha1.RolloutProgressive{MaxConcurrency: intstr.FromInt32(1)},
			},
		}
	}
}

// A change that fails on the first cluster reaches no other, and the rollback touches only that cluster.
func TestChangeBreaksOneClusterOnly(t *testing.T) {
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	app := newApplication(t, namespace, "shop", component("back", typ, replicated("back:1")), oneAtATime(t, namespace))
	awaitReady(t, app)
	before := generations(worksOf(t, app))

	cordon(t, "dev-eu", true)
	t.Cleanup(func() { cordon(t, "dev-eu", false) })
	edit(t, app, setProperties("back", replicated("back:2")))
	awaitUnhealthy(t, app)
	rolledOut := awaitCondition(t, app, condition.RolledOut, metav1.ConditionFalse, condition.ReasonProgressing)
	wantMessage(t, rolledOut.Message, "revision 2 is healthy on 0 of 2 clusters", "dev-eu")
	if got := *app.Status.Rollout; got.Updated != 1 || got.Waiting != 1 || got.StableRevision != 1 {
		t.Errorf("the rollout is at %+v", got)
	}

	number, err := rollouts.Undo(t.Context(), shared.hubClient, client.ObjectKeyFromObject(app), 0)
	if err != nil || number != 1 {
		t.Fatalf("rolled back to revision %d: %v", number, err)
	}
	cordon(t, "dev-eu", false)
	result, err := rollouts.Await(t.Context(), shared.hubClient, client.ObjectKeyFromObject(app), func(message string) { t.Log(message) })
	if err != nil || result != rollouts.Healthy {
		t.Errorf("the rollout ended as %s: %v", result, err)
	}
	awaitReady(t, app)
	for name, generation := range generations(worksOf(t, app)) {
		if changed := generation != before[name]; changed != (name[:len("dev-eu")] == "dev-eu") {
			t.Errorf("the work %s went from generation %d to %d", name, before[name], generation)
		}
	}
}

func TestPausedRolloutDeliversNothing(t *testing.T) {
	t.Parallel()
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	app := newApplication(t, namespace, "shop", component("a", typ, web("k", "1")))
	awaitReady(t, app)
	key := client.ObjectKeyFromObject(app)
	if err := rollouts.Pause(t.Context(), shared.hubClient, key, true); err != nil {
		t.Fatal(err)
	}
	edit(t, app, setProperties("a", web("k", "2")))
	awaitCondition(t, app, condition.RolledOut, metav1.ConditionFalse, condition.ReasonPaused)
	for _, cluster := range []string{"dev-eu", "prod-eu"} {
		if got, err := spokeConfig(t.Context(), cluster, namespace, "shop-a", "k"); err != nil || got != "1" {
			t.Error(fmt.Errorf("%s has %q: %w", cluster, got, err))
		}
	}
	if err := rollouts.Pause(t.Context(), shared.hubClient, key, false); err != nil {
		t.Fatal(err)
	}
	awaitReady(t, app)
}
