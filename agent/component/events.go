package component

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// maxNamed bounds the objects named in an event, and the pending outputs named in a condition.
const maxNamed = 5

// notice is a Kubernetes event to record on a Component.
type notice struct {
	eventType, reason, message string
}

// eventsBetween returns the events for a status transition: new failures, and changes of health.
func eventsBetween(before, after corev1alpha1.ComponentStatus) []notice {
	var events []notice
	for _, stage := range []string{condition.Verified, condition.Workflow, condition.Rendered, condition.Applied} {
		old, current := conditionOf(before, stage), conditionOf(after, stage)
		failed := current.Status == metav1.ConditionFalse && isFailure(current.Reason)
		if failed && (old.Reason != current.Reason || old.Message != current.Message) {
			return append(events, notice{corev1.EventTypeWarning, current.Reason, current.Message})
		}
	}
	events = append(events, workflowEvents(conditionOf(before, condition.Workflow), conditionOf(after, condition.Workflow))...)
	stalled := conditionOf(after, condition.Stalled)
	if stalled.Reason == condition.ReasonProgressDeadlineExceeded && conditionOf(before, condition.Stalled).Reason != stalled.Reason {
		events = append(events, notice{corev1.EventTypeWarning, stalled.Reason, stalled.Message})
	}
	old, current := conditionOf(before, condition.Healthy), conditionOf(after, condition.Healthy)
	switch {
	case current.Status == metav1.ConditionTrue && old.Status != metav1.ConditionTrue:
		events = append(events, notice{corev1.EventTypeNormal, condition.ReasonHealthy, current.Message})
	case current.Reason == condition.ReasonHealthCheckFailed && old.Message != current.Message:
		events = append(events, notice{corev1.EventTypeWarning, current.Reason, current.Message})
	case current.Reason == condition.ReasonUnhealthy && old.Status == metav1.ConditionTrue:
		events = append(events, notice{corev1.EventTypeWarning, condition.ReasonUnhealthy, current.Message})
	}
	return events
}

// workflowEvents returns an event when a workflow succeeds or starts waiting for a user, except for a Component's first
// status.
func workflowEvents(before, after metav1.Condition) []notice {
	switch {
	case after.Reason == before.Reason, before.Reason == "":
	case after.Reason == condition.ReasonConfirmationRequired:
		return []notice{{corev1.EventTypeWarning, after.Reason, after.Message}}
	case after.Reason == condition.ReasonWorkflowSucceeded, after.Reason == condition.ReasonWorkflowSuspended:
		return []notice{{corev1.EventTypeNormal, after.Reason, after.Message}}
	}
	return nil
}

// isFailure reports whether a reason means a failure rather than progress.
func isFailure(reason string) bool {
	switch reason {
	case condition.ReasonProgressing, condition.ReasonWaitingForDependency, condition.ReasonWaitingForOutput, condition.ReasonDeleting,
		condition.ReasonWorkflowRunning, condition.ReasonWorkflowSuspended, condition.ReasonConfirmationRequired:
		return false
	}
	return true
}

// appliedNotice names the objects that were changed on the cluster.
func appliedNotice(states []apply.State) []notice {
	var names []string
	for _, state := range states {
		if state.Written {
			names = append(names, object.KeyOf(state.Live).String())
		}
	}
	if len(names) == 0 {
		return nil
	}
	if more := len(names) - maxNamed; more > 0 {
		names = append(names[:maxNamed], fmt.Sprintf("%d more", more))
	}
	return []notice{{corev1.EventTypeNormal, condition.ReasonApplied, "Applied " + strings.Join(names, ", ") + "."}}
}

// noticesOf returns the events for the changes and findings of a reconcile.
func noticesOf(pass *pass) []notice {
	notices := append(warnings(pass), retainedNotices(pass)...)
	if pass.delivery != nil {
		notices = append(append(appliedNotice(pass.delivery.States), notices...), damageNotice(pass)...)
	}
	return notices
}

// warnings returns the rendering's warnings, once per generation.
func warnings(pass *pass) []notice {
	if pass.rendering == nil || pass.component.Status.ObservedGeneration == pass.component.Generation {
		return nil
	}
	var events []notice
	for _, warning := range pass.rendering.Warnings() {
		events = append(events, notice{corev1.EventTypeWarning, condition.ReasonUnusedParameter, pass.resolved.Text(warning)})
	}
	return events
}

// damageNotice reports that a damaged tracker was rebuilt.
func damageNotice(pass *pass) []notice {
	if pass.delivery.Repaired == nil {
		return nil
	}
	message := fmt.Sprintf("A damaged ResourceTracker was rebuilt from the objects on the cluster. Objects of kinds that no Component "+
		"has any more may be left: look for objects with the label %s=%s; %v.", corev1alpha1.ComponentUIDLabel, pass.component.UID, pass.delivery.Repaired)
	return []notice{{corev1.EventTypeWarning, condition.ReasonTrackerRebuilt, condition.Message(message)}}
}

func (r *Reconciler) publish(component *corev1alpha1.Component, events []notice) {
	for _, n := range events {
		r.recorder.Event(component, n.eventType, n.reason, n.message)
	}
}

func conditionOf(status corev1alpha1.ComponentStatus, typ string) metav1.Condition {
	if found := meta.FindStatusCondition(status.Conditions, typ); found != nil {
		return *found
	}
	return metav1.Condition{Type: typ}
}
