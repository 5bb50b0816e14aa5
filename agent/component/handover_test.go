package component

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/agent/health"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/directive"
)

func TestResumeClearsConfirmation(t *testing.T) {
	for _, run := range []workflow.Run{{AwaitsConfirmation: true, Message: "Reworded."}, {Message: "Waiting for confirmation, says an earlier agent."}} {
		run.Suspended, run.Phase = true, workflow.PhaseSuspended
		resumed, err := workflow.Resume(run, metav1.Now())
		resumed.Phase = workflow.PhaseSuspended // by a step
		if err != nil || !awaitsConfirmation(&run) || awaitsConfirmation(&resumed) {
			t.Errorf("%+v is resumed as %+v: %v", run, resumed, err)
		}
	}
}

func TestRetainedObjectsAccumulatePerGeneration(t *testing.T) {
	pass := completePass("r1", health.Verdict{Healthy: true})
	pass.resolved = &directive.Resolved{}
	pass.component.Status.Conditions = []metav1.Condition{{
		Type: condition.Retained, ObservedGeneration: pass.component.Generation, Message: "No longer wanted, but not deleted: a; b.", // of an earlier agent
	}}
	for _, reports := range [][]string{{"c; d"}, nil, {"c; d", "e"}} {
		pass.retained = reports
		pass.component.Status = statusAfter(pass)
	}
	if got, want := pass.component.Status.RetainedObjects, []string{"a", "b", "c; d", "e"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	pass.retained = nil
	pass.component.Generation++
	if status := statusAfter(pass); status.RetainedObjects != nil || conditionOf(status, condition.Retained).Message != "" {
		t.Errorf("the next generation has %+v", status)
	}
}
