package component

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// defaultProgressDeadline applies if spec.progressDeadlineSeconds is unset.
const defaultProgressDeadline = 10 * time.Minute

// progress determines the Progressing and Stalled conditions.
type progress struct {
	// status is the condition that is True, or "" if the Component is Ready.
	status          string
	reason, message string
	// since is when the progress deadline started counting, or zero.
	since time.Time
}

// progress derives the progress from the result of the pipeline.
func (p *pass) progress(ready metav1.Condition, exportsError error) progress {
	switch {
	case ready.Status == metav1.ConditionTrue:
		return progress{reason: condition.ReasonReady, message: ready.Message}
	case p.halt != nil && p.halt.waits:
		return progress{status: condition.Progressing, reason: condition.ReasonWaiting, message: ready.Message}
	case exportsError != nil, p.halt != nil && p.halt.err == nil && !isTransient(p.halt.reason):
		return progress{status: condition.Stalled, reason: ready.Reason, message: ready.Message}
	}
	return progressWithDeadline(p.component, ready.Message, p.now)
}

// isTransient reports whether a reason can clear without user action.
func isTransient(reason string) bool {
	switch reason {
	case condition.ReasonProgressing, condition.ReasonRollingOut, condition.ReasonWaitingForOutput, condition.ReasonUnhealthy:
		return true
	}
	return false
}

// progressWithDeadline returns Progressing until the deadline expires, and Stalled afterwards. The deadline restarts
// with each generation, and after each wait for something external.
func progressWithDeadline(component *corev1alpha1.Component, message string, now time.Time) progress {
	deadline := progressDeadline(component)
	since, expired := now, false
	if last := conditionOf(component.Status, condition.Progressing); last.ObservedGeneration == component.Generation &&
		last.Status == metav1.ConditionTrue && last.Reason == condition.ReasonProgressing && !last.LastTransitionTime.After(now) {
		since = last.LastTransitionTime.Time
	}
	if last := conditionOf(component.Status, condition.Stalled); last.ObservedGeneration == component.Generation {
		expired = last.Reason == condition.ReasonProgressDeadlineExceeded
	}
	if expired || now.Sub(since) >= deadline {
		return progress{status: condition.Stalled, reason: condition.ReasonProgressDeadlineExceeded,
			message: fmt.Sprintf("Not ready within %s: %s", deadline, message)}
	}
	return progress{status: condition.Progressing, reason: condition.ReasonProgressing, message: message, since: since}
}

func progressDeadline(component *corev1alpha1.Component) time.Duration {
	if seconds := component.Spec.ProgressDeadlineSeconds; seconds != nil {
		return time.Duration(*seconds) * time.Second
	}
	return defaultProgressDeadline
}

// set writes the Progressing and Stalled conditions.
func (p progress) set(status *corev1alpha1.ComponentStatus, pass *pass) {
	for _, typ := range []string{condition.Progressing, condition.Stalled} {
		cond := metav1.Condition{Type: typ, Status: metav1.ConditionTrue, Reason: p.reason, Message: p.message}
		if p.status != typ {
			cond.Status, cond.Message = metav1.ConditionFalse, p.falseMessage()
		}
		setCondition(status, pass, cond)
		if typ == condition.Progressing && !p.since.IsZero() {
			meta.FindStatusCondition(status.Conditions, typ).LastTransitionTime = metav1.NewTime(p.since)
		}
	}
}

// falseMessage returns the message of a condition that is False.
func (p progress) falseMessage() string {
	switch p.status {
	case condition.Progressing:
		return "It is progressing."
	case condition.Stalled:
		return "It is stalled."
	}
	return "It is ready."
}

// untilDeadline returns the time until the progress deadline expires, or 0 if none is running.
func untilDeadline(component *corev1alpha1.Component, status corev1alpha1.ComponentStatus, now time.Time) time.Duration {
	running := conditionOf(status, condition.Progressing)
	if running.Status != metav1.ConditionTrue || running.Reason != condition.ReasonProgressing {
		return 0
	}
	return max(running.LastTransitionTime.Add(progressDeadline(component)).Sub(now), time.Second)
}
