package addon

import (
	"context"
	"errors"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/ocm/internal/mergepatch"
)

// placed returns the names of the ClusterManagementAddOns with the Placements install strategy.
func (h *Hub) placed(metav1.Object) []string {
	var names []string
	managements, _ := h.managements.Lister().List(labels.Everything()) // listing a cache cannot fail
	for _, management := range managements {
		if management.Spec.InstallStrategy.Type == addonv1alpha1.AddonInstallStrategyPlacements {
			names = append(names, management.Name)
		}
	}
	return names
}

// syncManagement reconciles one ClusterManagementAddOn.
func (h *Hub) syncManagement(ctx context.Context, name string) (time.Duration, error) {
	management, err := h.managements.Lister().Get(name)
	if err != nil {
		return 0, client.IgnoreNotFound(err)
	}
	status := *management.Status.DeepCopy()
	status.DefaultConfigReferences = defaultReferences(management)
	if !equality.Semantic.DeepEqual(management.Status, status) {
		patch, err := mergepatch.Status(management, management.Status, status)
		if err != nil {
			return 0, err
		}
		_, err = h.hubClient.AddonV1alpha1().ClusterManagementAddOns().
			Patch(ctx, name, types.MergePatchType, patch, metav1.PatchOptions{}, "status")
		if err != nil {
			return 0, err
		}
	}
	if management.DeletionTimestamp != nil || management.Spec.InstallStrategy.Type != addonv1alpha1.AddonInstallStrategyPlacements {
		return 0, nil
	}
	return 0, h.install(ctx, management)
}

// install enables the addon on the clusters that its placements select, and disables it on all others.
func (h *Hub) install(ctx context.Context, management *addonv1alpha1.ClusterManagementAddOn) error {
	selected, err := h.selected(management.Spec.InstallStrategy.Placements)
	if err != nil {
		return err
	}
	installed := sets.New[string]()
	for _, addon := range h.addonsNamed(management.Name) {
		installed.Insert(addon.Namespace)
	}
	var failures []error
	for cluster := range selected.Difference(installed) {
		_, err := h.hubClient.AddonV1alpha1().ManagedClusterAddOns(cluster).Create(ctx, &addonv1alpha1.ManagedClusterAddOn{
			ObjectMeta: metav1.ObjectMeta{
				Name: management.Name, Namespace: cluster, OwnerReferences: []metav1.OwnerReference{ownerReference(management)},
			},
		}, metav1.CreateOptions{})
		if !apierrors.IsAlreadyExists(err) {
			failures = append(failures, err)
		}
	}
	for cluster := range installed.Difference(selected) {
		err := h.hubClient.AddonV1alpha1().ManagedClusterAddOns(cluster).Delete(ctx, management.Name, metav1.DeleteOptions{})
		failures = append(failures, client.IgnoreNotFound(err))
	}
	return errors.Join(failures...)
}

// selected returns the clusters that any of the placements selects. Missing placements are ignored.
func (h *Hub) selected(strategies []addonv1alpha1.PlacementStrategy) (sets.Set[string], error) {
	clusters := sets.New[string]()
	for _, placement := range strategies {
		_, err := h.placements.Lister().Placements(placement.Namespace).Get(placement.Name)
		if apierrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			return nil, err
		}
		decisions, err := h.decisions.Lister().PlacementDecisions(placement.Namespace).
			List(labels.SelectorFromSet(labels.Set{clusterv1beta1.PlacementLabel: placement.Name}))
		if err != nil {
			return nil, err
		}
		for _, decision := range decisions {
			for _, cluster := range decision.Status.Decisions {
				clusters.Insert(cluster.ClusterName)
			}
		}
	}
	return clusters, nil
}
