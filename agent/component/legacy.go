package component

import (
	"context"
	"encoding/json"

	"wheelwright.dev/wheelwright/agent/workflow"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// migrateStatus moves what an agent of the first release stored to the current fields.
func (r *Reconciler) migrateStatus(ctx context.Context, component *corev1alpha1.Component) error {
	if component.Status.Event == nil {
		return nil
	}
	status := *component.Status.DeepCopy()
	status.Lifecycle, status.Event = status.Event, nil
	var run struct {
		workflow.Run
		EventID string        `json:"eventID"`
		Event   workflow.Kind `json:"event"`
	}
	// loadWorkflow reports a run that cannot be decoded.
	if json.Unmarshal(corev1alpha1.Raw(status.WorkflowRun), &run) == nil && run.EventID != "" {
		run.ChangeID, run.Kind = run.EventID, run.Event
		status.WorkflowRun = encodeStable(run.Run, nil)
	}
	return r.writeStatus(ctx, component, status)
}
