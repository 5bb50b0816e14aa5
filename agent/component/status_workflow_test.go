package component

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/agent/health"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/platform/legacy"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/worker"
)

// inChange is a pass over a definition that has a workflow, which has come to phase, with its dispatch step behind it or not.
func inChange(phase workflow.Phase, dispatched bool) *pass {
	made := completePass("r1", healthy)
	made.lifecycle.hasWorkflow = true
	made.lifecycle.change = &corev1alpha1.LifecycleChange{ID: "e1", Type: corev1alpha1.ChangeCreate, Completed: phase == workflow.PhaseSucceeded}
	made.lifecycle.run = &workflow.Run{ChangeID: "e1", Kind: workflow.Create, Phase: phase, Message: "Step a: waits"}
	if dispatched {
		made.lifecycle.run.Steps = []workflow.StepStatus{{Type: workflow.TypeDispatch, Phase: workflow.StepSucceeded}}
	} else {
		made.rendering, made.delivery = nil, nil
	}
	if phase != workflow.PhaseSucceeded {
		made.halt, made.verdict = made.workflowHalt(), nil
	}
	return made
}

func TestStatusInAChange(t *testing.T) {
	begins := inChange(workflow.PhaseRunning, false)
	begins.lifecycle.run = nil
	begins.halt = begins.workflowHalt()
	repairs := inChange(workflow.PhaseFailed, true)
	repairs.halt = stop(condition.Applied, condition.ReasonApplyFailed, "No")
	unresolved := inChange(workflow.PhaseRunning, true)
	unresolved.lifecycle.change = nil
	unresolved.component.Status = statusAfter(inChange(workflow.PhaseRunning, true))
	unresolved.halt = stop(condition.Rendered, condition.ReasonUnresolved, "No").waiting()
	busy := inChange(workflow.PhaseRunning, false)
	busy.halt = workflowFailed(worker.ErrBusy)
	for name, tc := range map[string]struct {
		pass *pass
		// want is what describeStatus says, and behind a bar condition Workflow.
		want string
	}{
		"begins": {begins, "none nil Unknown/WorkflowRunning Unknown/WorkflowRunning Unknown/WorkflowRunning False/WorkflowRunning | Unknown/WorkflowRunning"},
		"before dispatch": {inChange(workflow.PhaseRunning, false),
			"none nil Unknown/WorkflowRunning Unknown/WorkflowRunning Unknown/WorkflowRunning False/WorkflowRunning | Unknown/WorkflowRunning"},
		"held up by an evaluation": {busy,
			"none nil Unknown/EvaluationExceeded Unknown/EvaluationExceeded Unknown/EvaluationExceeded False/EvaluationExceeded | Unknown/EvaluationExceeded"},
		"behind dispatch": {inChange(workflow.PhaseRunning, true),
			"none nil True/Rendered True/Applied Unknown/WorkflowRunning False/WorkflowRunning | Unknown/WorkflowRunning"},
		"suspended": {inChange(workflow.PhaseSuspended, true),
			"none nil True/Rendered True/Applied Unknown/WorkflowSuspended False/WorkflowSuspended | Unknown/WorkflowSuspended"},
		"failed before dispatch": {inChange(workflow.PhaseFailed, false),
			"r1=false false False/WorkflowFailed False/WorkflowFailed False/WorkflowFailed False/WorkflowFailed | False/WorkflowFailed"},
		"failed behind dispatch": {inChange(workflow.PhaseFailed, true),
			"r1=false false True/Rendered True/Applied False/WorkflowFailed False/WorkflowFailed | False/WorkflowFailed"},
		"terminated": {inChange(workflow.PhaseTerminated, true),
			"r1=false false True/Rendered True/Applied False/WorkflowTerminated False/WorkflowTerminated | False/WorkflowTerminated"},
		"failed, and drifts": {repairs,
			"r1=false false True/Rendered False/ApplyFailed False/ApplyFailed False/WorkflowFailed | False/WorkflowFailed"},
		"waits for a source": {unresolved,
			"none nil False/Unresolved Unknown/Unresolved Unknown/Unresolved False/Unresolved | Unknown/Unresolved"},
		"succeeded": {inChange(workflow.PhaseSucceeded, true), "r1=true true True/Rendered True/Applied True/Healthy True/Ready | True/WorkflowSucceeded"},
	} {
		status := statusAfter(tc.pass)
		said := conditionOf(status, condition.Workflow)
		if diff := cmp.Diff(tc.want, describeStatus(status)+" | "+string(said.Status)+"/"+said.Reason); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
		if said.ObservedGeneration != 7 || !strings.HasSuffix(said.Message, ".") || strings.HasSuffix(said.Message, "..") {
			t.Errorf("%s: the condition is of generation %d and says %q", name, said.ObservedGeneration, said.Message)
		}
		for _, stage := range stages {
			if skipped := slices.Contains(status.SkippedConditions, stage); skipped != legacy.IsReferral(conditionOf(status, stage).Message) {
				t.Errorf("%s: %s is listed as skipped: %t, and says %q", name, stage, skipped, conditionOf(status, stage).Message)
			}
		}
		if ready := conditionOf(status, condition.Ready); legacy.IsReferral(ready.Message) {
			t.Errorf("%s: Ready says no more than %q", name, ready.Message)
		}
		again := *tc.pass
		component := tc.pass.component.DeepCopy()
		component.Status = status
		again.component = component
		if diff := cmp.Diff(status, statusAfter(&again)); diff != "" {
			t.Errorf("%s: the status changed, though nothing did (-before +after):\n%s", name, diff)
		}
	}
}

func TestWithoutAWorkflowNothingIsSaidOfOne(t *testing.T) {
	gone := completePass("r1", health.Verdict{Healthy: true, Reason: condition.ReasonHealthy, Message: "Fine."})
	gone.component.Status = statusAfter(inChange(workflow.PhaseSucceeded, true))
	gone.lifecycle.change = &corev1alpha1.LifecycleChange{ID: "e2", Completed: true}
	if said := conditionOf(statusAfter(gone), condition.Workflow); said.Status != "" {
		t.Errorf("got %s", said.Message)
	}
}
