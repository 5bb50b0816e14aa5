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

// installBy has the addon on the clusters that a Placement selects, until the end of the test.
func installBy(t *testing.T, placement *clusterv1beta1.Placement) {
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

// choose makes the Placement select the clusters of these labels.
func choose(t *testing.T, placement *clusterv1beta1.Placement, labels map[string]string) {
	t.Helper()
	before := placement.DeepCopy()
	placement.Spec.Predicates = []clusterv1beta1.ClusterPredicate{{
		RequiredClusterSelector: clusterv1beta1.ClusterSelector{LabelSelector: metav1.LabelSelector{MatchLabels: labels}},
	}}
	if err := shared.hubClient.Patch(t.Context(), placement, client.MergeFrom(before)); err != nil {
		t.Fatal(err)
	}
}

// A Placement may decide which clusters have the addon. One that drops a cluster by mistake takes nothing down there, and what runs is
// kept when the addon is let go and comes back.
func TestAPlacementInstallsTheAddon(t *testing.T) {
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	keepAddon(t)
	placement := &clusterv1beta1.Placement{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "spokes"}}
	placement.Spec.Tolerations = []clusterv1beta1.Toleration{{Key: clusterv1.ManagedClusterTaintUnreachable, Operator: clusterv1beta1.TolerationOpExists}}
	create(t, placement)
	testkit.Retry(t, patience, func(ctx context.Context) error {
		if err := shared.hubClient.Get(ctx, client.ObjectKeyFromObject(placement), placement); err != nil {
			return err
		}
		if placement.Status.NumberOfSelectedClusters != 2 {
			return fmt.Errorf("the Placement selects %d clusters", placement.Status.NumberOfSelectedClusters)
		}
		return nil
	})
	installBy(t, placement)
	app := newApplication(t, namespace, "shop", component("a", typ, web("k", "v")))
	awaitReady(t, app)
	running := uidOnSpoke(t, leaving, namespace, "shop-a")
	addon := &addonv1alpha1.ManagedClusterAddOn{}
	if err := shared.hubClient.Get(t.Context(), addonKey, addon); err != nil {
		t.Fatal(err)
	}
	former := addon.UID

	choose(t, placement, map[string]string{"env": "dev"})
	testkit.Retry(t, patience, func(ctx context.Context) error {
		if err := shared.hubClient.Get(ctx, addonKey, addon); err != nil {
			return err
		}
		if addon.DeletionTimestamp == nil {
			return errors.New("the addon is not taken from the cluster")
		}
		return nil
	})

	choose(t, placement, map[string]string{"region": "eu"})
	annotateAddon(t, addonpkg.OnDisableOrphan)
	testkit.Retry(t, patience, func(ctx context.Context) error {
		if err := shared.hubClient.Get(ctx, addonKey, addon); err != nil {
			return err
		}
		if addon.UID == former {
			return errors.New("the addon is the former one")
		}
		return nil
	})
	edit(t, app, setProperties("a", web("k", "w")))
	awaitReady(t, app)
	if got, err := spokeConfig(t.Context(), leaving, namespace, "shop-a", "k"); err != nil || got != "w" {
		t.Errorf("the addon is back, and a change did not arrive: %q, %v", got, err)
	}
	if now := uidOnSpoke(t, leaving, namespace, "shop-a"); now != running {
		t.Error("what ran was made anew")
	}
}
