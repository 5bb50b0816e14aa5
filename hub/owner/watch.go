package owner

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/dispatch"
)

// OfWork maps a work to its owner, if the owner has the given kind.
func OfWork(kind string, work client.Object) []reconcile.Request {
	owner, ok := dispatch.ParseOwner(work)
	if !ok || owner.Kind != kind {
		return nil
	}
	return []reconcile.Request{{NamespacedName: types.NamespacedName{Namespace: owner.Namespace, Name: owner.Name}}}
}

// OnlyDeletes returns a predicate that passes only delete events.
func OnlyDeletes() predicate.Predicate {
	return predicate.Funcs{
		CreateFunc:  func(event.CreateEvent) bool { return false },
		UpdateFunc:  func(event.UpdateEvent) bool { return false },
		GenericFunc: func(event.GenericEvent) bool { return false },
	}
}

// ClusterChanged returns a predicate for the changes that deliveries depend on: a cluster's existence, labels and
// availability, and the values that the extractors return. It drops the frequent routine status updates.
func ClusterChanged(extractors ...func(*clusterv1.ManagedCluster) string) predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, after := e.ObjectOld.(*clusterv1.ManagedCluster), e.ObjectNew.(*clusterv1.ManagedCluster)
		for _, extract := range extractors {
			if extract(before) != extract(after) {
				return true
			}
		}
		available := clusterv1.ManagedClusterConditionAvailable
		return !labels.Equals(before.Labels, after.Labels) ||
			statusOf(before.Status.Conditions, available) != statusOf(after.Status.Conditions, available)
	}}
}

// AddonChanged returns a predicate that passes when a cluster starts or stops accepting deliveries, or its agent's
// availability changes.
func AddonChanged() predicate.Predicate {
	type state struct {
		open      bool
		available metav1.ConditionStatus
	}
	extract := func(object client.Object) state {
		addon := object.(*addonv1alpha1.ManagedClusterAddOn)
		return state{
			open:      dispatch.CheckOpen(addon.Namespace, addon) == nil,
			available: statusOf(addon.Status.Conditions, addonv1alpha1.ManagedClusterAddOnConditionAvailable),
		}
	}
	ours := predicate.NewPredicateFuncs(func(object client.Object) bool { return object.GetName() == dispatch.AddonName })
	return predicate.And(ours, predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool { return extract(e.ObjectOld) != extract(e.ObjectNew) }})
}

func statusOf(conditions []metav1.Condition, typ string) metav1.ConditionStatus {
	if found := meta.FindStatusCondition(conditions, typ); found != nil {
		return found.Status
	}
	return metav1.ConditionUnknown
}
