package e2e

import (
	"context"
	"fmt"
	"testing"

	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func TestComponentsShareDefinition(t *testing.T) {
	t.Parallel()
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	changes := []change{onClusters("dev-eu")}
	for _, name := range []string{"a", "b", "c", "d", "e"} {
		changes = append(changes, component(name, typ, web("text", "first")))
	}
	app := newApplication(t, namespace, "shop", changes...)
	awaitReady(t, app)
	awaitDefinitions := func(want int, other *workv1.ManifestWork) (found *workv1.ManifestWork) {
		t.Helper()
		testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
			list := &workv1.ManifestWorkList{}
			err := shared.hubClient.List(ctx, list, client.MatchingLabels{dispatch.KindLabel: dispatch.KindChunk, dispatch.NamespaceLabel: namespace})
			if err != nil || len(list.Items) != want || other != nil && list.Items[0].UID == other.UID {
				return fmt.Errorf("%d works with definitions, want %d new ones (%v)", len(list.Items), want, err)
			}
			if want > 0 {
				found = &list.Items[0]
			}
			return nil
		})
		return found
	}
	first := awaitDefinitions(1, nil)
	if err := shared.hubClient.Delete(t.Context(), first); err != nil {
		t.Fatal(err)
	}
	awaitDefinitions(1, first)

	edit(t, app, setProperties("a", web("text", "second")))
	awaitReady(t, app)
	awaitConfigData(t, namespace, "shop-a", map[string]string{"text": "second"})
	work, err := getWork(t, "dev-eu", namespace, "shop-a")
	if err != nil {
		t.Fatal(err)
	}
	if name, _ := dispatch.DefinitionsOf(work); name != first.Name || len(work.ManagedFields) > 0 {
		t.Errorf("a changed work refers to the definitions %q, and has %d entries in managedFields", name, len(work.ManagedFields))
	}
	remove(t, app)
	awaitDefinitions(0, nil)
}
