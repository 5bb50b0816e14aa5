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
	// refused says why a failed revision is not rolled back.
	refused string
}

// toDeliver returns what the clusters get: what is accepted, or the revision that it was rolled back to.
func (r *Reconciler) toDeliver(ctx context.Context, app *corev1alpha1.Application, wanted accepted) (accepted, rollback, []problem, error) {
	active := app.Status.Rollback
	if active == nil || active.FromRevision != wanted.revision || app.Spec.OnFailure != corev1alpha1.FailureRollback {
		return wanted, rollback{}, nil, nil
	}
	earlier, refused, err := r.fallback(ctx, app, active.ToRevision)
	if err != nil || refused == "" {
		return earlier, rollback{active: active}, nil, err
	}
	return accepted{}, rollback{}, []problem{{Reason: condition.ReasonRolledBack, Message: fmt.Sprintf("revision %d failed, and %s: change the spec", wanted.revision, refused)}}, nil
}

// fallback builds a stored revision with the present account and deletion protection, or says why it cannot.
func (r *Reconciler) fallback(ctx context.Context, app *corev1alpha1.Application, number int64) (accepted, string, error) {
	known := r.memory.Of(app.UID)
	if known.fallback.isOf(app) && known.fallback.revision == number {
		return known.fallback.accepted, "", nil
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
	made := accepted{revision: number}
	if err := made.build(builder); err != nil {
		return accepted{}, "", err
	}
	known.fallback = &build{app.Generation, app.Spec.ServiceAccountName, made}
	return made, "", nil
}

// decideRollback begins a rollback if the rollout of a revision has failed. named is the account that the spec names.
func (r *Reconciler) decideRollback(ctx context.Context, app *corev1alpha1.Application, named string, plan rollout.Plan, found *outcome) (rollback, error) {
	before := app.Status.Rollout
	if app.Spec.OnFailure != corev1alpha1.FailureRollback || app.Spec.Paused || before == nil || before.StableRevision == found.revision ||
		!rollout.TooManyFailures(plan.Strategy, found.progress.Members) {
		return rollback{}, nil
	}
	refused, err := r.refuseRollback(ctx, app, named, before.StableRevision)
	if err != nil || refused != "" {
		return rollback{refused: refused}, err
	}
	counted := newTally(found.progress)
	failed := counted.byPhase[rollout.Failed]
	return rollback{begins: true, active: &corev1alpha1.ApplicationRollback{
		FromRevision: found.revision, ToRevision: before.StableRevision, Failed: int32(len(failed)), Time: metav1.NewTime(r.now()).Rfc3339Copy(),
		Message: condition.Message("it failed on " + rollout.Quoted(failed) + cmp.Or(knownCause(app, failed), because(counted, rollout.Failed))),
	}}, nil
}

// knownCause is what an agent has said about the failure. After the rollback, nobody can ask any more.
func knownCause(app *corev1alpha1.Application, failed []string) string {
	for _, reading := range app.Status.UnhealthyComponents {
		if reading.Cause != "" && slices.Contains(failed, reading.Cluster) {
			return fmt.Sprintf(": %s on %s: %s", reading.Component, reading.Cluster, strings.TrimSuffix(reading.Cause, "."))
		}
	}
	return ""
}

func (r *Reconciler) refuseRollback(ctx context.Context, app *corev1alpha1.Application, named string, stable int64) (string, error) {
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
	if content != nil && content.ServiceAccountName != named { // that could give back permissions that were taken away
		return fmt.Sprintf("revision %d has another serviceAccountName", stable), nil
	}
	_, refused, err := r.fallback(ctx, app, stable)
	return refused, err
}

// hurry lets the clusters that have the failed revision return without waiting for their turn.
func hurry(plan *rollout.Plan, works rollout.Works, to int64) {
	for i := range plan.Members {
		member, wanted := &plan.Members[i], plan.Members[i].Objects
		if wanted == nil {
			wanted = plan.Objects
		}
		there := works[member.Cluster]
		member.Urgent = len(there) > 0 && len(there) < len(wanted) && member.Variant == "" || slices.ContainsFunc(there, func(work dispatch.Work) bool {
			return revisions.RevisionOf(work) > to && !isWanted(work, wanted)
		})
	}
}

// setRollback corrects a status that was computed for the revision that is delivered. Until the spec changes, the Application is not ready
// and its latest revision does not become stable, however healthy the clusters are.
func setRollback(next *corev1alpha1.ApplicationStatus, app *corev1alpha1.Application, found outcome) {
	if found.rejected != nil {
		return
	}
	state, set := found.rollback, setter(next, app.Generation)
	next.Rollback = state.active
	if state.refused != "" {
		for _, one := range next.Conditions {
			if one.Type == condition.RolledOut {
				set(one.Type, one.Status, one.Reason, strings.TrimSuffix(one.Message, ".")+"; it is not rolled back, because "+state.refused)
			}
		}
	}
	if state.active == nil {
		return
	}
	counted, back := *next.Rollout, state.active
	clusters := next.Counts.Clusters
	failed := min(back.Failed, clusters-counted.Offline)
	next.Rollout = &corev1alpha1.ApplicationRollout{
		Revision: back.FromRevision, StableRevision: back.ToRevision, Failed: failed, Waiting: clusters - counted.Offline - failed, Offline: counted.Offline,
	}
	message := fmt.Sprintf("revision %d is rolled back to revision %d until the next change: %s", back.FromRevision, back.ToRevision, back.Message)
	if !state.begins {
		message += fmt.Sprintf("; revision %d is healthy on %d of %s", back.ToRevision, counted.Healthy, condition.Count(int(clusters), "cluster"))
	}
	for _, typ := range []string{condition.Dispatched, condition.RolledOut, condition.Ready} {
		set(typ, metav1.ConditionFalse, condition.ReasonRolledBack, message)
	}
	for i, one := range next.Conditions { // they were true a moment ago, for the delivered revision
		if before := meta.FindStatusCondition(app.Status.Conditions, one.Type); before != nil && before.Status == one.Status {
			next.Conditions[i].LastTransitionTime = before.LastTransitionTime
		}
	}
}
