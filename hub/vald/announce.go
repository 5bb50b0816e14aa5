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

// withWarnings adds the condition that holds all warnings. It comes with the first one, and stays.
func withWarnings(status valdv1.ValdOperatorReleaseStatus, found findings) valdv1.ValdOperatorReleaseStatus {
	const most = 20
	warnings := found.warnings
	if warnings == nil || len(warnings) == 0 && !hasWarningCondition(status.Conditions) {
		return status
	}
	next := metav1.Condition{
		Status: metav1.ConditionFalse, Reason: condition.ReasonAccepted, Message: "there are no warnings",
		ObservedGeneration: found.Generation, LastTransitionTime: found.Time,
	}
	if len(warnings) > 0 {
		text := strings.Join(warnings[:min(len(warnings), most)], "; ")
		if len(warnings) > most {
			text += fmt.Sprintf("; and %d more", len(warnings)-most)
		}
		next.Status, next.Reason, next.Message = metav1.ConditionTrue, condition.ReasonWarned, condition.Message(text)
	}
	setWarningCondition(&status.Conditions, next)
	return status
}

// deletingStatus names the clusters that are waited for.
func deletingStatus(vor *valdv1.ValdOperatorRelease, left []dispatch.Work, now metav1.Time) valdv1.ValdOperatorReleaseStatus {
	next := *vor.Status.DeepCopy()
	next.ObservedGeneration, next.Phase = vor.Generation, condition.WaitingCreateVrs
	clusters := sets.New[string]()
	for _, work := range left {
		clusters.Insert(work.Cluster)
	}
	meta.SetStatusCondition(&next.Conditions, metav1.Condition{
		Type: condition.WaitingCreateVrs, Status: metav1.ConditionFalse, Reason: condition.ReasonDeleting,
		Message: "waiting for Vald to be deleted from " + rollout.Quoted(sets.List(clusters)), ObservedGeneration: vor.Generation, LastTransitionTime: now,
	})
	return next
}

// significant tells a change of state from a change of counts.
func significant(before, next valdv1.ValdOperatorReleaseStatus) bool {
	return before.ObservedGeneration != next.ObservedGeneration || before.Phase != next.Phase || owner.Differ(before.Conditions, next.Conditions)
}

// announce tells people of a phase that was completed, that failed, or that waits for them, and of new warnings.
func (r *Reconciler) announce(before valdv1.ValdOperatorReleaseStatus, vor *valdv1.ValdOperatorRelease) {
	for _, typ := range []string{vor.Status.Phase, condition.SpecWarnings} {
		now, old := meta.FindStatusCondition(vor.Status.Conditions, typ), meta.FindStatusCondition(before.Conditions, typ)
		if now == nil || now.Reason == condition.ReasonProgressing || now.Reason == condition.ReasonDeleting || now.Reason == condition.ReasonAccepted {
			continue
		}
		if old != nil && old.Reason == now.Reason && old.ObservedGeneration == now.ObservedGeneration && before.Phase == vor.Status.Phase {
			continue
		}
		kind := corev1.EventTypeWarning
		if now.Reason == condition.ReasonSucceeded || now.Reason == condition.ReasonPending {
			kind = corev1.EventTypeNormal
		}
		r.recorder.Event(vor, kind, now.Reason, typ+": "+now.Message)
	}
}

// warnOfFewerAgents: what an agent holds is gone with it, as far as no other one holds a copy.
func (r *Reconciler) warnOfFewerAgents(vor *valdv1.ValdOperatorRelease, outcomes []outcome) {
	clusters, example := 0, outcome{}
	for _, one := range outcomes {
		if one.fewer != "" {
			clusters++
			example = one
		}
	}
	if clusters > 0 {
		r.recorder.Eventf(vor, corev1.EventTypeWarning, condition.ReasonFewerAgents,
			"The number of agents decreases on %s, on %s %s: vectors without a copy on a remaining agent are lost", condition.Count(clusters, "cluster"), example.Cluster, example.fewer)
	}
}
