package addon

import (
	"context"
	"fmt"
	"reflect"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	addonclient "open-cluster-management.io/api/client/addon/clientset/versioned"
	addoninformers "open-cluster-management.io/api/client/addon/informers/externalversions"
	addoninformer "open-cluster-management.io/api/client/addon/informers/externalversions/addon/v1alpha1"
	clusterclient "open-cluster-management.io/api/client/cluster/clientset/versioned"
	clusterinformers "open-cluster-management.io/api/client/cluster/informers/externalversions"
	clusterinformer "open-cluster-management.io/api/client/cluster/informers/externalversions/cluster/v1"
	placementinformer "open-cluster-management.io/api/client/cluster/informers/externalversions/cluster/v1beta1"
	workclient "open-cluster-management.io/api/client/work/clientset/versioned"
	workinformers "open-cluster-management.io/api/client/work/informers/externalversions"
	workinformer "open-cluster-management.io/api/client/work/informers/externalversions/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/ocm/internal/mergepatch"
	"wheelwright.dev/wheelwright/fleet/ocm/internal/reconcile"
)

// backoffCap limits the retry delay, so that a recovered hub or cluster is noticed quickly.
const backoffCap = 10 * time.Second

// Hub reconciles the addons of all clusters on a hub.
type Hub struct {
	hubClient addonclient.Interface
	factories []informerFactory

	addons      addoninformer.ManagedClusterAddOnInformer
	managements addoninformer.ClusterManagementAddOnInformer
	clusters    clusterinformer.ManagedClusterInformer
	placements  placementinformer.PlacementInformer
	decisions   placementinformer.PlacementDecisionInformer
	works       workinformer.ManifestWorkInformer
}

// informerFactory is what the factories of all API groups have in common.
type informerFactory interface {
	Start(stop <-chan struct{})
	WaitForCacheSync(stop <-chan struct{}) map[reflect.Type]bool
	Shutdown()
}

// NewHub returns the hub-side controllers. It does not contact the hub.
func NewHub(config *rest.Config) (*Hub, error) {
	hubClient, errAddon := addonclient.NewForConfig(config)
	clusterClient, errCluster := clusterclient.NewForConfig(config)
	workClient, errWork := workclient.NewForConfig(config)
	for _, err := range []error{errAddon, errCluster, errWork} {
		if err != nil {
			return nil, fmt.Errorf("cannot create the clients for the hub's addons: %w", err)
		}
	}
	addons := addoninformers.NewSharedInformerFactory(hubClient, 0)
	clusters := clusterinformers.NewSharedInformerFactory(clusterClient, 0)
	works := workinformers.NewSharedInformerFactoryWithOptions(workClient, 0,
		workinformers.WithTweakListOptions(func(options *metav1.ListOptions) {
			options.LabelSelector = addonv1alpha1.AddonLabelKey
		}))
	return &Hub{
		hubClient:   hubClient,
		factories:   []informerFactory{addons, clusters, works},
		addons:      addons.Addon().V1alpha1().ManagedClusterAddOns(),
		managements: addons.Addon().V1alpha1().ClusterManagementAddOns(),
		clusters:    clusters.Cluster().V1().ManagedClusters(),
		placements:  clusters.Cluster().V1beta1().Placements(),
		decisions:   clusters.Cluster().V1beta1().PlacementDecisions(),
		works:       works.Work().V1().ManifestWorks(),
	}, nil
}

// Run reconciles until ctx is canceled. It must be called only once.
func (h *Hub) Run(ctx context.Context) error {
	addons := reconcile.NewPersistent("managedclusteraddons", backoffCap)
	managements := reconcile.NewPersistent("clustermanagementaddons", backoffCap)
	clusters := reconcile.NewPersistent("addons-of-unknown-clusters", backoffCap)
	for _, source := range []struct {
		informer cache.SharedIndexInformer
		loop     *reconcile.Loop
		keys     reconcile.Keys
	}{
		{h.addons.Informer(), addons, reconcile.NamespacedName},
		{h.managements.Informer(), addons, h.addonsOf},
		{h.works.Informer(), addons, addonOfWork},
		{h.managements.Informer(), managements, reconcile.Name},
		{h.addons.Informer(), managements, reconcile.Name},
		{h.placements.Informer(), managements, h.placed},
		{h.decisions.Informer(), managements, h.placed},
		{h.clusters.Informer(), clusters, reconcile.Name},
	} {
		if err := source.loop.Watch(source.informer, source.keys); err != nil {
			return fmt.Errorf("cannot watch the hub's addons: %w", err)
		}
	}

	group, ctx := errgroup.WithContext(ctx)
	for _, factory := range h.factories {
		factory.Start(ctx.Done())
		defer factory.Shutdown()
	}
	for _, factory := range h.factories {
		factory.WaitForCacheSync(ctx.Done())
	}
	group.Go(func() error { addons.Run(ctx, h.syncAddon); return nil })
	group.Go(func() error { managements.Run(ctx, h.syncManagement); return nil })
	group.Go(func() error { clusters.Run(ctx, h.syncCluster); return nil })
	return group.Wait()
}

// setStatus patches the addon's status if it has changed.
func setStatus(
	ctx context.Context, hubClient addonclient.Interface, addon *addonv1alpha1.ManagedClusterAddOn, status addonv1alpha1.ManagedClusterAddOnStatus,
) error {
	if equality.Semantic.DeepEqual(addon.Status, status) {
		return nil
	}
	patch, err := mergepatch.Status(addon, addon.Status, status)
	if err != nil {
		return err
	}
	_, err = hubClient.AddonV1alpha1().ManagedClusterAddOns(addon.Namespace).
		Patch(ctx, addon.Name, types.MergePatchType, patch, metav1.PatchOptions{}, "status")
	return client.IgnoreNotFound(err)
}
