package component

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	ctrl "sigs.k8s.io/controller-runtime"

	"wheelwright.dev/wheelwright/agent/lifecycle"
	agentrender "wheelwright.dev/wheelwright/agent/render"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/agent/workflow/engine"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// loadRemoval reports whether a delete workflow must run. It does not if no change ever started, the definition is
// missing or broken, the Component was altered, or the workflow was terminated. Nor does it in a terminating namespace,
// which rejects new objects, so that a Job would block the deletion forever.
func (r *Reconciler) loadRemoval(ctx context.Context, pass *pass) (bool, error) {
	if err := r.restoreForRemoval(ctx, pass); err != nil {
		return false, err
	}
	if halted := r.loadWorkflow(ctx, pass); halted != nil {
		return false, halted.err
	}
	last := pass.component.Status.Lifecycle
	if last == nil || pass.namespaceTerminating || pass.identity.Altered {
		return false, nil
	}
	def, halted := r.findDefinition(ctx, pass)
	if halted != nil || !engine.Declared(def) {
		return false, halted.retry()
	}
	pass.work = evaluate.Work{Type: pass.component.Spec.Type, Definition: def, Context: agentrender.Context(pass.component, r.cluster)}
	id := removalID(pass)
	r.handleRequest(pass, id)
	if last := pass.lifecycle.run; last == nil || last.ChangeID != id {
		if pass.succession.Wait != nil {
			return false, nil
		}
		// From here on a user can terminate the run, even if its first step cannot start.
		run := workflow.Begin(last, id, workflow.Delete, metav1.NewTime(pass.now))
		holdForConfirmation(pass, &run)
		pass.lifecycle.run = &run
	}
	if pass.lifecycle.run.Phase == workflow.PhaseTerminated {
		return false, nil
	}
	var err error
	pass.lifecycle.hasWorkflow, err = r.isUsable(ctx, pass)
	return pass.lifecycle.hasWorkflow, err
}

// removalID returns the change ID of the deletion.
func removalID(pass *pass) string {
	return lifecycle.ID(pass.component.UID, pass.component.Status.Lifecycle.ID, workflow.Delete, pass.work.Definition.Hash())
}

// isUsable reports whether the definition's delete workflow can run. An exceeded limit may be caused by an overloaded
// node, so such a workflow still starts, and blocks until it evaluates or a user terminates it.
func (r *Reconciler) isUsable(ctx context.Context, pass *pass) (bool, error) {
	err := r.evaluator.Definitions(ctx, pass.work)
	if limitErr := (*evaluate.LimitError)(nil); errors.As(err, &limitErr) {
		return true, nil
	}
	if cueErr := (*cue.Error)(nil); errors.As(err, &cueErr) {
		ctrl.LoggerFrom(ctx).Info("The definition is broken, so the Component is deleted without its workflow", "problem", err.Error())
		return false, nil
	}
	return err == nil, err
}

// removeByWorkflow advances the delete workflow. It returns what it is waiting for, or "".
func (r *Reconciler) removeByWorkflow(ctx context.Context, pass *pass) (string, error) {
	if awaitsConfirmation(pass.lifecycle.run) {
		return pass.lifecycle.run.Message, nil
	}
	last := pass.component.Status.Lifecycle
	params, err := r.previousParams(ctx, pass, last.Target)
	if err != nil {
		return "", err
	}
	pass.delivery.WithJobs = true
	pass.delivery.Watch(ctx)
	err = r.runSteps(ctx, pass, engine.Change{
		ID: removalID(pass), Kind: workflow.Delete, Actions: removeActions{pass},
		Context: workflow.Context{CurrentParams: params, CurrentAPIVersion: last.Target.APIVersion},
		Save: func(ctx context.Context, saved workflow.Run) error {
			pass.setRun(saved)
			return r.writeStatus(ctx, pass.component, removalStatus(pass, removalCondition(pass).Message))
		},
	})
	if halted := exceeded(condition.Workflow, err); halted != nil {
		pass.recheckIn(halted.recheck)
		return fmt.Sprintf("%s; %s.", strings.TrimSuffix(pass.resolved.Text(halted.message), "."), howToTerminate(pass)), nil
	}
	if err != nil {
		return "", err
	}
	if err := pass.delivery.TrackDeferred(ctx); err != nil {
		return "", err
	}
	switch phase := pass.lifecycle.run.Phase; {
	case phase == workflow.PhaseSucceeded && pass.delivery.IsEmpty():
		return "", nil
	case phase == workflow.PhaseSucceeded, phase == workflow.PhaseTerminated:
		return pass.removeOwned(ctx) // objects applied after dispatch-delete, or left by an early termination
	}
	return removalCondition(pass).Message, nil
}

// leftoverRecheck is the retry delay for a Job that could not be released.
const leftoverRecheck = 30 * time.Second

// abandonWorkflow releases the Jobs and operations of a run that will not continue.
func (r *Reconciler) abandonWorkflow(ctx context.Context, pass *pass) {
	if pass.lifecycle.run == nil || pass.namespaceTerminating {
		return
	}
	run := r.engine.Leave(ctx, engine.Change{
		Component: workflowOwner(pass.component), Run: pass.lifecycle.run, Client: pass.identity.Actor.Client,
	})
	pass.lifecycle.run = &run
	if len(run.Leftover) > 0 {
		pass.recheckIn(leftoverRecheck)
	}
}

// removalCondition returns the Workflow condition of a deletion, with instructions if it is stuck.
func removalCondition(pass *pass) metav1.Condition {
	run := pass.lifecycle.run
	detail := stepDetail(run)
	cond := metav1.Condition{Type: condition.Workflow, Status: metav1.ConditionUnknown, Reason: condition.ReasonWorkflowRunning,
		Message: fmt.Sprintf("In the delete workflow, %s.", detail)}
	remaining, isFailing := pass.untilFailure(run)
	switch {
	case run.Phase == workflow.PhaseFailed:
		cond.Status, cond.Reason = metav1.ConditionFalse, condition.ReasonWorkflowFailed
		cond.Message = fmt.Sprintf("In the delete workflow, %s; to try again, %s; %s.",
			detail, pass.howTo(corev1alpha1.ActionRetry), howToTerminate(pass))
	case awaitsConfirmation(run):
		cond.Reason, cond.Message = condition.ReasonConfirmationRequired, run.Message
	case run.Suspended || run.Phase == workflow.PhaseSuspended:
		cond.Reason = condition.ReasonWorkflowSuspended
	case isFailing && remaining <= 0:
		cond.Status, cond.Reason = metav1.ConditionFalse, condition.ReasonWorkflowFailed
		cond.Message = fmt.Sprintf("In the delete workflow, %s; the agent keeps retrying; %s.", detail, howToTerminate(pass))
	}
	return cond
}

func howToTerminate(pass *pass) string {
	return "to delete without its workflow, " + pass.howTo(corev1alpha1.ActionTerminate)
}

// removeActions implements the built-in steps of a delete workflow.
type removeActions struct{ pass *pass }

var _ engine.Actions = removeActions{}

// DispatchDelete removes the tracked objects. It is done when all of them are gone.
func (a removeActions) DispatchDelete(ctx context.Context) (workflow.Progress, error) {
	waitingFor, err := a.pass.removeOwned(ctx)
	return workflow.Progress{Done: err == nil && waitingFor == "", Message: waitingFor}, err
}

// Apply applies the objects of a step. They are deleted when the workflow ends.
func (a removeActions) Apply(ctx context.Context, step string, objects []*unstructured.Unstructured) (workflow.Progress, error) {
	return a.pass.applyForStep(ctx, step, objects)
}

var errDeleting = &workflow.FailureError{Err: errors.New("the outputs of a Component are not applied while it is deleted")}

// Dispatch is invalid in a delete workflow, as are Healthy and Outputs.
func (a removeActions) Dispatch(context.Context, map[string]any) (workflow.Progress, error) {
	return workflow.Progress{}, errDeleting
}

func (a removeActions) Healthy(context.Context, []string) (workflow.Progress, error) {
	return workflow.Progress{}, errDeleting
}

func (a removeActions) Outputs(context.Context) (map[string]any, error) { return nil, errDeleting }
