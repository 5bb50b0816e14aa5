package application

import (
	"context"
	"slices"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"

	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// lastReconcile is the result of an Application's last full reconcile, which later ones update cluster by cluster.
type lastReconcile struct {
	generation int64
	// hold is the HoldRemovalAnnotation, which changes without a new generation.
	hold   string
	plan   rollout.Plan
	result *reconcileResult
	// expires is when something other than the rollout is due, or zero.
	expires time.Time
	// requeue is when the last reconcile asked to be called again, or zero.
	requeue time.Time
}

// newLastReconcile returns nil while clusters are leaving, since their removal depends on all others.
func newLastReconcile(app *corev1alpha1.Application, plan rollout.Plan, result *reconcileResult) *lastReconcile {
	if len(result.left.Leaving) > 0 {
		return nil
	}
	last := &lastReconcile{
		generation: app.Generation, hold: app.Annotations[corev1alpha1.HoldRemovalAnnotation],
		plan: rollout.Plan{Owner: plan.Owner, Revision: plan.Revision}, result: result, expires: result.retry,
	}
	if !result.deadline.Equal(result.progress.Due) {
		last.expires = result.deadline
	}
	result.tally = newTally(result.progress)
	return last
}

// matches reports whether the Application is unchanged since the last reconcile.
func (l *lastReconcile) matches(app *corev1alpha1.Application) bool {
	return l != nil && l.generation == app.Generation && app.Status.AcceptedGeneration == app.Generation &&
		l.hold == app.Annotations[corev1alpha1.HoldRemovalAnnotation]
}

// explains reports whether the cause of a reconcile is known: recorded changes, or the requeue that the previous one asked for.
func (l *lastReconcile) explains(changed []rollout.Change, now time.Time) bool {
	return (l.expires.IsZero() || now.Before(l.expires)) && (len(changed) > 0 || !l.requeue.IsZero() && !now.Before(l.requeue))
}

// reconcileChanges reconciles only the clusters that have changed or are due. It returns nil if a full reconcile is needed.
func (r *Reconciler) reconcileChanges(ctx context.Context, app *corev1alpha1.Application, changed []rollout.Change, all bool) *reconcileResult {
	cached := r.memory.Of(app.UID)
	last := cached.last
	if all || !last.matches(app) || !last.explains(changed, r.now()) {
		return nil
	}
	// A new sibling causes no event here, but it may take over objects on the clusters that the rollout reaches next.
	if siblings, err := r.siblings(ctx, app); err != nil || !slices.Equal(siblings, cached.siblings) {
		return nil
	}
	if !r.now().Before(last.requeue) {
		last.requeue = time.Time{}
	}
	result := last.result
	wasStopped, failuresChanged := result.progress.Stopped, false
	if enough, err := r.engine.UpdateProgress(ctx, last.plan, &result.progress, changed); !enough || err != nil {
		return nil // the full reconcile retries, and reports the error if it persists
	}
	for _, i := range result.progress.Updated {
		member := result.progress.Members[i]
		fails, failed := member.Phase == rollout.Failed, result.tally.clusters[member.Cluster].phase == rollout.Failed
		failuresChanged = failuresChanged || fails && !failed || failed && !fails && result.rollback.refused != ""
		result.tally.set(member.Cluster, member.Phase, result.progress.ObjectStatusesOf(i))
	}
	if failuresChanged || result.progress.Stopped != wasStopped {
		return nil // it may have to be rolled back, or a refused rollback is no longer needed
	}
	result.deadline = rollout.Earlier(last.expires, result.progress.Due)
	return result
}

// requeue asks for a reconcile after a wait or at a deadline, and records the time so that it need not be a full one.
func (r *Reconciler) requeue(app *corev1alpha1.Application, wait time.Duration, deadline time.Time) ctrl.Result {
	now := r.now()
	result := owner.Requeue(wait, deadline, now)
	if last := r.memory.Of(app.UID).last; last != nil && result.RequeueAfter > 0 {
		last.requeue = rollout.Earlier(last.requeue, now.Add(result.RequeueAfter)) // the queue keeps the earliest
	}
	return result
}
