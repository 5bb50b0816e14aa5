package packages

import (
	"context"
	"fmt"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/engine"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/hub/packages/merge"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	"wheelwright.dev/wheelwright/internal/platform/bytecache"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Options configures Setup.
type Options struct {
	// Workers is how many revisions are reconciled at a time.
	Workers int
	// Runtime has the functions that packages can use.
	Runtime function.Runtime
	// GitDir is the directory for local copies of git repositories. Its existing contents are deleted.
	GitDir string
	// Guard decides what can be published. It may be nil.
	Guard engine.Guard
	// InsecureGit allows git repositories without TLS, for tests and demonstrations.
	InsecureGit bool
	// Remotes are shared with other controllers. If it is nil, Setup creates its own from GitDir and InsecureGit.
	Remotes *git.Remotes
}

// Setup adds the controllers of packages to the hub's manager.
func Setup(ctx context.Context, mgr ctrl.Manager, options Options) error {
	if err := addIndexes(ctx, mgr.GetFieldIndexer()); err != nil {
		return err
	}
	store := &contents{hubClient: mgr.GetClient(), hubReader: mgr.GetAPIReader(), recent: bytecache.New[recentKey, content.Files](maxRecent)}
	remotes, err := options.Remotes, error(nil)
	if remotes == nil {
		if remotes, err = git.NewRemotes(options.GitDir, options.InsecureGit); err != nil {
			return err
		}
	}
	remotes.Limit(options.Workers * 3 / 4) // reserve workers for packages that need no git server
	gitStore := &gitPackages{hubClient: mgr.GetClient(), hubReader: mgr.GetAPIReader(), remotes: remotes, now: time.Now}
	tasks := task.Handler{Source: &source{hubClient: mgr.GetClient(), contents: store, git: gitStore}, Runtime: options.Runtime, Merges: merge.NewCache()}
	r := &Reconciler{hubClient: mgr.GetClient(), engine: &engine.Engine{Tasks: tasks, Store: store, Git: gitStore, Guard: options.Guard}, git: gitStore, now: time.Now}
	if err := mgr.Add(&collector{contents: store, after: collectAfter, every: collectEvery}); err != nil {
		return fmt.Errorf("adding the garbage collector for package contents: %w", err)
	}
	err = ctrl.NewControllerManagedBy(mgr).
		Named("packagerevision").
		For(&v1alpha1.PackageRevision{}, builder.WithPredicates(predicate.GenerationChangedPredicate{}, predicate.Funcs{DeleteFunc: func(e event.DeleteEvent) bool {
			r.written.Forget(e.Object.GetUID())
			return false
		}})).
		Watches(&v1alpha1.PackageRevision{}, handler.EnqueueRequestsFromMapFunc(r.requestsForRelated), builder.WithPredicates(affectsOtherRevisions())).
		Watches(&v1alpha1.Repository{}, handler.EnqueueRequestsFromMapFunc(r.requestsForRepository), builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		WithOptions(controller.Options{MaxConcurrentReconciles: options.Workers}).
		Complete(r)
	if err != nil {
		return fmt.Errorf("setting up the package controller: %w", err)
	}
	err = ctrl.NewControllerManagedBy(mgr).
		Named("repository").
		For(&v1alpha1.Repository{}, builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		Watches(&v1alpha1.PackageRevision{}, handler.EnqueueRequestsFromMapFunc(repositoryRequest), builder.WithPredicates(isPublished())).
		WithOptions(controller.Options{MaxConcurrentReconciles: options.Workers}). // an unresponsive server must not block other repositories
		Complete(&RepositoryReconciler{hubClient: mgr.GetClient(), hubReader: mgr.GetAPIReader(), git: gitStore})
	if err != nil {
		return fmt.Errorf("setting up the Repository controller: %w", err)
	}
	return nil
}

func repositoryRequest(_ context.Context, object client.Object) []reconcile.Request {
	revision := object.(*v1alpha1.PackageRevision)
	return []reconcile.Request{{NamespacedName: client.ObjectKey{Namespace: revision.Namespace, Name: revision.Spec.Repository}}}
}

// isPublished passes when a revision is published, when a published revision is deleted, and when a revision loses its
// number, for example to a tag in git.
func isPublished() predicate.Predicate {
	published := func(object client.Object) bool {
		return packagerevision.IsPublished(object.(*v1alpha1.PackageRevision))
	}
	return predicate.Funcs{
		CreateFunc: func(e event.CreateEvent) bool { return published(e.Object) },
		UpdateFunc: func(e event.UpdateEvent) bool {
			lost := e.ObjectNew.(*v1alpha1.PackageRevision).Status.Revision < e.ObjectOld.(*v1alpha1.PackageRevision).Status.Revision
			return lost || published(e.ObjectNew) && !published(e.ObjectOld)
		},
		DeleteFunc: func(e event.DeleteEvent) bool { return published(e.Object) },
	}
}

// affectsOtherRevisions passes the changes that other revisions depend on.
func affectsOtherRevisions() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, after := e.ObjectOld.(*v1alpha1.PackageRevision), e.ObjectNew.(*v1alpha1.PackageRevision)
		return before.Status.Lifecycle != after.Status.Lifecycle || before.Status.Upstream != after.Status.Upstream ||
			before.Status.Tasks != after.Status.Tasks || len(before.Spec.Tasks) != len(after.Spec.Tasks)
	}}
}

func (r *Reconciler) requestsForRepository(ctx context.Context, repository client.Object) []reconcile.Request {
	found, err := list(ctx, r.hubClient, repository.GetNamespace(), byRepository, repository.GetName())
	if err != nil { // only a cache that is shutting down fails to list
		return nil
	}
	requests := make([]reconcile.Request, len(found))
	for i := range found {
		requests[i].NamespacedName = client.ObjectKeyFromObject(&found[i])
	}
	return requests
}
