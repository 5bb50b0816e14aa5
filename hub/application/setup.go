package application

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	workv1 "open-cluster-management.io/api/work/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/dispatch/ocm"
	dependencygraph "wheelwright.dev/wheelwright/hub/internal/dependencies"
	"wheelwright.dev/wheelwright/hub/internal/startup"
	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/platform/capability"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/requests"
)

// Options configures Setup.
type Options struct {
	Engine  *rollout.Engine
	Checker Checker
	// Diagnostics may be nil. Statuses have no causes then.
	Diagnostics Diagnostics
	// DefaultServiceAccount is used by Applications that specify none. If empty, they have the agent's permissions.
	DefaultServiceAccount string
	// Protection is for Applications that do not set their own.
	Protection Protection
	// HealthRules apply to every component, after its own. They may be nil.
	HealthRules *[]corev1alpha1.HealthRule
	// Secrets may be nil. Statuses do not report on Secrets then.
	Secrets Secrets
	// Workers is how many Applications are reconciled at a time.
	Workers int
	// KeyChanges receives an event whenever works must be re-signed.
	KeyChanges <-chan event.GenericEvent
}

// Setup adds the controller to the hub's manager.
func Setup(mgr ctrl.Manager, options Options) error {
	r := &Reconciler{
		hubClient: mgr.GetClient(), hubReader: mgr.GetAPIReader(), engine: options.Engine, checker: options.Checker,
		recorder: mgr.GetEventRecorderFor("wheelwright-hub"), now: time.Now, diagnostics: options.Diagnostics,
		defaultAccount: options.DefaultServiceAccount, protection: options.Protection, secrets: options.Secrets, healthRules: ptr.Deref(options.HealthRules, nil),
		writer: owner.NewWriter[*corev1alpha1.Application](mgr.GetClient(), ownerKind, corev1alpha1.ApplicationFinalizer, time.Now),
	}
	if err := mgr.GetFieldIndexer().IndexField(context.Background(), &corev1alpha1.Application{}, afterIndex, retiresAfter); err != nil {
		return fmt.Errorf("indexing retiring Applications: %w", err)
	}
	if err := mgr.GetFieldIndexer().IndexField(context.Background(), &corev1alpha1.Application{}, claimsIndex, mayReadClaims); err != nil {
		return fmt.Errorf("indexing Applications that read claims: %w", err)
	}
	if err := mgr.GetFieldIndexer().IndexField(context.Background(), &corev1alpha1.Application{}, spaceIndex, spaceUID); err != nil {
		return fmt.Errorf("indexing Applications by Space: %w", err)
	}
	var err error
	if r.graph, err = dependencygraph.New(context.Background(), mgr.GetFieldIndexer(), mgr.GetClient()); err != nil {
		return err
	}
	enqueueAll, enqueueForCluster := handler.EnqueueRequestsFromMapFunc(r.everyApplication), handler.EnqueueRequestsFromMapFunc(r.requestsForCluster)
	relabelled := predicate.LabelChangedPredicate{} // or joined, or gone: any Application may select the cluster now
	applications := ctrl.NewControllerManagedBy(mgr).
		Named("application").
		For(&corev1alpha1.Application{}, builder.WithPredicates(predicate.Or(predicate.GenerationChangedPredicate{}, holdChanged()))).
		Watches(&corev1alpha1.Application{}, handler.EnqueueRequestsFromMapFunc(r.retiringAfter)).
		Watches(&workv1.ManifestWork{}, handler.EnqueueRequestsFromMapFunc(r.ownerOfWork)).
		Watches(&workv1.ManifestWork{}, handler.EnqueueRequestsFromMapFunc(r.freedByWork), builder.WithPredicates(owner.OnlyDeletes())).
		Watches(&clusterv1.ManagedCluster{}, enqueueAll, builder.WithPredicates(relabelled, startup.SkipInitialList())).
		Watches(&clusterv1.ManagedCluster{}, enqueueForCluster, builder.WithPredicates(owner.ClusterChanged(capability.ClaimOf), predicate.Not[client.Object](relabelled))).
		Watches(&clusterv1.ManagedCluster{}, handler.EnqueueRequestsFromMapFunc(r.readersOfClaims), builder.WithPredicates(claimsChanged())).
		Watches(&addonv1alpha1.ManagedClusterAddOn{}, enqueueForCluster, builder.WithPredicates(owner.AddonChanged())).
		Watches(&clusterv1beta2.ManagedClusterSet{}, enqueueAll, builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		Watches(&clusterv1beta2.ManagedClusterSetBinding{}, handler.EnqueueRequestsFromMapFunc(r.applicationsIn), builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		Watches(&clusterv1beta1.PlacementDecision{}, handler.EnqueueRequestsFromMapFunc(r.applicationsIn)).
		Watches(&corev1alpha1.TraitDefinition{}, handler.EnqueueRequestsFromMapFunc(r.usersOfDefinition), builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		Watches(&corev1alpha1.WorkflowStepDefinition{}, handler.EnqueueRequestsFromMapFunc(r.usersOfDefinition), builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		Watches(&corev1alpha1.ComponentDefinition{}, handler.EnqueueRequestsFromMapFunc(r.usersOfDefinition), builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		Watches(&corev1alpha1.WorkflowRequest{}, handler.EnqueueRequestsFromMapFunc(r.requestsForDriftPause)).
		WatchesRawSource(r.engine.HandoverSource()).
		WatchesRawSource(source.Channel(options.KeyChanges, enqueueAll)).
		WithOptions(controller.Options{MaxConcurrentReconciles: options.Workers})
	r.watchDependencies(applications)
	if options.Secrets != nil {
		applications.WatchesRawSource(options.Secrets)
	}
	if options.DefaultServiceAccount != "" {
		applications.WatchesMetadata(&corev1.Namespace{}, handler.EnqueueRequestsFromMapFunc(r.applicationsOf), builder.WithPredicates(predicate.LabelChangedPredicate{}))
	}
	if err := applications.Complete(r.reportErrors(r.Reconcile)); err != nil {
		return fmt.Errorf("setting up the application controller: %w", err)
	}
	return nil
}

// ownerOfWork maps a work to the Application that it is for, and a cluster's answer to those that wait for one.
func (r *Reconciler) ownerOfWork(ctx context.Context, work client.Object) []reconcile.Request {
	if dispatch.IsDefinitions(work) {
		return r.usersOfSharedDefinitions(ctx, work)
	}
	r.engine.NoticeWork(work)
	work = r.parentOf(ctx, work)
	if asker, ok := ocm.Asker(work); ok {
		r.engine.Notice(asker, rollout.Change{Cluster: work.GetNamespace()})
		return []reconcile.Request{{NamespacedName: asker}}
	}
	if len(owner.OfWork(dispatch.AddonOwner, work)) > 0 {
		return r.engine.Awaiting(work)
	}
	requests := owner.OfWork(ownerKind, work)
	for _, request := range requests {
		change := rollout.Change{Cluster: work.GetNamespace(), Work: work.GetName()}
		r.engine.Notice(request.NamespacedName, change)
		r.engine.NoticeWorkOf(request.NamespacedName, change)
	}
	return requests
}

// requestsForCluster maps a ManagedCluster or its addon to the Applications that select the cluster or have works on
// it.
func (r *Reconciler) requestsForCluster(_ context.Context, object client.Object) []reconcile.Request {
	return r.engine.Concerned(cmp.Or(object.GetNamespace(), object.GetName()))
}

// freedByWork maps a deleted work to the Applications that need its namespace, or that conflicted with its name.
func (r *Reconciler) freedByWork(ctx context.Context, work client.Object) []reconcile.Request {
	keep := hasClaimConflict
	if work.GetLabels()[dispatch.KindLabel] == dispatch.KindNamespace {
		keep = nil
	}
	return r.list(ctx, keep, client.InNamespace(work.GetLabels()[dispatch.NamespaceLabel]))
}

func (r *Reconciler) everyApplication(ctx context.Context, _ client.Object) []reconcile.Request {
	return r.list(ctx, nil)
}

func (r *Reconciler) applicationsIn(ctx context.Context, object client.Object) []reconcile.Request {
	return r.list(ctx, nil, client.InNamespace(object.GetNamespace()))
}

// usersOfDefinition maps a definition to the Applications that lock it, or whose newest spec may be waiting for it.
func (r *Reconciler) usersOfDefinition(ctx context.Context, definition client.Object) []reconcile.Request {
	return r.list(ctx, func(app *corev1alpha1.Application) bool {
		return app.Status.AcceptedGeneration != app.Generation || slices.ContainsFunc(locksOf(app.Status).all(), func(lock corev1alpha1.DefinitionLock) bool {
			return lock.Name == definition.GetName()
		})
	})
}

func (r *Reconciler) list(ctx context.Context, keep func(*corev1alpha1.Application) bool, options ...client.ListOption) []reconcile.Request {
	listed := requests.ForList(ctx, r.hubClient, &corev1alpha1.ApplicationList{}, keep, options...)
	r.engine.NoticeAll(listed)
	return listed
}

// hasClaimConflict reports whether another owner holds one of the Application's works.
func hasClaimConflict(app *corev1alpha1.Application) bool {
	return slices.ContainsFunc(app.Status.UnhealthyComponents, func(entry corev1alpha1.ComponentReading) bool {
		return entry.Reason == condition.ReasonClaimed
	})
}
