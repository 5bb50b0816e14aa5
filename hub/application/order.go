package application

import (
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	clusterv1beta2 "open-cluster-management.io/api/cluster/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	dependencygraph "wheelwright.dev/wheelwright/hub/internal/dependencies"
	"wheelwright.dev/wheelwright/hub/rollout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// watchDependencies adds the events that end a wait for another Application, other than those of its works.
func (r *Reconciler) watchDependencies(controller *builder.Builder) {
	enqueue := func(find handler.MapFunc) handler.EventHandler {
		return handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, object client.Object) []reconcile.Request {
			requests := find(ctx, object)
			r.engine.NoticeAll(requests)
			return requests
		})
	}
	for _, kind := range []client.Object{
		&corev1alpha1.Application{}, &changev1alpha1.Space{}, &packagev1alpha1.PackageRevision{},
		&clusterv1beta1.PlacementDecision{}, &clusterv1beta2.ManagedClusterSetBinding{},
	} {
		controller.Watches(kind, enqueue(r.graph.Affected), builder.WithPredicates(dependencygraph.Changed()))
	}
	controller.Watches(&corev1alpha1.Application{}, enqueue(r.graph.Providers), builder.WithPredicates(dependencygraph.EntriesChanged()))
	controller.Watches(&corev1alpha1.Application{}, enqueue(func(_ context.Context, app client.Object) []reconcile.Request {
		return []reconcile.Request{{NamespacedName: client.ObjectKeyFromObject(app)}}
	}), builder.WithPredicates(dependencygraph.ReleaseChanged()))
}

// checkCycle refuses the spec that closes a cycle. The other members keep theirs, and wait. A dry run has no graph, since its user may
// not read the other Applications.
func (r *Reconciler) checkCycle(ctx context.Context, app *corev1alpha1.Application) ([]problem, error) {
	if len(app.Spec.DependsOn) == 0 || r.graph == nil {
		return nil, nil
	}
	cycle, err := r.graph.Cycle(ctx, app)
	if cycle == "" {
		return nil, err
	}
	return []problem{{Reason: condition.ReasonDependencyCycle, Message: cycle}}, nil
}

// addPrerequisites completes a plan that has its members.
func (r *Reconciler) addPrerequisites(ctx context.Context, app *corev1alpha1.Application, plan *rollout.Plan) (err error) {
	if len(app.Spec.DependsOn) > 0 {
		plan.Prerequisites, err = r.graph.Prerequisites(ctx, app, plan.Members)
	}
	return err
}

// removeInOrder performs a removal, but empties no cluster before the dependents have left it.
func (r *Reconciler) removeInOrder(ctx context.Context, app *corev1alpha1.Application, removal rollout.Removal) (left rollout.Left, err error) {
	removal.Dependents, err = r.heldByDependents(ctx, app, removal.Works, func(cluster string) bool {
		_, isSelected := removal.Wanted[cluster]
		return !isSelected
	})
	if err != nil {
		return left, err
	}
	return r.engine.Remove(ctx, removal)
}

// withDependents adds what blocks the removal to the status of a deleted Application.
func withDependents(status corev1alpha1.ApplicationStatus, held map[string]rollout.Problem) corev1alpha1.ApplicationStatus {
	if len(held) == 0 {
		if removing := meta.FindStatusCondition(status.Conditions, condition.Removing); removing != nil && removing.Reason == condition.ReasonWaitingForDependents {
			meta.RemoveStatusCondition(&status.Conditions, condition.Removing)
		}
		return status
	}
	clusters, set := slices.Sorted(maps.Keys(held)), setter(&status, status.ObservedGeneration)
	message := "on " + rollout.Quoted(clusters) + ", " + held[clusters[0]].Message
	set(condition.Removing, metav1.ConditionTrue, condition.ReasonWaitingForDependents, message)
	set(condition.Ready, metav1.ConditionFalse, condition.ReasonDeleting, message)
	return status
}

// heldByDependents returns the clusters that an Application cannot leave yet, among those that leaves accepts.
func (r *Reconciler) heldByDependents(
	ctx context.Context, app *corev1alpha1.Application, works rollout.Works, leaves func(cluster string) bool,
) (map[string]rollout.Problem, error) {
	isLeavingSome := false
	for cluster := range works {
		isLeavingSome = isLeavingSome || leaves(cluster)
	}
	if r.graph == nil || !isLeavingSome {
		return nil, nil
	}
	dependents, err := r.graph.Dependents(ctx, app)
	if len(dependents) == 0 {
		return nil, err
	}
	return r.engine.HeldByDependents(ctx, ownerOf(app), works, leaves, dependents)
}
