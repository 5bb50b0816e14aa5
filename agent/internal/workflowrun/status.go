package workflowrun

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/component/permission"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/exact"
)

// writeStatus stores a run and the last request that was handled, unless nothing changes. It updates object.
func (r *reconciler) writeStatus(ctx context.Context, object *corev1alpha1.WorkflowRun, run workflow.Run, request string) error {
	encoded, err := json.Marshal(run)
	if err != nil {
		return fmt.Errorf("encoding the state of the steps: %w", err)
	}
	status := corev1alpha1.WorkflowRunStatus{
		ObservedGeneration: object.Generation, Run: &runtime.RawExtension{Raw: encoded}, WorkflowRequest: request,
		Conditions: slices.Clone(object.Status.Conditions),
	}
	ready, stalled := conditionsOf(object, run)
	meta.SetStatusCondition(&status.Conditions, ready)
	meta.SetStatusCondition(&status.Conditions, stalled)
	if canonical(status) == canonical(object.Status) {
		return nil
	}
	// The UID is the only precondition: a conflict with a new annotation would lose the record of steps that have had their effect. A merge
	// patch would drop null outputs.
	patch, err := json.Marshal([]map[string]any{
		{"op": "test", "path": "/metadata/uid", "value": object.UID},
		{"op": "add", "path": "/status", "value": status},
	})
	if err != nil {
		return fmt.Errorf("encoding the status: %w", err)
	}
	hadEnded := hasEnded(object.Status)
	written := &corev1alpha1.WorkflowRun{ObjectMeta: metav1.ObjectMeta{Namespace: object.Namespace, Name: object.Name}}
	if err := r.spokeClient.Status().Patch(ctx, written, client.RawPatch(types.JSONPatchType, patch)); err != nil {
		return fmt.Errorf("writing the status of WorkflowRun %s/%s: %w", object.Namespace, object.Name, err)
	}
	r.written.Note(written)
	object.Status = written.Status
	if !hadEnded && run.Finished() {
		kind := corev1.EventTypeNormal
		if run.Phase != workflow.PhaseSucceeded {
			kind = corev1.EventTypeWarning
		}
		r.recorder.Event(object, kind, ready.Reason, ready.Message)
	}
	return nil
}

// conditionsOf returns Ready and Stalled. By the conventions of kstatus, they make a delivered run healthy once it has succeeded.
func conditionsOf(object *corev1alpha1.WorkflowRun, run workflow.Run) (ready, stalled metav1.Condition) {
	ready = metav1.Condition{Type: condition.Ready, Status: metav1.ConditionFalse, Reason: condition.ReasonWorkflowRunning, ObservedGeneration: object.Generation}
	message, hasFailed := strings.TrimSuffix(cmp.Or(run.Message, "The next step is starting"), "."), metav1.ConditionFalse
	if account := accountOf(object); slices.Contains(permission.Parse(message).Accounts, account) {
		message += fmt.Sprintf("; bind ServiceAccount %s to a role that allows it", account)
	}
	switch run.Phase {
	case workflow.PhaseSucceeded:
		ready.Status, ready.Reason, message = metav1.ConditionTrue, condition.ReasonWorkflowSucceeded, "The workflow has succeeded"
	case workflow.PhaseSuspended:
		ready.Reason = condition.ReasonWorkflowSuspended
	case workflow.PhaseFailed:
		ready.Reason, hasFailed = condition.ReasonWorkflowFailed, metav1.ConditionTrue
	case workflow.PhaseTerminated:
		ready.Reason, hasFailed = condition.ReasonWorkflowTerminated, metav1.ConditionTrue
	}
	if hasFailed == metav1.ConditionTrue && len(run.Steps) > 0 { // without steps, the spec is invalid
		message += fmt.Sprintf("; to try again, run wheel workflow restart workflowrun %s -n %s", object.Name, object.Namespace)
	}
	ready.Message = condition.Message(message + ".")
	stalled = ready
	stalled.Type, stalled.Status = condition.Stalled, hasFailed
	return ready, stalled
}

func hasEnded(status corev1alpha1.WorkflowRunStatus) bool {
	return meta.IsStatusConditionTrue(status.Conditions, condition.Ready) || meta.IsStatusConditionTrue(status.Conditions, condition.Stalled)
}

// canonical encodes status as JSON with sorted keys, matching how the API server returns status.run.
func canonical(status corev1alpha1.WorkflowRunStatus) string {
	var fields map[string]any
	encoded, _ := json.Marshal(status) // a status always encodes, and then decodes
	_ = exact.Decode(encoded, &fields)
	encoded, _ = json.Marshal(fields)
	return string(encoded)
}
