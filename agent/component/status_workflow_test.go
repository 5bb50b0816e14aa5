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

// workflowPass returns a pass whose workflow is in phase, before or after its dispatch step.
func workflowPass(phase workflow.Phase, dispatched bool) *pass {
	p := completePass("r1", healthy)
	p.lifecycle.hasWorkflow = true
	p.lifecycle.change = &corev1alpha1.LifecycleChange{ID: "e1", Type: corev1alpha1.ChangeCreate, Completed: phase == workflow.PhaseSucceeded}
	p.lifecycle.run = &workflow.Run{ChangeID: "e1", Kind: workflow.Create, Phase: phase, Message: "Step a: waits"}
	if dispatched {
		p.lifecycle.run.Steps = []workflow.StepStatus{{Type: workflow.TypeDispatch, Phase: workflow.StepSucceeded}}
	} else {
		p.rendering, p.delivery = nil, nil
	}
	if phase != workflow.PhaseSucceeded {
		p.halt, p.verdict = p.workflowHalt(), nil
	}
	return p
}

func TestStatusDuringWorkflow(t *testing.T) {
	begins := workflowPass(workflow.PhaseRunning, false)
	begins.lifecycle.run = nil
	begins.halt = begins.workflowHalt()
	repairs := workflowPass(workflow.PhaseFailed, true)
	repairs.halt = stop(condition.Applied, condition.ReasonApplyFailed, "No")
	unresolved := workflowPass(workflow.PhaseRunning, true)
	unresolved.lifecycle.change = nil
	unresolved.component.Status = statusAfter(workflowPass(workflow.PhaseRunning, true))
	unresolved.halt = stop(condition.Rendered, condition.ReasonUnresolved, "No").waiting()
	busy := workflowPass(workflow.PhaseRunning, false)
	busy.halt = workflowFailed(worker.ErrBusy)
	for name, tc := range map[string]struct {
		pass *pass
		// want is "<describeStatus> | <Workflow condition>".
		want string
	}{
		"begins": {begins, "none nil Unknown/WorkflowRunning Unknown/WorkflowRunning Unknown/WorkflowRunning False/WorkflowRunning | Unknown/WorkflowRunning"},
		"before dispatch": {workflowPass(workflow.PhaseRunning, false),
			"none nil Unknown/WorkflowRunning Unknown/WorkflowRunning Unknown/WorkflowRunning False/WorkflowRunning | Unknown/WorkflowRunning"},
		"held up by an evaluation": {busy,
			"none nil Unknown/EvaluationExceeded Unknown/EvaluationExceeded Unknown/EvaluationExceeded False/EvaluationExceeded | Unknown/EvaluationExceeded"},
		"after dispatch": {workflowPass(workflow.PhaseRunning, true),
			"none nil True/Rendered True/Applied Unknown/WorkflowRunning False/WorkflowRunning | Unknown/WorkflowRunning"},
		"suspended": {workflowPass(workflow.PhaseSuspended, true),
			"none nil True/Rendered True/Applied Unknown/WorkflowSuspended False/WorkflowSuspended | Unknown/WorkflowSuspended"},
		"failed before dispatch": {workflowPass(workflow.PhaseFailed, false),
			"r1=false false False/WorkflowFailed False/WorkflowFailed False/WorkflowFailed False/WorkflowFailed | False/WorkflowFailed"},
		"failed after dispatch": {workflowPass(workflow.PhaseFailed, true),
			"r1=false false True/Rendered True/Applied False/WorkflowFailed False/WorkflowFailed | False/WorkflowFailed"},
		"terminated": {workflowPass(workflow.PhaseTerminated, true),
			"r1=false false True/Rendered True/Applied False/WorkflowTerminated False/WorkflowTerminated | False/WorkflowTerminated"},
		"failed, and drifts": {repairs,
			"r1=false false True/Rendered False/ApplyFailed False/ApplyFailed False/WorkflowFailed | False/WorkflowFailed"},
		"waits for a source": {unresolved,
			"none nil False/Unresolved Unknown/Unresolved Unknown/Unresolved False/Unresolved | Unknown/Unresolved"},
		"succeeded": {workflowPass(workflow.PhaseSucceeded, true), "r1=true true True/Rendered True/Applied True/Healthy True/Ready | True/WorkflowSucceeded"},
	} {
		status := statusAfter(tc.pass)
		cond := conditionOf(status, condition.Workflow)
		if diff := cmp.Diff(tc.want, describeStatus(status)+" | "+string(cond.Status)+"/"+cond.Reason); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
		if cond.ObservedGeneration != 7 || !strings.HasSuffix(cond.Message, ".") || strings.HasSuffix(cond.Message, "..") {
			t.Errorf("%s: the condition has generation %d and message %q", name, cond.ObservedGeneration, cond.Message)
		}
		for _, stage := range stages {
			if skipped := slices.Contains(status.SkippedConditions, stage); skipped != legacy.IsReferral(conditionOf(status, stage).Message) {
				t.Errorf("%s: %s is listed as skipped: %t, and says %q", name, stage, skipped, conditionOf(status, stage).Message)
			}
		}
		if ready := conditionOf(status, condition.Ready); legacy.IsReferral(ready.Message) {
			t.Errorf("%s: Ready only refers to another condition: %q", name, ready.Message)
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

func TestWorkflowConditionIsRemoved(t *testing.T) {
	p := completePass("r1", health.Verdict{Healthy: true, Reason: condition.ReasonHealthy, Message: "Fine."})
	p.component.Status = statusAfter(workflowPass(workflow.PhaseSucceeded, true))
	p.lifecycle.change = &corev1alpha1.LifecycleChange{ID: "e2", Completed: true}
	if cond := conditionOf(statusAfter(p), condition.Workflow); cond.Status != "" {
		t.Errorf("got %s", cond.Message)
	}
}
