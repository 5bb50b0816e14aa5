package addon

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func newManagement(t *testing.T, name string, strategy addonv1alpha1.InstallStrategy) *addonv1alpha1.ClusterManagementAddOn {
	t.Helper()
	management := &addonv1alpha1.ClusterManagementAddOn{ObjectMeta: metav1.ObjectMeta{Name: name}}
	management.Spec.InstallStrategy = strategy
	testkit.Must(t, hub.Create(t.Context(), management))
	return management
}

func manual() addonv1alpha1.InstallStrategy {
	return addonv1alpha1.InstallStrategy{Type: addonv1alpha1.AddonInstallStrategyManual}
}

func TestExistingAddonIsAdopted(t *testing.T) {
	runHub(t)
	cluster := newCluster(t, "early").Name
	testkit.Must(t, hub.Create(t.Context(), &addonv1alpha1.ManagedClusterAddOn{ObjectMeta: metav1.ObjectMeta{Namespace: cluster, Name: "late"}}))
	management := newManagement(t, "late", manual())
	awaitAddon(t, cluster, "late", func(addon *addonv1alpha1.ManagedClusterAddOn) error {
		if !metav1.IsControlledBy(addon, management) {
			return fmt.Errorf("owners %v", addon.OwnerReferences)
		}
		return errors.Join(
			hasCondition(addon, addonv1alpha1.ManagedClusterAddOnConditionConfigured, metav1.ConditionTrue, "ConfigurationsConfigured"),
			hasCondition(addon, addonv1alpha1.ManagedClusterAddOnConditionProgressing, metav1.ConditionFalse, "WaitingForManifestApplied"))
	})
}

func TestPlacementsInstall(t *testing.T) {
	runHub(t)
	for _, name := range []string{"first", "second"} {
		newCluster(t, name)
	}
	placement := &clusterv1beta1.Placement{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "some"}}
	testkit.Must(t, hub.Create(t.Context(), placement))
	management := newManagement(t, "placed", addonv1alpha1.InstallStrategy{
		Type:       addonv1alpha1.AddonInstallStrategyPlacements,
		Placements: []addonv1alpha1.PlacementStrategy{{PlacementRef: addonv1alpha1.PlacementRef{Namespace: "default", Name: "some"}}},
	})
	decision := &clusterv1beta1.PlacementDecision{ObjectMeta: metav1.ObjectMeta{
		Namespace: "default", Name: "some-decision-1", Labels: map[string]string{clusterv1beta1.PlacementLabel: "some"},
	}}
	testkit.Must(t, hub.Create(t.Context(), decision))
	for _, selected := range []string{"first", "second"} {
		decision.Status.Decisions = []clusterv1beta1.ClusterDecision{{ClusterName: selected}}
		testkit.Must(t, hub.Status().Update(t.Context(), decision))
		testkit.Retry(t, time.Minute, func(ctx context.Context) error {
			addons := &addonv1alpha1.ManagedClusterAddOnList{}
			if err := hub.List(ctx, addons, client.MatchingFields{"metadata.name": "placed"}); err != nil {
				return err
			}
			if len(addons.Items) != 1 || addons.Items[0].Namespace != selected || !metav1.IsControlledBy(&addons.Items[0], management) {
				return fmt.Errorf("%s is selected, installed is %+v", selected, addons.Items)
			}
			return nil
		})
	}
}

func TestUnreachableClusterAddonsAreUnknown(t *testing.T) {
	runHub(t)
	cluster := newCluster(t, "unreachable")
	newManagement(t, "unreachable", manual())
	testkit.Must(t, Enable(t.Context(), plane.RESTConfig(), "unreachable", []string{cluster.Name}, ""))
	cluster.Status.Conditions = []metav1.Condition{{
		Type: clusterv1.ManagedClusterConditionAvailable, Status: metav1.ConditionUnknown,
		Reason: "ManagedClusterLeaseUpdateStopped", LastTransitionTime: metav1.Now(),
	}}
	testkit.Must(t, hub.Status().Update(t.Context(), cluster))
	awaitAddon(t, cluster.Name, "unreachable", func(addon *addonv1alpha1.ManagedClusterAddOn) error {
		return hasCondition(addon, addonv1alpha1.ManagedClusterAddOnConditionAvailable, metav1.ConditionUnknown, "ManagedClusterLeaseUpdateStopped")
	})
}

func TestEnableAndDisable(t *testing.T) {
	cluster := newCluster(t, "enabling").Name
	config := plane.RESTConfig()
	if err := Enable(t.Context(), config, "missing", []string{cluster}, ""); !apierrors.IsNotFound(err) {
		t.Errorf("an addon that the hub does not know: %v", err)
	}
	newManagement(t, "enabled", manual())
	if err := Enable(t.Context(), config, "enabled", []string{cluster, "nowhere"}, ""); !apierrors.IsNotFound(err) {
		t.Errorf("a cluster that the hub does not know: %v", err)
	}
	for _, namespace := range []string{"", "elsewhere"} {
		testkit.Must(t, Enable(t.Context(), config, "enabled", []string{cluster}, namespace))
		addon := &addonv1alpha1.ManagedClusterAddOn{}
		testkit.Must(t, hub.Get(t.Context(), client.ObjectKey{Namespace: cluster, Name: "enabled"}, addon))
		want := cmp.Or(namespace, DefaultNamespace)
		if *installNamespace(addon) != want || len(addon.Annotations) > 0 {
			t.Errorf("install namespace %q, annotations %v; want %q and none", *installNamespace(addon), addon.Annotations, want)
		}
		addon.Annotations = map[string]string{"addon.open-cluster-management.io/values": "{}"}
		testkit.Must(t, hub.Update(t.Context(), addon))
	}
	for range 2 { // Disable is idempotent
		testkit.Must(t, Disable(t.Context(), config, "enabled", []string{cluster}))
	}
}
