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

// Setup adds the controller to the hub's manager, which must have that of packages too.
func Setup(mgr ctrl.Manager, workers int) error {
	return SetupWithProtection(mgr, workers, application.Protection{})
}

// SetupWithProtection is Setup with the hub's default for deletion protection.
func SetupWithProtection(mgr ctrl.Manager, workers int, protection application.Protection) error {
	return SetupWithOptions(mgr, Options{Workers: workers, Protection: protection})
}

// Options of SetupWithOptions.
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
		Watches(&changev1alpha1.Space{}, handler.EnqueueRequestsFromMapFunc(r.ofRelated), edited).
		Watches(&packagev1alpha1.PackageRevision{}, handler.EnqueueRequestsFromMapFunc(ofPackage(spaces)), builder.WithPredicates(Published())).
		Watches(&corev1alpha1.Application{}, handler.EnqueueRequestsFromMapFunc(ofReleased)).
		Watches(&valdv1.ValdOperatorRelease{}, handler.EnqueueRequestsFromMapFunc(ofReleased)).
		Watches(&changev1alpha1.ChangeWindow{}, handler.EnqueueRequestsFromMapFunc(r.everySpace)).
		Watches(&changev1alpha1.ChangeOrder{}, handler.EnqueueRequestsFromMapFunc(r.ofOrder), builder.WithPredicates(keeps())).
		WithOptions(controller.Options{MaxConcurrentReconciles: options.Workers}).
		Complete(r)
	if err != nil {
		return fmt.Errorf("setting up the controller of Spaces: %w", err)
	}
	return deletedRevisions{Reconciler: r, spaces: spaces}.setup(mgr)
}

// Published passes that a revision is published, or was found in git and is read or cannot be, and that one of these is gone.
func Published() predicate.Predicate {
	type stage struct{ published, unread bool }
	read := func(object client.Object) stage {
		revision := object.(*packagev1alpha1.PackageRevision)
		return stage{revision.Status.PublishTimestamp != nil, packages.IsUnread(revision)}
	}
	return predicate.Funcs{
		CreateFunc: func(e event.CreateEvent) bool { return read(e.Object) != stage{} },
		UpdateFunc: func(e event.UpdateEvent) bool { return read(e.ObjectNew) != read(e.ObjectOld) },
		DeleteFunc: func(e event.DeleteEvent) bool { return read(e.Object) != stage{} },
	}
}

// keeps passes that an order begins or ends to keep its revisions from clusters.
func keeps() predicate.Predicate {
	read := func(object client.Object) string { return gate.Stopped(object.(*changev1alpha1.ChangeOrder)) }
	return predicate.Funcs{
		CreateFunc: func(event.CreateEvent) bool { return false }, // after a restart, each Space is looked at anyway
		UpdateFunc: func(e event.UpdateEvent) bool { return read(e.ObjectOld) != read(e.ObjectNew) },
	}
}

// ofPackage gives the Spaces whose package a revision is of.
func ofPackage(spaces spaceindex.Index) handler.MapFunc {
	return func(ctx context.Context, object client.Object) (found []reconcile.Request) {
		for _, space := range spaces.Of(ctx, object.(*packagev1alpha1.PackageRevision)) {
			found = append(found, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(&space)})
		}
		return found
	}
}

// ofReleased gives the Space that has released an object.
func ofReleased(_ context.Context, object client.Object) []reconcile.Request {
	namespace, name, found := strings.Cut(object.GetAnnotations()[changev1alpha1.SpaceAnnotation], "/")
	if !found {
		return nil
	}
	return []reconcile.Request{{NamespacedName: client.ObjectKey{Namespace: namespace, Name: name}}}
}

func (r *Reconciler) everySpace(ctx context.Context, _ client.Object) []reconcile.Request {
	return requests.ForList[*changev1alpha1.Space](ctx, r.hubClient, &changev1alpha1.SpaceList{}, nil)
}

func (r *Reconciler) ofOrder(ctx context.Context, order client.Object) []reconcile.Request {
	return requests.ForList[*changev1alpha1.Space](ctx, r.hubClient, &changev1alpha1.SpaceList{}, nil, client.InNamespace(order.GetNamespace()))
}
