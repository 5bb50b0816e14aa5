package vald

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	workv1 "open-cluster-management.io/api/work/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	controllerbuilder "sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/hub/rollout"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/requests"
)

// Bounds of the retry backoff.
const (
	minBackoff = time.Second
	maxBackoff = 5 * time.Minute
)

// Options configures Setup.
type Options struct {
	Engine *rollout.Engine
	Config *Config
	// Workers is how many ValdOperatorReleases are reconciled at a time.
	Workers int
	// KeyChanges receives an event whenever works must be re-signed.
	KeyChanges <-chan event.GenericEvent
	// Signer re-signs retained releases that cannot be rebuilt from the spec. If it is nil, they keep their signatures.
	Signer Signer
}

// Setup adds the controller to the hub's manager.
func Setup(mgr ctrl.Manager, options Options) error {
	r := &Reconciler{
		hubClient: mgr.GetClient(), hubReader: mgr.GetAPIReader(), engine: options.Engine, config: options.Config, signer: options.Signer,
		recorder: mgr.GetEventRecorderFor("wheelwright-hub"), now: time.Now,
		writer: owner.NewWriter[*valdv1.ValdOperatorRelease](mgr.GetClient(), ownerKind, finalizer, time.Now),
	}
	all, byCluster := handler.EnqueueRequestsFromMapFunc(r.all), handler.EnqueueRequestsFromMapFunc(r.requestsForCluster)
	err := ctrl.NewControllerManagedBy(mgr).
		Named("vald").
		For(&valdv1.ValdOperatorRelease{}, controllerbuilder.WithPredicates(predicate.Or(predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{}))).
		Watches(&workv1.ManifestWork{}, handler.EnqueueRequestsFromMapFunc(r.ownerOfWork)).
		Watches(&workv1.ManifestWork{}, handler.EnqueueRequestsFromMapFunc(r.freedByWork), controllerbuilder.WithPredicates(owner.OnlyDeletes())).
		Watches(&clusterv1.ManagedCluster{}, byCluster, controllerbuilder.WithPredicates(owner.ClusterChanged(claimOf))).
		Watches(&addonv1alpha1.ManagedClusterAddOn{}, byCluster, controllerbuilder.WithPredicates(owner.AddonChanged())).
		Watches(&clusterv1beta2.ManagedClusterSet{}, all, controllerbuilder.WithPredicates(predicate.GenerationChangedPredicate{})).
		Watches(&clusterv1beta2.ManagedClusterSetBinding{}, handler.EnqueueRequestsFromMapFunc(r.inNamespace), controllerbuilder.WithPredicates(predicate.GenerationChangedPredicate{})).
		WatchesRawSource(source.Channel(options.KeyChanges, all)).
		WithOptions(controller.Options{
			MaxConcurrentReconciles: options.Workers,
			RateLimiter:             workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](minBackoff, maxBackoff),
		}).
		Complete(r)
	if err != nil {
		return fmt.Errorf("setting up the controller of ValdOperatorReleases: %w", err)
	}
	return nil
}

// ownerOfWork maps a work to its owner, and a heartbeat answer to the owners that wait for it.
func (r *Reconciler) ownerOfWork(_ context.Context, work client.Object) []reconcile.Request {
	if len(owner.OfWork(dispatch.AddonOwner, work)) > 0 {
		return r.engine.Awaiting(work)
	}
	return owner.OfWork(ownerKind, work)
}

// freedByWork maps a deleted work to the owners that may have been waiting for its name or namespace.
func (r *Reconciler) freedByWork(ctx context.Context, work client.Object) []reconcile.Request {
	return r.list(ctx, nil, client.InNamespace(work.GetLabels()[dispatch.NamespaceLabel]))
}

func (r *Reconciler) all(ctx context.Context, _ client.Object) []reconcile.Request {
	return r.list(ctx, nil)
}

func (r *Reconciler) inNamespace(ctx context.Context, object client.Object) []reconcile.Request {
	return r.list(ctx, nil, client.InNamespace(object.GetNamespace()))
}

// requestsForCluster maps a cluster or its addon to the owners that list it in their spec or still have works on it.
func (r *Reconciler) requestsForCluster(ctx context.Context, object client.Object) []reconcile.Request {
	cluster := object.GetNamespace()
	if cluster == "" {
		cluster = object.GetName()
	}
	works := &workv1.ManifestWorkList{}
	if err := r.hubClient.List(ctx, works, client.InNamespace(cluster), client.UnsafeDisableDeepCopy); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot list the works of a cluster that has changed", "cluster", cluster)
	}
	hasWork := map[types.UID]bool{}
	for i := range works.Items {
		hasWork[types.UID(works.Items[i].Labels[dispatch.OwnerUIDLabel])] = true
	}
	return r.list(ctx, func(vor *valdv1.ValdOperatorRelease) bool {
		for _, infrastructure := range vor.Spec.Infrastructure {
			for _, named := range infrastructure.Clusters {
				if named.ID == cluster {
					return true
				}
			}
		}
		return hasWork[vor.UID]
	})
}

func (r *Reconciler) list(ctx context.Context, keep func(*valdv1.ValdOperatorRelease) bool, options ...client.ListOption) []reconcile.Request {
	return requests.ForList(ctx, r.hubClient, &valdv1.ValdOperatorReleaseList{}, keep, options...)
}
