package application

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// afterIndex finds retiring Applications by the keys of those that they wait for.
const afterIndex = "spec.retirement.after"

// retire takes an Application off its clusters. Its components are not read: until its turn, a cluster keeps what it has.
func (r *Reconciler) retire(ctx context.Context, app *corev1alpha1.Application) (*reconcileResult, error) {
	fleet, err := rollout.ReadFleet(ctx, r.hubClient, app.Namespace)
	if err != nil {
		return nil, err
	}
	works, err := r.engine.Works(ctx, ownerOf(app))
	if err != nil {
		return nil, err
	}
	turns, held, err := r.turns(ctx, app)
	if err != nil {
		return nil, err
	}
	if err := r.announceWanted(ctx, app, nil, nil); err != nil {
		return nil, err
	}
	former := func(ctx context.Context) (rollout.Former, error) { return r.former(ctx, app) }
	progress, failure := r.engine.Roll(ctx, rollout.Plan{Owner: ownerOf(app), Fleet: fleet, Former: former}, works)
	removal := r.newRemoval(app, fleet, works, progress)
	removal.Retirement = &rollout.Retirement{Turns: turns, Final: len(app.Spec.Retirement.After) == 0}
	removal.Policy.Held = cmp.Or(removal.Policy.Held, held)
	left, err := r.removeInOrder(ctx, app, removal)
	return &reconcileResult{retiring: true, left: left, deadline: nextDeadline(progress, left)}, errors.Join(failure, err)
}

// turns reads how far the Applications that stay are on each cluster. While that is unknown for one of them, the retirement is held.
func (r *Reconciler) turns(ctx context.Context, app *corev1alpha1.Application) (turns map[string]rollout.Turn, held *rollout.Problem, err error) {
	turns = map[string]rollout.Turn{}
	for _, key := range staying(app) {
		other := &corev1alpha1.Application{}
		if err := r.hubClient.Get(ctx, key, other); client.IgnoreNotFound(err) != nil {
			return nil, nil, fmt.Errorf("reading Application %s: %w", key, err)
		}
		unknown := &rollout.Problem{Reason: condition.ReasonWaiting, Message: fmt.Sprintf("waiting for Application %s to be accepted and placed", key)}
		if space := app.Labels[changev1alpha1.SpaceUIDLabel]; other.Name == "" ||
			key.Namespace != app.Namespace && (space == "" || other.Labels[changev1alpha1.SpaceUIDLabel] != space) {
			held = unknown
			continue
		}
		_, selection, err := rollout.Select(ctx, r.hubClient, other.Namespace, other.Spec.Placement)
		if err != nil {
			return nil, nil, err
		}
		works, err := r.engine.Works(ctx, ownerOf(other))
		if err != nil {
			return nil, nil, err
		}
		if selection.Problem != nil || other.Status.AcceptedGeneration != other.Generation || other.Spec.Retirement != nil || other.DeletionTimestamp != nil {
			held = unknown
		}
		for _, cluster := range selection.Clusters {
			switch {
			case turns[cluster] == rollout.SuccessorPending || !hasArrived(other, works, cluster):
				turns[cluster] = rollout.SuccessorPending
			case turns[cluster] == rollout.SuccessorArrived || slices.Contains(app.Spec.Retirement.Successors, other.Name):
				turns[cluster] = rollout.SuccessorArrived
			default:
				turns[cluster] = rollout.Shared
			}
		}
	}
	return turns, held, nil
}

// hasArrived reports whether the rollout of an Application has reached a cluster. It need not be healthy there: it may be waiting for objects of
// the Application that retires. Works that a revision does not change are not written for it.
func hasArrived(app *corev1alpha1.Application, works rollout.Works, cluster string) bool {
	rolled, dispatched := app.Status.Rollout, meta.FindStatusCondition(app.Status.Conditions, condition.Dispatched)
	if rolled == nil || dispatched == nil {
		return false
	}
	return works.Reached(cluster, strconv.FormatInt(rolled.Revision, 10)) ||
		len(works[cluster]) > 0 && rolled.Waiting == 0 && dispatched.Reason != dispatch.ReasonAgentOutdated
}

// retiringStatus has only Ready and Removing: the other conditions are about a spec that is not delivered any more.
func retiringStatus(app *corev1alpha1.Application, left rollout.Left) corev1alpha1.ApplicationStatus {
	next := *app.Status.DeepCopy()
	next.ObservedGeneration, next.UnhealthyComponents = app.Generation, nil
	if next.Rollout != nil { // otherwise, no spec was ever accepted
		next.AcceptedGeneration = app.Generation
	}
	next.Counts = corev1alpha1.ApplicationCounts{Retained: int32(left.Retained), Leaving: int32(len(left.Leaving))}
	next.Conditions = slices.DeleteFunc(next.Conditions, func(c metav1.Condition) bool { return c.Type != condition.Ready && c.Type != condition.Removing })
	setRemoval(&next, app, left)
	set := setter(&next, app.Generation)
	switch removing := meta.FindStatusCondition(next.Conditions, condition.Removing); {
	case removing != nil:
		set(condition.Ready, metav1.ConditionFalse, condition.ReasonRetiring, removing.Message)
	case left.Retained > 0:
		set(condition.Ready, metav1.ConditionFalse, condition.ReasonClustersOffline, fmt.Sprintf(
			"it is no longer released, and keeps %s on clusters that are unavailable or not bound to this namespace", condition.Count(left.Retained, "component")))
	default:
		set(condition.Ready, metav1.ConditionFalse, condition.ReasonRetired, "it is no longer released, and is on no cluster")
	}
	return next
}

// staying returns the keys of the Applications that a retirement waits for.
func staying(app *corev1alpha1.Application) []client.ObjectKey {
	if app.Spec.Retirement == nil {
		return nil
	}
	keys := make([]client.ObjectKey, len(app.Spec.Retirement.After))
	for i, name := range app.Spec.Retirement.After {
		keys[i] = client.ObjectKey{Namespace: cmp.Or(app.Spec.Retirement.Namespace, app.Namespace), Name: name}
	}
	return keys
}

func retiresAfter(object client.Object) []string {
	var values []string
	for _, key := range staying(object.(*corev1alpha1.Application)) {
		values = append(values, key.String())
	}
	return values
}

// retiringAfter maps an Application to those whose retirement waits for it.
func (r *Reconciler) retiringAfter(ctx context.Context, app client.Object) []reconcile.Request {
	return r.list(ctx, nil, client.MatchingFields{afterIndex: client.ObjectKeyFromObject(app).String()})
}
