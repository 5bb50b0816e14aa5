package e2e

import (
	"context"
	"fmt"
	"sync"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// versions returns the versions of all objects that Wheelwright writes for an Application, on the hub and the spokes.
func versions(t *testing.T, app *corev1alpha1.Application) map[string]string {
	t.Helper()
	byObject := map[string]string{"Application": app.ResourceVersion}
	for _, work := range worksOf(t, app) {
		byObject["work "+work.Namespace+"/"+work.Name] = fmt.Sprint(work.Generation)
	}
	for name, spokeClient := range shared.spokeClients {
		components := &corev1alpha1.ComponentList{}
		if err := spokeClient.List(t.Context(), components); err != nil {
			t.Fatal(err)
		}
		for i := range components.Items {
			byObject["component "+name+"/"+components.Items[i].Name] = components.Items[i].ResourceVersion
		}
		trackers := &corev1alpha1.ResourceTrackerList{}
		if err := spokeClient.List(t.Context(), trackers); err != nil {
			t.Fatal(err)
		}
		for i := range trackers.Items {
			byObject["tracker "+name+"/"+trackers.Items[i].Name] = trackers.Items[i].ResourceVersion
		}
	}
	return byObject
}

func TestRestartWritesNothing(t *testing.T) {
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	app := newApplication(t, namespace, "shop", component("a", typ, web("k", "v")), component("b", typ, web(), "a"))
	awaitReady(t, app)
	before := versions(t, app)
	for _, cluster := range []string{"hub", "dev-eu", "prod-eu"} {
		if err := shared.fleet.KillPods(t.Context(), cluster); err != nil {
			t.Fatal(err)
		}
		if err := shared.fleet.AwaitPods(t.Context(), cluster); err != nil {
			t.Fatal(err)
		}
	}
	checkVersions(t, app, typ, before)
}

// checkVersions fails if an object in before has changed after all controllers have reconciled it again.
func checkVersions(t *testing.T, app *corev1alpha1.Application, typ string, before map[string]string) {
	t.Helper()
	// Once a second Application is ready, the first has been reconciled too.
	fence := newApplication(t, app.Namespace, "fence", component("a", typ, web("k", "v")))
	awaitReady(t, fence)
	after := versions(t, app)
	for object, version := range before {
		if after[object] != version {
			t.Errorf("%s went from %s to %s", object, version, after[object])
		}
	}
}

// The hub and the agents finish a delivery after being killed during it.
func TestDeliverySurvivesKills(t *testing.T) {
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	app := newApplication(t, namespace, "shop", component("a", typ, web("n", "0")), component("b", typ, web("n", "0"), "a"))
	for n, cluster := range []string{"hub", "dev-eu", "hub", "prod-eu"} {
		edit(t, app, setProperties("b", web("n", fmt.Sprint(n+1))))
		if err := shared.fleet.KillPods(t.Context(), cluster); err != nil {
			t.Fatal(err)
		}
	}
	awaitReady(t, app)
	for _, spoke := range shared.fleet.Spokes() {
		if got, err := spokeConfig(t.Context(), spoke.Name, namespace, "shop-b", "n"); err != nil || got != "4" {
			t.Errorf("%s ends at %q (%v)", spoke.Name, got, err)
		}
	}
}

// stopWorkAgent stops the work agent of a cluster until start is called or the test ends.
func stopWorkAgent(t *testing.T, cluster string) (start func()) {
	t.Helper()
	if err := shared.fleet.StopWorkAgent(t.Context(), cluster); err != nil {
		t.Fatal(err)
	}
	start = sync.OnceFunc(func() {
		if err := shared.fleet.StartWorkAgent(context.WithoutCancel(t.Context()), cluster); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(start)
	return start
}

// The hub must not report a change healthy while the work agent is down.
func TestNotHealthyWhileWorkAgentIsDown(t *testing.T) {
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	app := newApplication(t, namespace, "shop", component("a", typ, web("n", "1")), onClusters("dev-eu"))
	awaitReady(t, app)
	startWorkAgent := stopWorkAgent(t, "dev-eu")
	edit(t, app, setProperties("a", web("n", "2")))
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		if err := shared.hubClient.Get(ctx, types.NamespacedName{Namespace: namespace, Name: "shop"}, app); err != nil {
			return err
		}
		if app.Status.ObservedGeneration != app.Generation || app.Status.Counts.Dispatched != 1 {
			return fmt.Errorf("not dispatched: %s", dump(app))
		}
		return nil
	})
	if app.Status.Counts.Healthy != 0 {
		t.Errorf("the hub reports an unapplied revision as healthy: %s", dump(app))
	}
	startWorkAgent()
	awaitReady(t, app)
}

func TestDeletedWorkIsRecreated(t *testing.T) {
	t.Parallel()
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	app := newApplication(t, namespace, "shop", component("a", typ, web("k", "v")), onClusters("dev-eu"))
	awaitReady(t, app)
	work, err := getWork(t, "dev-eu", namespace, "shop-a")
	if err != nil {
		t.Fatal(err)
	}
	if err := shared.hubClient.Delete(t.Context(), &workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{Namespace: work.Namespace, Name: work.Name}}); err != nil {
		t.Fatal(err)
	}
	testkit.Retry(t, waitTimeout, func(context.Context) error {
		recreated, err := getWork(t, "dev-eu", namespace, "shop-a")
		if err != nil {
			return err
		}
		if recreated.UID == work.UID {
			return fmt.Errorf("the work was not recreated")
		}
		return nil
	})
	awaitReady(t, app)
}

// If a work is deleted and its finalizer removed, the spoke never sees the deletion. The hub recreates the work, and
// the Component must survive.
func TestForceDeletedWorkKeepsComponent(t *testing.T) {
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	app := newApplication(t, namespace, "shop", component("a", typ, web("k", "v")), onClusters("dev-eu"))
	awaitReady(t, app)
	work, err := getWork(t, "dev-eu", namespace, "shop-a")
	if err != nil {
		t.Fatal(err)
	}
	running := uidOnSpoke(t, "dev-eu", namespace, "shop-a")
	startWorkAgent := stopWorkAgent(t, "dev-eu")
	stripped := &workv1.ManifestWork{ObjectMeta: metav1.ObjectMeta{Namespace: work.Namespace, Name: work.Name}}
	if err := shared.hubClient.Delete(t.Context(), stripped); err != nil {
		t.Fatal(err)
	}
	if err := shared.hubClient.Patch(t.Context(), stripped, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))); err != nil {
		t.Fatal(err)
	}
	testkit.Retry(t, waitTimeout, func(context.Context) error {
		if recreated, err := getWork(t, "dev-eu", namespace, "shop-a"); err != nil || recreated.UID == work.UID {
			return fmt.Errorf("the work was not recreated (%v)", err)
		}
		return nil
	})
	startWorkAgent()
	awaitReady(t, app)
	if current := uidOnSpoke(t, "dev-eu", namespace, "shop-a"); current != running {
		t.Errorf("the Component was recreated: it was %s and is %s", running, current)
	}
}

func uidOnSpoke(t *testing.T, cluster, namespace, component string) types.UID {
	t.Helper()
	delivered := &corev1alpha1.Component{}
	if err := shared.spokeClients[cluster].Get(t.Context(), types.NamespacedName{Namespace: namespace, Name: component}, delivered); err != nil {
		t.Fatal(err)
	}
	return delivered.UID
}
