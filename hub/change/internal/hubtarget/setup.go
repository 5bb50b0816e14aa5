package hubtarget

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/internal/packages/hubset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/requests"
)

// Setup adds the controller to the hub's manager. It has one worker, so that two Spaces never claim an object at the same time.
func Setup(mgr ctrl.Manager) error {
	r := &reconciler{
		hubClient: mgr.GetClient(), hubReader: mgr.GetAPIReader(), states: map[client.ObjectKey]*spaceState{}, now: time.Now,
		connect: func(account hubset.Account) (client.Client, error) { return impersonate(mgr, account) },
	}
	targetsHub := predicate.NewPredicateFuncs(func(object client.Object) bool { return object.(*changev1alpha1.Space).TargetsHub() })
	edited := predicate.Or(predicate.GenerationChangedPredicate{}, predicate.LabelChangedPredicate{}, predicate.AnnotationChangedPredicate{})
	controller := ctrl.NewControllerManagedBy(mgr).
		Named("hubtarget").
		For(&changev1alpha1.Space{}, builder.WithPredicates(targetsHub, predicate.Or(edited, sourceChanged()))).
		Watches(&changev1alpha1.Space{}, handler.EnqueueRequestsFromMapFunc(r.requestsForHubSpaces), builder.WithPredicates(targetsHub, objectsReleased()))
	for _, kind := range hubset.Kinds {
		controller = controller.Watches(watched(kind), handler.EnqueueRequestsFromMapFunc(requestsForMarked), builder.WithPredicates(edited))
	}
	if err := controller.Complete(r); err != nil {
		return fmt.Errorf("setting up the hub target controller: %w", err)
	}
	return nil
}

// watched shares the informers of Wheelwright's kinds with the other controllers.
func watched(kind hubset.Kind) client.Object {
	if kind.New != nil {
		return kind.New()
	}
	object := &metav1.PartialObjectMetadata{}
	object.SetGroupVersionKind(kind.GroupVersionKind)
	return object
}

// sourceChanged passes status updates from the source controller.
func sourceChanged() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, after := e.ObjectOld.(*changev1alpha1.Space).Status, e.ObjectNew.(*changev1alpha1.Space).Status
		return !equality.Semantic.DeepEqual(before.Git, after.Git) ||
			!equality.Semantic.DeepEqual(meta.FindStatusCondition(before.Conditions, condition.SourceReady), meta.FindStatusCondition(after.Conditions, condition.SourceReady))
	}}
}

// objectsReleased passes the events after which another Space may adopt this Space's objects.
func objectsReleased() predicate.Predicate {
	return predicate.Funcs{
		CreateFunc: func(event.CreateEvent) bool { return false },
		UpdateFunc: func(e event.UpdateEvent) bool {
			return !equality.Semantic.DeepEqual(e.ObjectOld.(*changev1alpha1.Space).Status.PendingRemovals, e.ObjectNew.(*changev1alpha1.Space).Status.PendingRemovals)
		},
	}
}

func (r *reconciler) requestsForHubSpaces(ctx context.Context, _ client.Object) []reconcile.Request {
	return requests.ForList(ctx, r.hubClient, &changev1alpha1.SpaceList{}, (*changev1alpha1.Space).TargetsHub)
}

// requestsForMarked maps an object to the Space in its mark. An update maps the old object too, so removal of the mark
// is detected.
func requestsForMarked(_ context.Context, object client.Object) []reconcile.Request {
	if key, found := namedSpace(object); found {
		return []reconcile.Request{{NamespacedName: key}}
	}
	return nil
}
