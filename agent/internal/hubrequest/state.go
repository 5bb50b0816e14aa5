package hubrequest

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/agent/workflow"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Key is the part of a state that identifies its Component. It serves lookups only: the digest covers the whole UID.
func Key(component metav1.Object) string { return digest(component.GetUID())[:8] }

// KeysOf returns the keys of the Components that a request is signed for.
func KeysOf(request *corev1alpha1.ObservedRequest) []string {
	var keys []string
	if request != nil {
		for state := range strings.FieldsSeq(request.State) {
			key, _, _ := strings.Cut(state, ".")
			keys = append(keys, key)
		}
	}
	return keys
}

// State returns a digest of a Component's workflow state. It does not change while a workflow advances from step to
// step.
func State(component *corev1alpha1.Component) string {
	var since int64
	if awaited := component.Status.AwaitedActions; len(awaited) > 0 {
		since = awaited[0].Since.UnixMicro() // distinguishes two losses of the status
	}
	return Key(component) + "." + digest(component.UID, component.Generation, isDeleting(component), statusDigest(component.Status), Reason(component), since)
}

// Matches reports whether a request is signed for the present state of a Component.
func Matches(component *corev1alpha1.Component, request corev1alpha1.ObservedRequest) bool {
	return slices.Contains(strings.Fields(request.State), State(component))
}

// statusDigest returns a digest that differs between any two waits, unless the status was lost in between.
func statusDigest(status corev1alpha1.ComponentStatus) string {
	parts := []any{status.ObservedGeneration, status.WorkflowRequest, status.HubRequest}
	if status.Lifecycle != nil {
		parts = append(parts, status.Lifecycle.ID)
	}
	if run := storedRun(status); run != nil {
		parts = append(parts, run.ChangeID, run.Attempt, run.StartedAt.Unix(), run.Phase)
		for _, step := range run.Steps {
			if step.Phase == workflow.StepSuspending {
				parts = append(parts, step.ID)
			}
		}
	}
	return digest(parts...)
}

func digest(parts ...any) string {
	encoded, _ := json.Marshal(parts) // they are plain values
	sum := sha256.Sum256(encoded)
	return fmt.Sprintf("%x", sum[:10])
}

func isDeleting(component *corev1alpha1.Component) bool { return !component.DeletionTimestamp.IsZero() }

// Reason returns why a Component waits for an action, or "".
func Reason(component *corev1alpha1.Component) string {
	if awaited := component.Status.AwaitedActions; len(awaited) > 0 && component.Status.ObservedGeneration == component.Generation {
		return awaited[0].Reason
	}
	return ""
}

// storedRun returns nil if the run is missing or invalid. The next reconcile resets an invalid one.
func storedRun(status corev1alpha1.ComponentStatus) *workflow.Run {
	run := &workflow.Run{}
	if status.WorkflowRun == nil || json.Unmarshal(status.WorkflowRun.Raw, run) != nil {
		return nil
	}
	return run
}

// currentRun returns the run that a request can act on. It returns nil for a run of an earlier change, or one that a
// new generation will replace.
func currentRun(component *corev1alpha1.Component, status corev1alpha1.ComponentStatus) *workflow.Run {
	run, change := storedRun(status), status.Lifecycle
	switch {
	case run == nil || change == nil:
		return nil
	case isDeleting(component):
		if run.Kind == workflow.Delete && status.DeletionStage != corev1alpha1.DeletionHandover {
			return run
		}
	case run.ChangeID == change.ID && (change.Completed || change.Generation == component.Generation):
		return run
	}
	return nil
}

// Awaited returns awaitedActions for the next status of a Component. found is a reason that the status does not show, or "".
func Awaited(component *corev1alpha1.Component, next corev1alpha1.ComponentStatus, found string, now time.Time) []corev1alpha1.AwaitedAction {
	reason := found
	if runReason := reasonOf(currentRun(component, next), isDeleting(component)); runReason != "" && (found == "" || found == condition.ReasonJobFailed) {
		reason = runReason
	}
	if reason == "" || meta.IsStatusConditionTrue(next.Conditions, condition.Ready) {
		return nil
	}
	awaited := corev1alpha1.AwaitedAction{Revision: component.Spec.Revision, Reason: reason, Since: metav1.NewMicroTime(now.Truncate(time.Microsecond))}
	if before := component.Status.AwaitedActions; len(before) > 0 && before[0].Reason == reason && statusDigest(component.Status) == statusDigest(next) {
		awaited.Since = before[0].Since
	}
	return []corev1alpha1.AwaitedAction{awaited}
}

func reasonOf(run *workflow.Run, deleting bool) string {
	switch {
	case run == nil:
	case run.Phase == workflow.PhaseFailed:
		return condition.ReasonWorkflowFailed
	case run.Phase == workflow.PhaseTerminated && !deleting:
		return condition.ReasonWorkflowTerminated
	case run.Phase == workflow.PhaseSuspended && run.AwaitsConfirmation:
		return condition.ReasonConfirmationRequired
	case run.Phase == workflow.PhaseSuspended && (run.Suspended || slices.ContainsFunc(run.Steps, workflow.AwaitsResume)):
		return condition.ReasonWorkflowSuspended
	}
	return ""
}

// IsDeletionTerminated reports whether a Component is to be deleted without the rest of its workflow.
func IsDeletionTerminated(component *corev1alpha1.Component) bool {
	run := storedRun(component.Status)
	return run != nil && run.Kind == workflow.Delete && run.Phase == workflow.PhaseTerminated
}
