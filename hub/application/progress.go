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
func countRollout(before *corev1alpha1.ApplicationRollout, found outcome) *corev1alpha1.ApplicationRollout {
	next := &corev1alpha1.ApplicationRollout{Revision: found.revision, Recovering: int32(found.progress.Recovering)}
	if before != nil {
		next.StableRevision = before.StableRevision
	}
	t := found.tally
	next.Healthy, next.Failed, next.Offline = t.count(rollout.Succeeded), t.count(rollout.Failed), t.count(rollout.Offline)
	next.Waiting, next.Updated = t.count(rollout.Waiting)+t.count(rollout.Blocked), next.Healthy+next.Failed+t.count(rollout.Progressing)
	if next.Healthy > 0 && next.Healthy+next.Offline+t.count(rollout.Blocked) == int32(len(found.progress.Members)) {
		next.StableRevision = next.Revision
	}
	if at := found.progress.Next; !at.IsZero() {
		next.NextTime = &metav1.Time{Time: at.Truncate(time.Second)}
	}
	return next
}

// setRolledOut says in a sentence how far the rollout is, and what it waits for.
func setRolledOut(set setCondition, app *corev1alpha1.Application, now corev1alpha1.ApplicationRollout, found outcome) {
	all, t := len(found.progress.Members), found.tally
	blocked := t.firstUnhealthy(rollout.Blocked)
	how := fmt.Sprintf("revision %d is healthy on %d of %d clusters", now.Revision, now.Healthy, all)
	switch {
	case int(now.Healthy) == all && all > 0:
		set(condition.RolledOut, metav1.ConditionTrue, condition.ReasonReady, how)
	case app.Spec.Paused && now.Waiting > 0:
		set(condition.RolledOut, metav1.ConditionFalse, condition.ReasonPaused, how+"; the rollout is paused by spec.paused")
	case found.progress.Stopped:
		set(condition.RolledOut, metav1.ConditionFalse, condition.ReasonTooManyFailures, fmt.Sprintf(
			"%s; it failed on %s, which exceeds maxFailures, and continues when these recover or the spec changes%s",
			how, rollout.Quoted(t.byPhase[rollout.Failed]), because(t, rollout.Failed)))
	case now.Updated > now.Healthy+now.Failed:
		set(condition.RolledOut, metav1.ConditionFalse, condition.ReasonProgressing, fmt.Sprintf(
			"%s; waiting for %s%s", how, rollout.Quoted(t.byPhase[rollout.Progressing]), because(t, rollout.Progressing)))
	case now.Failed > 0:
		set(condition.RolledOut, metav1.ConditionFalse, condition.ReasonProgressDeadlineExceeded, fmt.Sprintf(
			"%s; it failed on %s%s", how, rollout.Quoted(t.byPhase[rollout.Failed]), because(t, rollout.Failed)))
	case blocked != nil && t.count(rollout.Waiting) == 0:
		set(condition.RolledOut, metav1.ConditionFalse, blocked.Reading.Reason, fmt.Sprintf(
			"%s; blocked on %s%s", how, rollout.Quoted(t.byPhase[rollout.Blocked]), because(t, rollout.Blocked)))
	case now.Waiting > 0:
		set(condition.RolledOut, metav1.ConditionFalse, condition.ReasonWaiting, how+"; the next clusters start when these have been healthy for minSuccessTime")
	case now.Offline > 0:
		set(condition.RolledOut, metav1.ConditionUnknown, condition.ReasonClustersOffline, fmt.Sprintf(
			"%s; unavailable: %s", how, rollout.Quoted(t.byPhase[rollout.Offline])))
	default:
		set(condition.RolledOut, metav1.ConditionUnknown, condition.ReasonNoClusters, "no cluster is selected")
	}
}

// because says why the first cluster in a phase is not healthy.
func because(t *tally, phase rollout.Phase) string {
	standing := t.firstUnhealthy(phase)
	if standing == nil {
		return ""
	}
	return fmt.Sprintf(": %s on %s: %s", standing.Object, standing.Cluster, standing.Reading.Message)
}
