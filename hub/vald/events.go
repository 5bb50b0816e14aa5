package vald

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/hub/rollout"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// withWarnings sets the condition that lists all warnings. It is added with the first warning and never removed.
func withWarnings(status valdv1.ValdOperatorReleaseStatus, result reconcileResult) valdv1.ValdOperatorReleaseStatus {
	const maxWarnings = 20
	warnings := result.warnings
	if warnings == nil || len(warnings) == 0 && !hasWarningCondition(status.Conditions) {
		return status
	}
	next := metav1.Condition{
		Status: metav1.ConditionFalse, Reason: condition.ReasonAccepted, Message: "there are no warnings",
		ObservedGeneration: result.Generation, LastTransitionTime: result.Time,
	}
	if len(warnings) > 0 {
		text := strings.Join(warnings[:min(len(warnings), maxWarnings)], "; ")
		if len(warnings) > maxWarnings {
			text += fmt.Sprintf("; and %d more", len(warnings)-maxWarnings)
		}
		next.Status, next.Reason, next.Message = metav1.ConditionTrue, condition.ReasonWarned, condition.Message(text)
	}
	setWarningCondition(&status.Conditions, next)
	return status
}

// deletingStatus returns a status that names the clusters on which deletion is pending.
func deletingStatus(vor *valdv1.ValdOperatorRelease, remaining []dispatch.Work, now metav1.Time) valdv1.ValdOperatorReleaseStatus {
	next := *vor.Status.DeepCopy()
	next.ObservedGeneration, next.Phase = vor.Generation, condition.WaitingCreateVrs
	clusters := sets.New[string]()
	for _, work := range remaining {
		clusters.Insert(work.Cluster)
	}
	meta.SetStatusCondition(&next.Conditions, metav1.Condition{
		Type: condition.WaitingCreateVrs, Status: metav1.ConditionFalse, Reason: condition.ReasonDeleting,
		Message: "waiting for Vald to be deleted from " + rollout.Quoted(sets.List(clusters)), ObservedGeneration: vor.Generation, LastTransitionTime: now,
	})
	return next
}

// significant reports whether the status changed in more than its counts.
func significant(before, next valdv1.ValdOperatorReleaseStatus) bool {
	return before.ObservedGeneration != next.ObservedGeneration || before.Phase != next.Phase || owner.Differ(before.Conditions, next.Conditions)
}

// recordEvents emits events for a phase that completed, failed or needs user action, and for new warnings.
func (r *Reconciler) recordEvents(before valdv1.ValdOperatorReleaseStatus, vor *valdv1.ValdOperatorRelease) {
	for _, typ := range []string{vor.Status.Phase, condition.SpecWarnings} {
		current, old := meta.FindStatusCondition(vor.Status.Conditions, typ), meta.FindStatusCondition(before.Conditions, typ)
		if current == nil || current.Reason == condition.ReasonProgressing || current.Reason == condition.ReasonDeleting || current.Reason == condition.ReasonAccepted {
			continue
		}
		if old != nil && old.Reason == current.Reason && old.ObservedGeneration == current.ObservedGeneration && before.Phase == vor.Status.Phase {
			continue
		}
		eventType := corev1.EventTypeWarning
		if current.Reason == condition.ReasonSucceeded || current.Reason == condition.ReasonPending {
			eventType = corev1.EventTypeNormal
		}
		r.recorder.Event(vor, eventType, current.Reason, typ+": "+current.Message)
	}
}

// warnAgentScaleDown emits a warning event, because vectors are lost unless a remaining agent has a copy.
func (r *Reconciler) warnAgentScaleDown(vor *valdv1.ValdOperatorRelease, results []clusterResult) {
	clusters, example := 0, clusterResult{}
	for _, result := range results {
		if result.scaleDown != "" {
			clusters++
			example = result
		}
	}
	if clusters > 0 {
		r.recorder.Eventf(vor, corev1.EventTypeWarning, condition.ReasonFewerAgents,
			"The number of agents decreases on %s, on %s %s: vectors without a copy on a remaining agent are lost", condition.Count(clusters, "cluster"), example.Cluster, example.scaleDown)
	}
}
