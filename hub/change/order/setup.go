package order

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	workv1 "open-cluster-management.io/api/work/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/internal/spaceindex"
	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/packages/approval"
	"wheelwright.dev/wheelwright/internal/platform/promquery"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/requests"
)

// Setup adds the controllers of orders to the hub's manager.
func Setup(mgr ctrl.Manager, dispatcher dispatch.Dispatcher, workers int) error {
	return SetupWithChecks(mgr, dispatcher, workers, nil)
}

// SetupWithChecks is Setup with the Prometheus servers that checks may query.
func SetupWithChecks(mgr ctrl.Manager, dispatcher dispatch.Dispatcher, workers int, servers *promquery.Servers) error {
	spaces, err := spaceindex.New(mgr.GetFieldIndexer(), mgr.GetClient(), "changeorder")
	if err != nil {
		return err
	}
	if err := addIndexes(mgr.GetFieldIndexer()); err != nil {
		return err
	}
	r := &Reconciler{
		spaces:    spaces,
		prober:    &prober{servers: servers, orders: map[types.UID]*queries{}},
		hubClient: Indexed(mgr.GetClient()), hubReader: mgr.GetAPIReader(), engine: rollout.New(dispatcher, rollout.Options{}), now: time.Now,
		writer: owner.NewWriter[*changev1alpha1.ChangeOrder](mgr.GetClient(), "ChangeOrder", changev1alpha1.OrderFinalizer, time.Now),
	}
	err = ctrl.NewControllerManagedBy(mgr).
		Named("changeorder").
		For(&changev1alpha1.ChangeOrder{}, builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		Watches(&changev1alpha1.ChangeOrder{}, handler.EnqueueRequestsFromMapFunc(r.requestsForOrder), builder.WithPredicates(affectsOtherOrders())).
		Watches(&changev1alpha1.Space{}, handler.EnqueueRequestsFromMapFunc(r.requestsForSpace)).
		Watches(&packagev1alpha1.PackageRevision{}, handler.EnqueueRequestsFromMapFunc(r.requestsForRevision), builder.WithPredicates(statusChanged())).
		Watches(&changev1alpha1.ChangeWindow{}, handler.EnqueueRequestsFromMapFunc(r.requestsForAllOrders)).
		Watches(&workv1.ManifestWork{}, handler.EnqueueRequestsFromMapFunc(r.requestsForAnswer)).
		WatchesRawSource(r.prober).
		WithOptions(controller.Options{MaxConcurrentReconciles: workers}).
		Complete(r)
	if err != nil {
		return fmt.Errorf("setting up the ChangeOrder controller: %w", err)
	}
	return setupAutomation(mgr, spaces, workers)
}

// affectsOtherOrders passes the events that other orders of the same Spaces wait for.
func affectsOtherOrders() predicate.Predicate {
	return predicate.Funcs{
		CreateFunc: func(event.CreateEvent) bool { return false },
		UpdateFunc: func(e event.UpdateEvent) bool {
			before, after := e.ObjectOld.(*changev1alpha1.ChangeOrder), e.ObjectNew.(*changev1alpha1.ChangeOrder)
			return before.Status.Phase.HasEnded() != after.Status.Phase.HasEnded() || progressOf(before) != progressOf(after)
		},
	}
}

// statusChanged filters out metadata-only updates.
func statusChanged() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, after := e.ObjectOld.(*packagev1alpha1.PackageRevision), e.ObjectNew.(*packagev1alpha1.PackageRevision)
		return before.Status.ObservedGeneration != after.Status.ObservedGeneration || before.Status.Lifecycle != after.Status.Lifecycle ||
			owner.Differ(before.Status.Conditions, after.Status.Conditions)
	}}
}

// activeOrders returns requests for the unfinished orders in a namespace that match keep.
func (r *Reconciler) activeOrders(ctx context.Context, namespace string, keep func(*changev1alpha1.ChangeOrder) bool) []reconcile.Request {
	return requests.ForList(ctx, r.hubClient, &changev1alpha1.ChangeOrderList{}, func(order *changev1alpha1.ChangeOrder) bool {
		return !order.Status.Phase.HasEnded() && keep(order)
	}, client.InNamespace(namespace))
}

// requestsForSpace maps a Space to its own orders, those of its transitive upstreams, and those that use its workflow.
func (r *Reconciler) requestsForSpace(ctx context.Context, object client.Object) []reconcile.Request {
	space := object.(*changev1alpha1.Space)
	lineage := lineageOf(ctx, r.hubClient, space)
	return r.activeOrders(ctx, space.Namespace, func(order *changev1alpha1.ChangeOrder) bool {
		return slices.Contains(lineage, order.Spec.Space) || order.Spec.Workflow.Space == space.Name
	})
}

// lineageOf returns the names of a Space and its transitive upstreams.
func lineageOf(ctx context.Context, cached client.Reader, space *changev1alpha1.Space) []string {
	const maxDepth = 100 // guards against upstream cycles
	lineage := []string{space.Name}
	for upstream := space.Spec.Upstream; upstream != "" && len(lineage) < maxDepth; {
		lineage = append(lineage, upstream)
		next := &changev1alpha1.Space{}
		if cached.Get(ctx, client.ObjectKey{Namespace: space.Namespace, Name: upstream}, next) != nil {
			break
		}
		upstream = next.Spec.Upstream
	}
	return lineage
}

// requestsForRevision maps a revision to the order that created it, or to the orders of the Spaces that use its
// package.
func (r *Reconciler) requestsForRevision(ctx context.Context, object client.Object) []reconcile.Request {
	revision := object.(*packagev1alpha1.PackageRevision)
	if name := revision.Labels[changev1alpha1.OrderLabel]; name != "" && revision.Status.PublishTimestamp == nil {
		return []reconcile.Request{{NamespacedName: client.ObjectKey{Namespace: revision.Namespace, Name: name}}}
	}
	if revision.Status.PublishTimestamp == nil && approval.Reason(revision) == "" {
		return nil
	}
	return mapSpacesOf(ctx, r.spaces, revision, r.requestsForSpace)
}

// mapSpacesOf applies mapSpace to each Space that uses the revision's package.
func mapSpacesOf(ctx context.Context, spaces spaceindex.Index, revision *packagev1alpha1.PackageRevision, mapSpace handler.MapFunc) []reconcile.Request {
	var requests []reconcile.Request
	for _, space := range spaces.Of(ctx, revision) {
		requests = append(requests, mapSpace(ctx, &space)...)
	}
	return requests
}

func (r *Reconciler) requestsForOrder(ctx context.Context, object client.Object) []reconcile.Request {
	other := object.(*changev1alpha1.ChangeOrder)
	return r.activeOrders(ctx, other.Namespace, func(order *changev1alpha1.ChangeOrder) bool {
		return order.Name != other.Name && gate.Meet(order, other)
	})
}

func (r *Reconciler) requestsForAllOrders(ctx context.Context, _ client.Object) []reconcile.Request {
	return r.activeOrders(ctx, "", func(*changev1alpha1.ChangeOrder) bool { return true })
}

// requestsForAnswer maps a heartbeat work to the orders that await its answer.
func (r *Reconciler) requestsForAnswer(_ context.Context, work client.Object) []reconcile.Request {
	if len(owner.OfWork(dispatch.AddonOwner, work)) == 0 {
		return nil
	}
	return r.engine.Awaiting(work)
}
