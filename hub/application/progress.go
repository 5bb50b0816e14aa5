package application

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// countRollout counts clusters by their phases. A revision is stable once it is healthy on all clusters that are not offline or blocked.
func countRollout(before *corev1alpha1.ApplicationRollout, result reconcileResult) *corev1alpha1.ApplicationRollout {
	next := &corev1alpha1.ApplicationRollout{Revision: result.revision, Recovering: int32(result.progress.Recovering)}
	if before != nil {
		next.StableRevision = before.StableRevision
	}
	t := result.tally
	next.Healthy, next.Failed, next.Offline = t.count(rollout.Succeeded), t.count(rollout.Failed), t.count(rollout.Offline)
	next.Waiting, next.Updated = t.count(rollout.Waiting)+t.count(rollout.Blocked), next.Healthy+next.Failed+t.count(rollout.Progressing)
	if next.Healthy > 0 && next.Healthy+next.Offline+t.count(rollout.Blocked) == int32(len(result.progress.Members)) {
		next.StableRevision = next.Revision
	}
	if at := result.progress.Next; !at.IsZero() {
		next.NextTime = &metav1.Time{Time: at.Truncate(time.Second)}
	}
	return next
}

// setRolledOut sets the RolledOut condition, which describes the progress and what the rollout is waiting for.
func setRolledOut(set setCondition, app *corev1alpha1.Application, counts corev1alpha1.ApplicationRollout, result reconcileResult) {
	total, t := len(result.progress.Members), result.tally
	blocked := t.firstUnhealthy(rollout.Blocked)
	summary := fmt.Sprintf("revision %d is healthy on %d of %d clusters", counts.Revision, counts.Healthy, total)
	switch {
	case int(counts.Healthy) == total && total > 0:
		set(condition.RolledOut, metav1.ConditionTrue, condition.ReasonReady, summary)
	case app.Spec.Paused && counts.Waiting > 0:
		set(condition.RolledOut, metav1.ConditionFalse, condition.ReasonPaused, summary+"; the rollout is paused by spec.paused")
	case result.progress.Stopped:
		set(condition.RolledOut, metav1.ConditionFalse, condition.ReasonTooManyFailures, fmt.Sprintf(
			"%s; it failed on %s, which exceeds maxFailures, and continues when these recover or the spec changes%s",
			summary, rollout.Quoted(t.byPhase[rollout.Failed]), causeSuffix(t, rollout.Failed)))
	case counts.Updated > counts.Healthy+counts.Failed:
		set(condition.RolledOut, metav1.ConditionFalse, condition.ReasonProgressing, fmt.Sprintf(
			"%s; waiting for %s%s", summary, rollout.Quoted(t.byPhase[rollout.Progressing]), causeSuffix(t, rollout.Progressing)))
	case counts.Failed > 0:
		set(condition.RolledOut, metav1.ConditionFalse, condition.ReasonProgressDeadlineExceeded, fmt.Sprintf(
			"%s; it failed on %s%s", summary, rollout.Quoted(t.byPhase[rollout.Failed]), causeSuffix(t, rollout.Failed)))
	case blocked != nil && t.count(rollout.Waiting) == 0:
		set(condition.RolledOut, metav1.ConditionFalse, blocked.Reading.Reason, fmt.Sprintf(
			"%s; blocked on %s%s", summary, rollout.Quoted(t.byPhase[rollout.Blocked]), causeSuffix(t, rollout.Blocked)))
	case counts.Waiting > 0:
		set(condition.RolledOut, metav1.ConditionFalse, condition.ReasonWaiting, summary+"; the next clusters start when these have been healthy for minSuccessTime")
	case counts.Offline > 0:
		set(condition.RolledOut, metav1.ConditionUnknown, condition.ReasonClustersOffline, fmt.Sprintf(
			"%s; unavailable: %s", summary, rollout.Quoted(t.byPhase[rollout.Offline])))
	default:
		set(condition.RolledOut, metav1.ConditionUnknown, condition.ReasonNoClusters, "no cluster is selected")
	}
}

// causeSuffix returns a message suffix that explains why the first cluster in a phase is not healthy.
func causeSuffix(t *tally, phase rollout.Phase) string {
	status := t.firstUnhealthy(phase)
	if status == nil {
		return ""
	}
	return fmt.Sprintf(": %s on %s: %s", status.Object, status.Cluster, status.Reading.Message)
}
