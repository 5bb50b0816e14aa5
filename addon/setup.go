package addon

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/dispatch/ocm"
)

// SetupDetach adds the controller that keeps the addon on a cluster until the cluster is clear.
func SetupDetach(mgr ctrl.Manager, works *ocm.Dispatcher) error {
	departure := &Departure{hubClient: mgr.GetClient(), hubReader: mgr.GetAPIReader(), works: works}
	ours := predicate.NewPredicateFuncs(func(object client.Object) bool { return object.GetName() == dispatch.AddonName })
	err := ctrl.NewControllerManagedBy(mgr).
		Named("departure").
		For(&addonv1alpha1.ManagedClusterAddOn{}, builder.WithPredicates(ours)).
		Watches(&workv1.ManifestWork{}, handler.EnqueueRequestsFromMapFunc(departure.requestsForWork)).
		Watches(&clusterv1.ManagedCluster{}, handler.EnqueueRequestsFromMapFunc(func(_ context.Context, cluster client.Object) []reconcile.Request {
			return []reconcile.Request{{NamespacedName: types.NamespacedName{Namespace: cluster.GetName(), Name: dispatch.AddonName}}}
		}), builder.WithPredicates(departurePredicate())).
		Complete(departure)
	if err != nil {
		return fmt.Errorf("setting up the controller of departures: %w", err)
	}
	return nil
}

// requestsForWork maps a work to the addon of its cluster, if the addon is being deleted.
func (d *Departure) requestsForWork(ctx context.Context, work client.Object) []reconcile.Request {
	addon, key := &addonv1alpha1.ManagedClusterAddOn{}, types.NamespacedName{Namespace: work.GetNamespace(), Name: dispatch.AddonName}
	if err := d.hubClient.Get(ctx, key, addon); err != nil || addon.DeletionTimestamp.IsZero() {
		return nil // a cache read fails only if the addon does not exist
	}
	return []reconcile.Request{{NamespacedName: key}}
}

// departurePredicate passes any update of a detaching cluster, deletions, and clusters that become available again,
// because only then do their answers count.
func departurePredicate() predicate.Predicate {
	return predicate.Funcs{
		CreateFunc: func(event.CreateEvent) bool { return false },
		UpdateFunc: func(e event.UpdateEvent) bool {
			before, after := e.ObjectOld.(*clusterv1.ManagedCluster), e.ObjectNew.(*clusterv1.ManagedCluster)
			return !after.DeletionTimestamp.IsZero() || !isAvailable(before) && isAvailable(after)
		},
	}
}

func isAvailable(cluster *clusterv1.ManagedCluster) bool {
	return meta.IsStatusConditionTrue(cluster.Status.Conditions, clusterv1.ManagedClusterConditionAvailable)
}
