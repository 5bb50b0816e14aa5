package dispatch

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
)

// AddonFinalizer keeps a ManagedClusterAddOn, and with it the agent, until everything that was delivered to the cluster is gone from
// there. Without it nothing is delivered.
const AddonFinalizer = "dispatch.wheelwright.dev/works"

// defaultInstallNamespace is where OCM puts the agents of addons. Its klusterlet makes it on each cluster.
const defaultInstallNamespace = "open-cluster-management-agent-addon"

// InstallNamespace is the namespace on the cluster where OCM looks for the addon's lease, which exists there.
func InstallNamespace(addon *addonv1alpha1.ManagedClusterAddOn) string {
	//lint:ignore SA1019 clusteradm writes it still, and OCM goes by it
	return cmp.Or(addon.Status.Namespace, addon.Spec.InstallNamespace, defaultInstallNamespace)
}

// CheckOpen returns a *ClosedError when a cluster takes nothing new. The addon is nil where it is not enabled.
func CheckOpen(cluster string, addon *addonv1alpha1.ManagedClusterAddOn) error {
	switch {
	case addon == nil:
		return &ClosedError{Reason: ReasonAddonNotEnabled, Message: notEnabled(cluster)}
	case !addon.DeletionTimestamp.IsZero():
		return &ClosedError{Reason: ReasonAddonNotEnabled, Message: fmt.Sprintf("addon %s is being disabled on cluster %s", AddonName, cluster)}
	// The kinds that are delivered come with the agent. Works that come before them are tried less and less often.
	case !slices.Contains(addon.Finalizers, AddonFinalizer), !isInstalled(addon):
		return &ClosedError{Reason: ReasonAddonNotEnabled, Message: fmt.Sprintf(
			"addon %s is not installed on cluster %s yet: if this lasts, see the conditions of the ManagedClusterAddOn", AddonName, cluster)}
	}
	return nil
}

// isInstalled reports whether the agent's manifests are on the cluster. The condition also turns false when the hub fails to update their
// work, such as on a conflict during a key rotation, which does not affect a running agent.
func isInstalled(addon *addonv1alpha1.ManagedClusterAddOn) bool {
	applied := meta.FindStatusCondition(addon.Status.Conditions, addonv1alpha1.ManagedClusterAddOnManifestApplied)
	if applied != nil && applied.Reason == addonv1alpha1.AddonManifestAppliedReasonWorkApplyFailed {
		return meta.IsStatusConditionTrue(addon.Status.Conditions, addonv1alpha1.ManagedClusterAddOnConditionAvailable)
	}
	return applied != nil && applied.Status == metav1.ConditionTrue
}
