package space

import (
	"context"
	"fmt"
	"strings"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/internal/spaceindex"
	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/hub/packages"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/requests"
)

// Setup adds the controller to the hub's manager, which must also run the package controller.
func Setup(mgr ctrl.Manager, workers int) error {
	return SetupWithProtection(mgr, workers, application.Protection{})
}

// SetupWithProtection is Setup with the hub's default for deletion protection.
func SetupWithProtection(mgr ctrl.Manager, workers int, protection application.Protection) error {
	return SetupWithOptions(mgr, Options{Workers: workers, Protection: protection})
}

// Options configures SetupWithOptions.
type Options struct {
	// Workers is how many Spaces are reconciled at a time.
	Workers int
	// Protection is the default for deletion protection.
	Protection application.Protection
	// EnforceWorkflow is the default of spec.enforceWorkflow.
	EnforceWorkflow bool
	// RestrictsApplications is true if Applications act as a ServiceAccount by default.
	RestrictsApplications bool
}

// SetupWithOptions is Setup with the hub's defaults.
func SetupWithOptions(mgr ctrl.Manager, options Options) error {
	r := &Reconciler{
		hubClient: mgr.GetClient(), hubReader: mgr.GetAPIReader(), now: time.Now, protection: options.Protection, enforceWorkflow: options.EnforceWorkflow,
		restrictsApplications: options.RestrictsApplications,
		writer:                owner.NewWriter[*changev1alpha1.Space](mgr.GetClient(), "Space", changev1alpha1.SpaceFinalizer, time.Now),
	}
	spaces, err := spaceindex.New(mgr.GetFieldIndexer(), mgr.GetClient(), "space")
	if err != nil {
		return err
	}
	if err := mgr.GetFieldIndexer().IndexField(context.Background(), &changev1alpha1.Space{}, upstreamIndex, upstreamOf); err != nil {
		return fmt.Errorf("indexing Spaces by upstream: %w", err)
	}
	edited := builder.WithPredicates(predicate.Or(predicate.GenerationChangedPredicate{}, predicate.LabelChangedPredicate{}, predicate.AnnotationChangedPredicate{}))
	err = ctrl.NewControllerManagedBy(mgr).
		Named("space").
		For(&changev1alpha1.Space{}, edited).
		Watches(&changev1alpha1.Space{}, handler.EnqueueRequestsFromMapFunc(r.requestsForRelated), edited).
		Watches(&packagev1alpha1.PackageRevision{}, handler.EnqueueRequestsFromMapFunc(requestsForRevision(spaces)), builder.WithPredicates(Published())).
		Watches(&corev1alpha1.Application{}, handler.EnqueueRequestsFromMapFunc(requestsForReleased)).
		Watches(&valdv1.ValdOperatorRelease{}, handler.EnqueueRequestsFromMapFunc(requestsForReleased)).
		Watches(&changev1alpha1.ChangeWindow{}, handler.EnqueueRequestsFromMapFunc(r.requestsForAllSpaces)).
		Watches(&changev1alpha1.ChangeOrder{}, handler.EnqueueRequestsFromMapFunc(r.requestsForOrder), builder.WithPredicates(stoppedChanged())).
		WithOptions(controller.Options{MaxConcurrentReconciles: options.Workers}).
		Complete(r)
	if err != nil {
		return fmt.Errorf("setting up the Space controller: %w", err)
	}
	return deletedRevisions{Reconciler: r, spaces: spaces}.setup(mgr)
}

// Published returns a predicate that passes when a revision is published, when a revision found in git is read or
// proves unreadable, and when either is deleted.
func Published() predicate.Predicate {
	type state struct{ published, unread bool }
	stateOf := func(object client.Object) state {
		revision := object.(*packagev1alpha1.PackageRevision)
		return state{revision.Status.PublishTimestamp != nil, packages.IsUnread(revision)}
	}
	return predicate.Funcs{
		CreateFunc: func(e event.CreateEvent) bool { return stateOf(e.Object) != state{} },
		UpdateFunc: func(e event.UpdateEvent) bool { return stateOf(e.ObjectNew) != stateOf(e.ObjectOld) },
		DeleteFunc: func(e event.DeleteEvent) bool { return stateOf(e.Object) != state{} },
	}
}

// stoppedChanged passes when an order starts or stops withholding its revisions from clusters.
func stoppedChanged() predicate.Predicate {
	stateOf := func(object client.Object) string { return gate.Stopped(object.(*changev1alpha1.ChangeOrder)) }
	return predicate.Funcs{
		CreateFunc: func(event.CreateEvent) bool { return false }, // every Space is reconciled after a restart anyway
		UpdateFunc: func(e event.UpdateEvent) bool { return stateOf(e.ObjectOld) != stateOf(e.ObjectNew) },
	}
}

// requestsForRevision maps a revision to the Spaces that use its package.
func requestsForRevision(spaces spaceindex.Index) handler.MapFunc {
	return func(ctx context.Context, object client.Object) (found []reconcile.Request) {
		for _, space := range spaces.Of(ctx, object.(*packagev1alpha1.PackageRevision)) {
			found = append(found, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(&space)})
		}
		return found
	}
}

// requestsForReleased maps an object to the Space that released it.
func requestsForReleased(_ context.Context, object client.Object) []reconcile.Request {
	namespace, name, found := strings.Cut(object.GetAnnotations()[changev1alpha1.SpaceAnnotation], "/")
	if !found {
		return nil
	}
	return []reconcile.Request{{NamespacedName: client.ObjectKey{Namespace: namespace, Name: name}}}
}

func (r *Reconciler) requestsForAllSpaces(ctx context.Context, _ client.Object) []reconcile.Request {
	return requests.ForList[*changev1alpha1.Space](ctx, r.hubClient, &changev1alpha1.SpaceList{}, nil)
}

func (r *Reconciler) requestsForOrder(ctx context.Context, order client.Object) []reconcile.Request {
	return requests.ForList[*changev1alpha1.Space](ctx, r.hubClient, &changev1alpha1.SpaceList{}, nil, client.InNamespace(order.GetNamespace()))
}
