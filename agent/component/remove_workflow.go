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

// loadRemoval finds out whether the deletion of a Component has a workflow to run. It has none where nothing ever began,
// where the definition is gone or broken, where the Component is not what was rendered for it, where a person or a step ended
// the workflow, and where the namespace goes too: that takes no new objects, so that a Job would hold it up for good.
func (r *Reconciler) loadRemoval(ctx context.Context, pass *pass) (bool, error) {
	if err := r.restoreForRemoval(ctx, pass); err != nil {
		return false, err
	}
	if halted := r.loadWorkflow(ctx, pass); halted != nil {
		return false, halted.err
	}
	last := pass.component.Status.Lifecycle
	if last == nil || pass.namespaceGoes || pass.identity.Altered {
		return false, nil
	}
	def, halted := r.findDefinition(ctx, pass)
	if halted != nil || !engine.Declared(def) {
		return false, halted.retry()
	}
	pass.work = evaluate.Work{Type: pass.component.Spec.Type, Definition: def, Context: agentrender.Context(pass.component, r.cluster)}
	id := removalID(pass)
	r.actOnRequest(pass, id)
	if last := pass.lifecycle.run; last == nil || last.ChangeID != id {
		if pass.succession.Wait != nil {
			return false, nil
		}
		// A person can terminate it from now on, whatever keeps its first step from running.
		begun := workflow.Begin(last, id, workflow.Delete, metav1.NewTime(pass.now))
		holdForConfirmation(pass, &begun)
		pass.lifecycle.run = &begun
	}
	if pass.lifecycle.run.Phase == workflow.PhaseTerminated {
		return false, nil
	}
	var err error
	pass.lifecycle.hasWorkflow, err = r.isUsable(ctx, pass)
	return pass.lifecycle.hasWorkflow, err
}

// removalID is that of the deletion as a change.
func removalID(pass *pass) string {
	return lifecycle.ID(pass.component.UID, pass.component.Status.Lifecycle.ID, workflow.Delete, pass.work.Definition.Hash())
}

// isUsable tells whether a workflow can be run for a Component that is being deleted. A definition that takes too much may be so for the
// machine's sake. Its workflow is run, and held up by that, so that it is there for a person to terminate.
func (r *Reconciler) isUsable(ctx context.Context, pass *pass) (bool, error) {
	err := r.evaluator.Definitions(ctx, pass.work)
	if exceeded := (*evaluate.LimitError)(nil); errors.As(err, &exceeded) {
		return true, nil
	}
	if fault := (*cue.Error)(nil); errors.As(err, &fault) {
		ctrl.LoggerFrom(ctx).Info("The definition is broken, so the Component is deleted without its workflow", "problem", err.Error())
		return false, nil
	}
	return err == nil, err
}

// removeByWorkflow makes one pass over the workflow of the deletion, and says what it waits for, or "".
func (r *Reconciler) removeByWorkflow(ctx context.Context, pass *pass) (string, error) {
	if awaitsConfirmation(pass.lifecycle.run) {
		return pass.lifecycle.run.Message, nil
	}
	last := pass.component.Status.Lifecycle
	params, err := r.formerParams(ctx, pass, last.Target)
	if err != nil {
		return "", err
	}
	pass.delivery.WithJobs = true
	pass.delivery.Watch(ctx)
	err = r.runSteps(ctx, pass, engine.Change{
		ID: removalID(pass), Kind: workflow.Delete, Actions: removeActions{pass},
		Context: workflow.Context{CurrentParams: params, CurrentAPIVersion: last.Target.APIVersion},
		Save: func(ctx context.Context, saved workflow.Run) error {
			pass.keepRun(saved)
			return r.writeStatus(ctx, pass.component, statusOfRemoval(pass, removalCondition(pass).Message))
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
		return pass.removeOwned(ctx) // what steps applied after dispatch-delete, or what one of them left by ending early
	}
	return removalCondition(pass).Message, nil
}

// leftoverRecheck is how soon a Job is tried again that could not be let go of.
const leftoverRecheck = 30 * time.Second

// leaveWorkflow lets go of what a workflow has begun and nobody waits for any more.
func (r *Reconciler) leaveWorkflow(ctx context.Context, pass *pass) {
	if pass.lifecycle.run == nil || pass.namespaceGoes {
		return
	}
	left := r.engine.Leave(ctx, engine.Change{
		Component: workflowOwner(pass.component), Run: pass.lifecycle.run, Client: pass.identity.Actor.Client,
	})
	pass.lifecycle.run = &left
	if len(left.Leftover) > 0 {
		pass.recheckIn(leftoverRecheck)
	}
}

// removalCondition says how far the workflow of the deletion has come, and what to do where it goes no further.
func removalCondition(pass *pass) metav1.Condition {
	made := pass.lifecycle.run
	detail := stepDetail(made)
	reached := metav1.Condition{Type: condition.Workflow, Status: metav1.ConditionUnknown, Reason: condition.ReasonWorkflowRunning,
		Message: fmt.Sprintf("In the delete workflow, %s.", detail)}
	left, isFailing := pass.untilFailure(made)
	switch {
	case made.Phase == workflow.PhaseFailed:
		reached.Status, reached.Reason = metav1.ConditionFalse, condition.ReasonWorkflowFailed
		reached.Message = fmt.Sprintf("In the delete workflow, %s; to try again, %s; %s.",
			detail, pass.howTo(corev1alpha1.ActionRetry), howToTerminate(pass))
	case awaitsConfirmation(made):
		reached.Reason, reached.Message = condition.ReasonConfirmationRequired, made.Message
	case made.Suspended || made.Phase == workflow.PhaseSuspended:
		reached.Reason = condition.ReasonWorkflowSuspended
	case isFailing && left <= 0:
		reached.Status, reached.Reason = metav1.ConditionFalse, condition.ReasonWorkflowFailed
		reached.Message = fmt.Sprintf("In the delete workflow, %s; the agent keeps retrying; %s.", detail, howToTerminate(pass))
	}
	return reached
}

func howToTerminate(pass *pass) string {
	return "to delete without its workflow, " + pass.howTo(corev1alpha1.ActionTerminate)
}

// removeActions are what the built-in steps of a deletion stand for.
type removeActions struct{ pass *pass }

var _ engine.Actions = removeActions{}

// DispatchDelete removes what the tracker holds. It is done when all of that is gone.
func (a removeActions) DispatchDelete(ctx context.Context) (workflow.Progress, error) {
	waits, err := a.pass.removeOwned(ctx)
	return workflow.Progress{Done: err == nil && waits == "", Message: waits}, err
}

// Apply is for steps that apply objects of their own. They go as all else, in the end.
func (a removeActions) Apply(ctx context.Context, step string, objects []*unstructured.Unstructured) (workflow.Progress, error) {
	return a.pass.applyForStep(ctx, step, objects)
}

var errDeleting = &workflow.FailureError{Err: errors.New("the outputs of a Component are not applied while it is deleted")}

// Dispatch is no part of a deletion, as all below.
func (a removeActions) Dispatch(context.Context, map[string]any) (workflow.Progress, error) {
	return workflow.Progress{}, errDeleting
}

func (a removeActions) Healthy(context.Context, []string) (workflow.Progress, error) {
	return workflow.Progress{}, errDeleting
}

func (a removeActions) Outputs(context.Context) (map[string]any, error) { return nil, errDeleting }
