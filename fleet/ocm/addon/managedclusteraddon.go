package addon

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/cache"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/ocm/internal/mergepatch"
)

// addonsOf returns the keys of the addons that a ClusterManagementAddOn manages, including any that predate it.
func (h *Hub) addonsOf(management metav1.Object) []string {
	var keys []string
	for _, addon := range h.addonsNamed(management.GetName()) {
		keys = append(keys, cache.MetaObjectToName(addon).String())
	}
	return keys
}

func (h *Hub) addonsNamed(name string) []*addonv1alpha1.ManagedClusterAddOn {
	addons, _ := h.addons.Lister().List(labels.Everything()) // listing a cache cannot fail
	return slices.DeleteFunc(addons, func(addon *addonv1alpha1.ManagedClusterAddOn) bool { return addon.Name != name })
}

// addonOfWork is the key of the addon that a work deploys.
func addonOfWork(work metav1.Object) []string {
	return []string{cache.NewObjectName(work.GetNamespace(), work.GetLabels()[addonv1alpha1.AddonLabelKey]).String()}
}

// syncAddon reconciles one ManagedClusterAddOn.
func (h *Hub) syncAddon(ctx context.Context, key string) (time.Duration, error) {
	cluster, name, err := cache.SplitMetaNamespaceKey(key)
	if err != nil {
		return 0, err
	}
	addon, err := h.addons.Lister().ManagedClusterAddOns(cluster).Get(name)
	if err != nil {
		return 0, client.IgnoreNotFound(err)
	}
	management, err := h.managements.Lister().Get(name)
	if err != nil {
		return 0, client.IgnoreNotFound(err)
	}
	if !metav1.IsControlledBy(addon, management) {
		return 0, h.setOwner(ctx, addon, management)
	}
	works, err := h.works.Lister().ManifestWorks(cluster).List(labels.SelectorFromSet(labels.Set{addonv1alpha1.AddonLabelKey: name}))
	if err != nil {
		return 0, err
	}

	status := *addon.Status.DeepCopy()
	status.ConfigReferences = configReferences(addon, defaultReferences(management))
	meta.SetStatusCondition(&status.Conditions, configured())
	setProgress(&status, addon, works)
	return 0, setStatus(ctx, h.hubClient, addon, status)
}

// setOwner makes the ClusterManagementAddOn the addon's controller. addon-framework waits for this reference, and
// garbage collection relies on it.
func (h *Hub) setOwner(ctx context.Context, addon *addonv1alpha1.ManagedClusterAddOn, management *addonv1alpha1.ClusterManagementAddOn) error {
	owner := ownerReference(management)
	owners := slices.DeleteFunc(slices.Clone(addon.OwnerReferences), func(other metav1.OwnerReference) bool {
		return other.Kind == owner.Kind && other.Name == owner.Name // a deleted owner with the same name
	})
	patch, err := mergepatch.Metadata(addon, "ownerReferences", append(owners, owner))
	if err != nil {
		return err
	}
	_, err = h.hubClient.AddonV1alpha1().ManagedClusterAddOns(addon.Namespace).
		Patch(ctx, addon.Name, types.MergePatchType, patch, metav1.PatchOptions{})
	return client.IgnoreNotFound(err)
}

func ownerReference(management *addonv1alpha1.ClusterManagementAddOn) metav1.OwnerReference {
	return *metav1.NewControllerRef(management, addonv1alpha1.GroupVersion.WithKind("ClusterManagementAddOn"))
}

// syncCluster marks all addons of an unreachable cluster as Unknown. It reacts only to cluster events, so a new report
// from an addon stands even before the hub notices that the cluster is back.
func (h *Hub) syncCluster(ctx context.Context, name string) (time.Duration, error) {
	cluster, err := h.clusters.Lister().Get(name)
	if err != nil {
		return 0, client.IgnoreNotFound(err)
	}
	condition := meta.FindStatusCondition(cluster.Status.Conditions, clusterv1.ManagedClusterConditionAvailable)
	if condition == nil || condition.Status != metav1.ConditionUnknown {
		return 0, nil
	}
	addons, err := h.addons.Lister().ManagedClusterAddOns(name).List(labels.Everything())
	if err != nil {
		return 0, err
	}
	for _, addon := range addons {
		status := *addon.Status.DeepCopy()
		meta.SetStatusCondition(&status.Conditions, metav1.Condition{
			Type:    addonv1alpha1.ManagedClusterAddOnConditionAvailable,
			Status:  condition.Status,
			Reason:  condition.Reason,
			Message: condition.Message,
		})
		if err := setStatus(ctx, h.hubClient, addon, status); err != nil {
			return 0, err
		}
	}
	return 0, nil
}
