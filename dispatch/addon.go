package dispatch

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
)

// AddonFinalizer keeps a ManagedClusterAddOn, and thus the agent, until all delivered objects are gone from the
// cluster. Nothing is delivered until it is set.
const AddonFinalizer = "dispatch.wheelwright.dev/works"

// defaultInstallNamespace is OCM's default namespace for addon agents. The klusterlet creates it on each cluster.
const defaultInstallNamespace = "open-cluster-management-agent-addon"

// InstallNamespace returns the spoke namespace in which OCM looks for the addon's lease. That namespace always exists.
func InstallNamespace(addon *addonv1alpha1.ManagedClusterAddOn) string {
	//lint:ignore SA1019 clusteradm still writes it, and OCM still reads it
	return cmp.Or(addon.Status.Namespace, addon.Spec.InstallNamespace, defaultInstallNamespace)
}

// CheckOpen returns a *ClosedError if a cluster accepts no new deliveries. The addon is nil if it is not enabled.
func CheckOpen(cluster string, addon *addonv1alpha1.ManagedClusterAddOn) error {
	switch {
	case addon == nil:
		return &ClosedError{Reason: ReasonAddonNotEnabled, Message: notEnabled(cluster)}
	case !addon.DeletionTimestamp.IsZero():
		return &ClosedError{Reason: ReasonAddonNotEnabled, Message: fmt.Sprintf("addon %s is being disabled on cluster %s", AddonName, cluster)}
	// The CRDs are installed with the agent. Works that arrive earlier would be retried with a growing backoff.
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
