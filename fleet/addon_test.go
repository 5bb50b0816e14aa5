package fleet

import (
	"context"
	"fmt"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	addonclient "open-cluster-management.io/api/client/addon/clientset/versioned"
	clusterclient "open-cluster-management.io/api/client/cluster/clientset/versioned"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"

	"wheelwright.dev/wheelwright/fleet/ocm/addon"
	"wheelwright.dev/wheelwright/fleet/ocm/registration"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// installAddon installs an addon through a Placement and waits until it is available. This exercises registration,
// placement, and the addon controllers of hub and spoke.
func installAddon(t *testing.T, hubConfig *rest.Config, spokeClient kubernetes.Interface) {
	t.Helper()
	clusters, err := clusterclient.NewForConfig(hubConfig)
	testkit.Must(t, err)
	addons, err := addonclient.NewForConfig(hubConfig)
	testkit.Must(t, err)
	binding := &clusterv1beta2.ManagedClusterSetBinding{ObjectMeta: metav1.ObjectMeta{Name: registration.GlobalSet}}
	binding.Spec.ClusterSet = registration.GlobalSet
	_, err = clusters.ClusterV1beta2().ManagedClusterSetBindings("default").Create(t.Context(), binding, metav1.CreateOptions{})
	testkit.Must(t, err)
	placement := &clusterv1beta1.Placement{ObjectMeta: metav1.ObjectMeta{Name: "everywhere"}}
	_, err = clusters.ClusterV1beta1().Placements("default").Create(t.Context(), placement, metav1.CreateOptions{})
	testkit.Must(t, err)
	management := &addonv1alpha1.ClusterManagementAddOn{ObjectMeta: metav1.ObjectMeta{Name: "pulse"}}
	management.Spec.InstallStrategy = addonv1alpha1.InstallStrategy{
		Type:       addonv1alpha1.AddonInstallStrategyPlacements,
		Placements: []addonv1alpha1.PlacementStrategy{{PlacementRef: addonv1alpha1.PlacementRef{Namespace: "default", Name: "everywhere"}}},
	}
	_, err = addons.AddonV1alpha1().ClusterManagementAddOns().Create(t.Context(), management, metav1.CreateOptions{})
	testkit.Must(t, err)
	now := metav1.NowMicro()
	lease := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Name: "pulse"}, Spec: coordinationv1.LeaseSpec{RenewTime: &now}}
	_, err = spokeClient.CoordinationV1().Leases(addon.DefaultNamespace).Create(t.Context(), lease, metav1.CreateOptions{})
	testkit.Must(t, err)
	testkit.Retry(t, time.Minute, func(ctx context.Context) error {
		installed, err := addons.AddonV1alpha1().ManagedClusterAddOns("dev-eu").Get(ctx, "pulse", metav1.GetOptions{})
		if err != nil {
			return err
		}
		if !meta.IsStatusConditionTrue(installed.Status.Conditions, addonv1alpha1.ManagedClusterAddOnConditionAvailable) {
			return fmt.Errorf("the addon is not available: %+v", installed.Status.Conditions)
		}
		return nil
	})
}
