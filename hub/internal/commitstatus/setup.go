package commitstatus

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/hub/internal/githost"
	"wheelwright.dev/wheelwright/hub/internal/spaceindex"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Setup adds the controller to the hub's manager, which must also run the package controller. insecure allows APIs without TLS.
func Setup(mgr ctrl.Manager, insecure bool, workers int) error {
	spaces, err := spaceindex.New(mgr.GetFieldIndexer(), mgr.GetClient(), "commitstatus")
	if err != nil {
		return err
	}
	r := &reconciler{hubClient: mgr.GetClient(), spaces: spaces, sender: sender{hubReader: mgr.GetAPIReader(), clients: githost.NewClients(insecure), now: time.Now}}
	err = ctrl.NewControllerManagedBy(mgr).
		Named("commitstatus").
		Watches(&changev1alpha1.Space{}, handler.EnqueueRequestsFromMapFunc(r.requestsForSpace)).
		Watches(&changev1alpha1.ChangeOrder{}, handler.EnqueueRequestsFromMapFunc(r.requestsForOrder)).
		Watches(&packagev1alpha1.PackageRevision{}, handler.EnqueueRequestsFromMapFunc(r.requestsForRevision)).
		WithOptions(controller.Options{MaxConcurrentReconciles: workers}).
		Complete(r)
	if err != nil {
		return fmt.Errorf("setting up the commit status controller: %w", err)
	}
	return nil
}

// requestsForSpace maps a Space to itself and its upstreams, if they report statuses or still have a report.
func (r *reconciler) requestsForSpace(ctx context.Context, object client.Object) (found []reconcile.Request) {
	seen := sets.New[string]()
	for space := object.(*changev1alpha1.Space); space != nil && !seen.Has(space.Name); space = r.cached(ctx, space.Namespace, space.Spec.Upstream) {
		if seen.Insert(space.Name); isEnabled(space) || space.Status.CommitStatus != nil {
			found = append(found, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(space)})
		}
	}
	return found
}

func (r *reconciler) requestsForOrder(ctx context.Context, order client.Object) []reconcile.Request {
	if base := r.cached(ctx, order.GetNamespace(), order.(*changev1alpha1.ChangeOrder).Spec.Space); base != nil {
		return r.requestsForSpace(ctx, base)
	}
	return nil
}

func (r *reconciler) requestsForRevision(ctx context.Context, revision client.Object) (found []reconcile.Request) {
	spaces := r.spaces.Of(ctx, revision.(*packagev1alpha1.PackageRevision))
	for i := range spaces {
		found = append(found, r.requestsForSpace(ctx, &spaces[i])...)
	}
	return found
}

// cached returns nil for a Space that is missing. It is reconciled when it appears.
func (r *reconciler) cached(ctx context.Context, namespace, name string) *changev1alpha1.Space {
	space := &changev1alpha1.Space{}
	if name == "" || r.hubClient.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, space) != nil {
		return nil
	}
	return space
}

func isEnabled(space *changev1alpha1.Space) bool {
	return space.Spec.Git != nil && space.Spec.Git.CommitStatus != nil
}
