package e2e

import (
	"context"
	"errors"
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	addonpkg "wheelwright.dev/wheelwright/addon"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// installByPlacement installs the addon on the clusters that placement selects, until the test ends.
func installByPlacement(t *testing.T, placement *clusterv1beta1.Placement) {
	t.Helper()
	set := func(ctx context.Context, strategy string) error {
		management := &addonv1alpha1.ClusterManagementAddOn{ObjectMeta: metav1.ObjectMeta{Name: dispatch.AddonName}}
		patch := fmt.Appendf(nil, `{"spec":{"installStrategy":%s}}`, strategy)
		return shared.hubClient.Patch(ctx, management, client.RawPatch(types.MergePatchType, patch))
	}
	strategy := fmt.Sprintf(`{"type":"Placements","placements":[{"namespace":%q,"name":%q}]}`, placement.Namespace, placement.Name)
	if err := set(t.Context(), strategy); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := set(context.WithoutCancel(t.Context()), `{"type":"Manual","placements":null}`); err != nil {
			t.Error(err)
		}
	})
}

// selectClusters makes placement select the clusters with the given labels.
func selectClusters(t *testing.T, placement *clusterv1beta1.Placement, labels map[string]string) {
	t.Helper()
	before := placement.DeepCopy()
	placement.Spec.Predicates = []clusterv1beta1.ClusterPredicate{{
		RequiredClusterSelector: clusterv1beta1.ClusterSelector{LabelSelector: metav1.LabelSelector{MatchLabels: labels}},
	}}
	if err := shared.hubClient.Patch(t.Context(), placement, client.MergeFrom(before)); err != nil {
		t.Fatal(err)
	}
}

// A Placement that drops a cluster by mistake must not delete its workloads, even if the addon is then orphaned and
// reinstalled.
func TestAddonInstalledByPlacement(t *testing.T) {
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	keepAddon(t)
	placement := &clusterv1beta1.Placement{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "spokes"}}
	placement.Spec.Tolerations = []clusterv1beta1.Toleration{{Key: clusterv1.ManagedClusterTaintUnreachable, Operator: clusterv1beta1.TolerationOpExists}}
	create(t, placement)
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		if err := shared.hubClient.Get(ctx, client.ObjectKeyFromObject(placement), placement); err != nil {
			return err
		}
		if placement.Status.NumberOfSelectedClusters != 2 {
			return fmt.Errorf("the Placement selects %d clusters", placement.Status.NumberOfSelectedClusters)
		}
		return nil
	})
	installByPlacement(t, placement)
	app := newApplication(t, namespace, "shop", component("a", typ, web("k", "v")))
	awaitReady(t, app)
	running := uidOnSpoke(t, prodCluster, namespace, "shop-a")
	addon := &addonv1alpha1.ManagedClusterAddOn{}
	if err := shared.hubClient.Get(t.Context(), addonKey, addon); err != nil {
		t.Fatal(err)
	}
	oldUID := addon.UID

	selectClusters(t, placement, map[string]string{"env": "dev"})
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		if err := shared.hubClient.Get(ctx, addonKey, addon); err != nil {
			return err
		}
		if addon.DeletionTimestamp == nil {
			return errors.New("the addon is not being deleted")
		}
		return nil
	})

	selectClusters(t, placement, map[string]string{"region": "eu"})
	annotateAddon(t, addonpkg.OnDisableOrphan)
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		if err := shared.hubClient.Get(ctx, addonKey, addon); err != nil {
			return err
		}
		if addon.UID == oldUID {
			return errors.New("the addon was not recreated")
		}
		return nil
	})
	edit(t, app, setProperties("a", web("k", "w")))
	awaitReady(t, app)
	if got, err := spokeConfig(t.Context(), prodCluster, namespace, "shop-a", "k"); err != nil || got != "w" {
		t.Errorf("the addon is back, and a change did not arrive: %q, %v", got, err)
	}
	if current := uidOnSpoke(t, prodCluster, namespace, "shop-a"); current != running {
		t.Error("the Component was recreated")
	}
}
