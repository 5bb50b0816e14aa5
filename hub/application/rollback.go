package application

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/internal/revisions"
	"wheelwright.dev/wheelwright/hub/internal/variants"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// rollback is the state of onFailure after a reconcile.
type rollback struct {
	// active is the rollback that is in force, or nil.
	active *corev1alpha1.ApplicationRollback
	// begins is true if it was just decided. Clusters are changed only once it is in the status, so that a restart does not retry the
	// failed revision.
	begins bool
	// refused explains why a failed revision is not rolled back.
	refused string
}

// toDeliver returns the revision to deliver: the accepted one, or the target of an active rollback.
func (r *Reconciler) toDeliver(ctx context.Context, app *corev1alpha1.Application, desired accepted) (accepted, rollback, []problem, error) {
	active := app.Status.Rollback
	if active == nil || active.FromRevision != desired.revision || app.Spec.OnFailure != corev1alpha1.FailureRollback {
		return desired, rollback{}, nil, nil
	}
	earlier, refused, err := r.fallback(ctx, app, active.ToRevision)
	if err != nil || refused == "" {
		return earlier, rollback{active: active}, nil, err
	}
	return accepted{}, rollback{}, []problem{{Reason: condition.ReasonRolledBack, Message: fmt.Sprintf("revision %d failed, and %s: change the spec", desired.revision, refused)}}, nil
}

// fallback builds a stored revision with the current account and deletion protection, or returns why it cannot.
func (r *Reconciler) fallback(ctx context.Context, app *corev1alpha1.Application, number int64) (accepted, string, error) {
	cached := r.memory.Of(app.UID)
	if cached.fallback.matches(app) && cached.fallback.revision == number {
		return cached.fallback.accepted, "", nil
	}
	content, err := revisions.Get(ctx, r.reader().get, app, number)
	if err != nil || content == nil {
		return accepted{}, fmt.Sprintf("revision %d is not stored any more", number), err
	}
	builder, problems, err := r.builderOf(ctx, app, content)
	if err != nil {
		return accepted{}, "", err
	}
	if len(problems) > 0 {
		return accepted{}, fmt.Sprintf("revision %d cannot be built (%s)", number, variants.Summarize(problems).Message), nil
	}
	built := accepted{revision: number}
	if err := built.build(builder); err != nil {
		return accepted{}, "", err
	}
	cached.fallback = &build{app.Generation, app.Spec.ServiceAccountName, built}
	return built, "", nil
}

// decideRollback begins a rollback if the rollout of a revision has failed. specAccount is the account in the spec.
func (r *Reconciler) decideRollback(ctx context.Context, app *corev1alpha1.Application, specAccount string, plan rollout.Plan, result *reconcileResult) (rollback, error) {
	before := app.Status.Rollout
	if app.Spec.OnFailure != corev1alpha1.FailureRollback || app.Spec.Paused || before == nil || before.StableRevision == result.revision ||
		!rollout.TooManyFailures(plan.Strategy, result.progress.Members) {
		return rollback{}, nil
	}
	refused, err := r.refuseRollback(ctx, app, specAccount, before.StableRevision)
	if err != nil || refused != "" {
		return rollback{refused: refused}, err
	}
	counted := newTally(result.progress)
	failed := counted.byPhase[rollout.Failed]
	return rollback{begins: true, active: &corev1alpha1.ApplicationRollback{
		FromRevision: result.revision, ToRevision: before.StableRevision, Failed: int32(len(failed)), Time: metav1.NewTime(r.now()).Rfc3339Copy(),
		Message: condition.Message("it failed on " + rollout.Quoted(failed) + cmp.Or(knownCause(app, failed), causeSuffix(counted, rollout.Failed))),
	}}, nil
}

// knownCause returns the cause that an agent reported. It cannot be queried after the rollback.
func knownCause(app *corev1alpha1.Application, failed []string) string {
	for _, entry := range app.Status.UnhealthyComponents {
		if entry.Cause != "" && slices.Contains(failed, entry.Cluster) {
			return fmt.Sprintf(": %s on %s: %s", entry.Component, entry.Cluster, strings.TrimSuffix(entry.Cause, "."))
		}
	}
	return ""
}

func (r *Reconciler) refuseRollback(ctx context.Context, app *corev1alpha1.Application, specAccount string, stable int64) (string, error) {
	if stable == 0 {
		return "no revision has been healthy everywhere", nil
	}
	if pinned := app.Spec.DefinitionRevision; pinned != nil {
		content, err := revisions.Get(ctx, r.reader().get, app, *pinned)
		if err != nil {
			return "", err
		}
		if content != nil && hasComponentsOf(app, content) {
			return fmt.Sprintf("it is itself a rollback to revision %d", *pinned), nil
		}
	}
	content, err := revisions.Get(ctx, r.reader().get, app, stable)
	if err != nil {
		return "", err
	}
	if content != nil && content.ServiceAccountName != specAccount { // a rollback could restore revoked permissions
		return fmt.Sprintf("revision %d has another serviceAccountName", stable), nil
	}
	_, refused, err := r.fallback(ctx, app, stable)
	return refused, err
}

// markUrgent lets the clusters that have the failed revision return without waiting for their turn.
func markUrgent(plan *rollout.Plan, works rollout.Works, to int64) {
	for i := range plan.Members {
		member, desired := &plan.Members[i], plan.Members[i].Objects
		if desired == nil {
			desired = plan.Objects
		}
		clusterWorks := works[member.Cluster]
		member.Urgent = len(clusterWorks) > 0 && len(clusterWorks) < len(desired) && member.Variant == "" || slices.ContainsFunc(clusterWorks, func(work dispatch.Work) bool {
			return revisions.RevisionOf(work) > to && !isWanted(work, desired)
		})
	}
}

// setRollback corrects a status that was computed for the revision that is delivered. Until the spec changes, the Application is not ready
// and its latest revision does not become stable, however healthy the clusters are.
func setRollback(next *corev1alpha1.ApplicationStatus, app *corev1alpha1.Application, result reconcileResult) {
	if result.rejected != nil {
		return
	}
	state, set := result.rollback, setter(next, app.Generation)
	next.Rollback = state.active
	if state.refused != "" {
		for _, cond := range next.Conditions {
			if cond.Type == condition.RolledOut {
				set(cond.Type, cond.Status, cond.Reason, strings.TrimSuffix(cond.Message, ".")+"; it is not rolled back, because "+state.refused)
			}
		}
	}
	if state.active == nil {
		return
	}
	counted, active := *next.Rollout, state.active
	clusters := next.Counts.Clusters
	failed := min(active.Failed, clusters-counted.Offline)
	next.Rollout = &corev1alpha1.ApplicationRollout{
		Revision: active.FromRevision, StableRevision: active.ToRevision, Failed: failed, Waiting: clusters - counted.Offline - failed, Offline: counted.Offline,
	}
	message := fmt.Sprintf("revision %d is rolled back to revision %d until the next change: %s", active.FromRevision, active.ToRevision, active.Message)
	if !state.begins {
		message += fmt.Sprintf("; revision %d is healthy on %d of %s", active.ToRevision, counted.Healthy, condition.Count(int(clusters), "cluster"))
	}
	for _, typ := range []string{condition.Dispatched, condition.RolledOut, condition.Ready} {
		set(typ, metav1.ConditionFalse, condition.ReasonRolledBack, message)
	}
	for i, cond := range next.Conditions { // they were true a moment ago, for the delivered revision
		if before := meta.FindStatusCondition(app.Status.Conditions, cond.Type); before != nil && before.Status == cond.Status {
			next.Conditions[i].LastTransitionTime = before.LastTransitionTime
		}
	}
}
