package e2e

import (
	"context"
	"fmt"
	"maps"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// waitingClass makes claims healthy without a volume.
func waitingClass(name string) *storagev1.StorageClass {
	return &storagev1.StorageClass{
		ObjectMeta: metav1.ObjectMeta{Name: name}, Provisioner: "example.org/none", VolumeBindingMode: ptr.To(storagev1.VolumeBindingWaitForFirstConsumer),
	}
}

func namedConfig(name string) map[string]any {
	return map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": name}}
}

func uidsOnSpoke(t *testing.T, namespace string, names ...string) map[string]types.UID {
	t.Helper()
	uids := map[string]types.UID{}
	for _, name := range names {
		config := &corev1.ConfigMap{}
		if err := shared.spokeClients["dev-eu"].Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: name}, config); err != nil {
			t.Fatal(err)
		}
		uids[name] = config.UID
	}
	return uids
}

// The second component of the new Application is not even written before the old one has released the objects of the first.
func TestHandoverToNewApplication(t *testing.T) {
	t.Parallel()
	namespace, typ := newNamespace(t), newObjectsDefinition(t)
	parts := []change{onClusters("dev-eu"), component("db", typ, objects(namedConfig("db"))), component("web", typ, objects(namedConfig("web")), "db")}
	old := newApplication(t, namespace, "old", parts...)
	awaitReady(t, old)
	before := uidsOnSpoke(t, namespace, "db", "web")
	renamed := newApplication(t, namespace, "new", parts...)
	remove(t, old)
	awaitReady(t, renamed)
	if after := uidsOnSpoke(t, namespace, "db", "web"); !maps.Equal(before, after) {
		t.Errorf("the UIDs went from %v to %v", before, after)
	}
}

// The update that drops the object waits until its new owner is healthy.
func TestHandoverFromDependentToDependency(t *testing.T) {
	t.Parallel()
	namespace, typ := newNamespace(t), newObjectsDefinition(t)
	app := newApplication(t, namespace, "shop", onClusters("dev-eu"), component("web", typ, objects(namedConfig("db"), namedConfig("web"))))
	awaitReady(t, app)
	before := uidsOnSpoke(t, namespace, "db", "web")
	edit(t, app, func(app *corev1alpha1.Application) {
		app.Spec.Components = nil
		component("db", typ, objects(namedConfig("db")))(app)
		component("web", typ, objects(namedConfig("web")), "db")(app)
	})
	awaitReady(t, app)
	if after := uidsOnSpoke(t, namespace, "db", "web"); !maps.Equal(before, after) {
		t.Errorf("the UIDs went from %v to %v", before, after)
	}
}

func TestRenameWithFullNameKeepsWorks(t *testing.T) {
	t.Parallel()
	namespace, typ := newNamespace(t), newObjectsDefinition(t)
	renamed := func(app *corev1alpha1.Application) {
		app.Spec.Components[0].Name, app.Spec.Components[0].FullName = "database", "shop-db"
	}
	parts := []change{onClusters("dev-eu"), component("db", typ, objects(namedConfig("db")))}
	app := newApplication(t, namespace, "shop", parts...)
	awaitReady(t, app)
	works, before := generations(worksOf(t, app)), uidsOnSpoke(t, namespace, "db")
	edit(t, app, renamed)
	awaitReady(t, app)
	if current := generations(worksOf(t, app)); !maps.Equal(works, current) {
		t.Errorf("the works went from %v to %v", works, current)
	}

	work := worksOf(t, app)[0]
	other := newApplication(t, namespace, "store", append(parts, renamed)...)
	remove(t, app)
	awaitReady(t, other)
	testkit.Retry(t, waitTimeout, func(context.Context) error {
		if current := worksOf(t, other); len(current) != 1 || current[0].UID != work.UID {
			return fmt.Errorf("work %s did not pass to the new Application", work.Name)
		}
		return nil
	})
	if after := uidsOnSpoke(t, namespace, "db"); !maps.Equal(before, after) {
		t.Errorf("the UIDs went from %v to %v", before, after)
	}
}
