package source

import (
	"context"
	"fmt"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/hub/internal/spaceindex"
	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/requests"
)

// waitingIndex finds the Spaces that clone their upstream and are not ready.
const waitingIndex = "waitsForUpstream"

// Setup adds the controller to the hub's manager, which must also run the package controller.
func Setup(mgr ctrl.Manager, remotes *git.Remotes, hosts *dependency.Hosts, workers int) (*Reconciler, error) {
	spaces, err := spaceindex.New(mgr.GetFieldIndexer(), mgr.GetClient(), "source")
	if err != nil {
		return nil, err
	}
	if err := mgr.GetFieldIndexer().IndexField(context.Background(), &changev1alpha1.Space{}, waitingIndex, waitsForUpstream); err != nil {
		return nil, fmt.Errorf("indexing Spaces that wait for their upstream: %w", err)
	}
	if err := mgr.GetFieldIndexer().IndexField(context.Background(), &changev1alpha1.Space{}, repoIndex, repoOf); err != nil {
		return nil, fmt.Errorf("indexing Spaces by repository: %w", err)
	}
	r := &Reconciler{hubClient: mgr.GetClient(), hubReader: mgr.GetAPIReader(), spaces: spaces, remotes: remotes, hosts: hosts, downloads: dependency.NewCache()}
	edited := builder.WithPredicates(predicate.Or(predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{}))
	err = ctrl.NewControllerManagedBy(mgr).
		Named("source").
		For(&changev1alpha1.Space{}, edited).
		Watches(&changev1alpha1.Space{}, handler.EnqueueRequestsFromMapFunc(r.requestsForVariant), edited).
		Watches(&changev1alpha1.Space{}, handler.EnqueueRequestsFromMapFunc(r.waitingClones), builder.WithPredicates(buildChanged())).
		Watches(&changev1alpha1.Space{}, handler.Funcs{UpdateFunc: r.onPush}).
		Watches(&packagev1alpha1.PackageRevision{}, handler.EnqueueRequestsFromMapFunc(r.requestsForRevision)).
		Watches(&packagev1alpha1.Repository{}, handler.EnqueueRequestsFromMapFunc(r.requestsForRepository), builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		WatchesRawSource(&r.waker).
		WithOptions(controller.Options{MaxConcurrentReconciles: workers}).
		Complete(r)
	if err != nil {
		return nil, fmt.Errorf("setting up the source controller: %w", err)
	}
	return r, nil
}

func hasSource(space *changev1alpha1.Space) bool {
	return space.Spec.Git != nil || space.Spec.CloneUpstream
}

func waitsForUpstream(object client.Object) []string {
	if space := object.(*changev1alpha1.Space); space.Spec.CloneUpstream && !isReady(space) {
		return []string{"true"}
	}
	return nil
}

// requestsForRevision returns the Spaces of a revision's package. A published revision can also be what a clone waits for.
func (r *Reconciler) requestsForRevision(ctx context.Context, object client.Object) []reconcile.Request {
	revision := object.(*packagev1alpha1.PackageRevision)
	var found []reconcile.Request
	if isPublished(revision) {
		found = r.waitingClones(ctx, revision)
	}
	for _, space := range r.spaces.Of(ctx, revision) {
		if hasSource(&space) {
			found = append(found, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(&space)})
		}
	}
	return found
}

func (r *Reconciler) requestsForRepository(ctx context.Context, repository client.Object) []reconcile.Request {
	return requests.ForList(ctx, r.hubClient, &changev1alpha1.SpaceList{}, hasSource, client.InNamespace(repository.GetNamespace()))
}
