package placement

import (
	"context"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	clusterclient "open-cluster-management.io/api/client/cluster/clientset/versioned"
	clusterinformers "open-cluster-management.io/api/client/cluster/informers/externalversions"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"

	"wheelwright.dev/wheelwright/fleet/ocm/internal/reconcile"
)

// backoffCap limits the retry delay, so that a recovered hub is noticed quickly.
const backoffCap = 10 * time.Second

// Controller schedules all Placements of a hub.
type Controller struct {
	hubClient clusterclient.Interface
	informers clusterinformers.SharedInformerFactory
}

// New prepares a controller. It does not contact the hub.
func New(hubConfig *rest.Config) (*Controller, error) {
	hubClient, err := clusterclient.NewForConfig(hubConfig)
	if err != nil {
		return nil, fmt.Errorf("cannot create a client for the hub's placements: %w", err)
	}
	return &Controller{hubClient: hubClient, informers: clusterinformers.NewSharedInformerFactory(hubClient, 0)}, nil
}

// Run reconciles until ctx is canceled. It must be called only once.
func (c *Controller) Run(ctx context.Context) error {
	loop := reconcile.NewPersistent("placements", backoffCap)
	v1beta1, v1beta2 := c.informers.Cluster().V1beta1(), c.informers.Cluster().V1beta2()
	for _, source := range []struct {
		informer cache.SharedIndexInformer
		keys     reconcile.Keys
	}{
		{v1beta1.Placements().Informer(), reconcile.NamespacedName},
		{v1beta1.PlacementDecisions().Informer(), placementOf},
		{c.informers.Cluster().V1().ManagedClusters().Informer(), c.allPlacements},
		{v1beta2.ManagedClusterSets().Informer(), c.allPlacements},
		{v1beta2.ManagedClusterSetBindings().Informer(), c.allPlacements},
	} {
		if err := loop.Watch(source.informer, source.keys); err != nil {
			return fmt.Errorf("cannot watch the hub's placements: %w", err)
		}
	}
	group, ctx := errgroup.WithContext(ctx)
	c.informers.Start(ctx.Done())
	defer c.informers.Shutdown()
	c.informers.WaitForCacheSync(ctx.Done())
	group.Go(func() error { loop.Run(ctx, c.sync); return nil })
	return group.Wait()
}

// placementOf is the key of the Placement that a decision belongs to.
func placementOf(decision metav1.Object) []string {
	return []string{cache.NewObjectName(decision.GetNamespace(), decision.GetLabels()[clusterv1beta1.PlacementLabel]).String()}
}

// allPlacements returns the keys of all Placements, because a cluster, set or binding can affect any of them.
func (c *Controller) allPlacements(metav1.Object) []string {
	return c.informers.Cluster().V1beta1().Placements().Informer().GetStore().ListKeys()
}

// sync reconciles one Placement.
func (c *Controller) sync(ctx context.Context, key string) (time.Duration, error) {
	namespace, name, err := cache.SplitMetaNamespaceKey(key)
	if err != nil {
		return 0, err
	}
	placement, err := c.informers.Cluster().V1beta1().Placements().Lister().Placements(namespace).Get(name)
	if apierrors.IsNotFound(err) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	if placement.DeletionTimestamp != nil || placement.Annotations[clusterv1beta1.PlacementDisableAnnotation] == "true" {
		return 0, nil
	}
	decisions, err := c.informers.Cluster().V1beta1().PlacementDecisions().Lister().PlacementDecisions(namespace).
		List(labels.SelectorFromSet(labels.Set{clusterv1beta1.PlacementLabel: name}))
	if err != nil {
		return 0, err
	}
	eligible, err := c.eligible(placement)
	if err != nil {
		return 0, err
	}
	result := choose(placement.Spec, eligible.clusters, decided(decisions), time.Now())
	names, err := c.decide(ctx, placement, decisions, result.clusters)
	if err != nil {
		return 0, err
	}
	return result.recheck, c.setStatus(ctx, placement, names, eligible, result)
}
