package component

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/agent/delivery"
	"wheelwright.dev/wheelwright/agent/lifecycle"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/agent/workflow/engine"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// executeChange runs the workflow of the current change, or only delivers the outputs if no workflow is running.
// Dispatched outputs are maintained while later steps run.
func (r *Reconciler) executeChange(ctx context.Context, pass *pass) *halt {
	running := pass.lifecycle.isRunning()
	if halted := r.beginDelivery(ctx, pass); halted != nil {
		return pass.waitIfWorkflowRuns(halted)
	}
	r.previewIntent(ctx, pass)
	if !running || pass.lifecycle.isDispatched() {
		if halted := r.deliver(ctx, pass); halted != nil {
			return pass.waitIfWorkflowRuns(halted)
		}
	}
	if !running { // a change stays completed even if an output becomes pending again
		change := pass.lifecycle.change
		change.Completed = change.Completed || len(pass.rendering.Pending()) == 0
		return nil
	}
	for _, next := range []step{r.prepare, r.beginChange, r.runWorkflow} {
		if halted := next(ctx, pass); halted != nil {
			return halted
		}
	}
	pass.lifecycle.change.Completed = true
	pass.delivery.WithJobs = false
	r.previewIntent(ctx, pass)
	return r.deliver(ctx, pass) // steps after dispatch may set keys that the template reads; and dispatch itself may have been skipped
}

// waitIfWorkflowRuns marks a halt as a wait while a workflow runs, so that the health stays unknown.
func (p *pass) waitIfWorkflowRuns(halted *halt) *halt {
	if run := p.lifecycle.current(); run != nil && !run.Finished() {
		return halted.waiting()
	}
	return halted
}

// prepare computes the final parameters, so that no workflow starts with invalid ones.
func (r *Reconciler) prepare(ctx context.Context, pass *pass) *halt {
	if run := pass.lifecycle.current(); run != nil && run.Finished() {
		return nil
	}
	properties, err := r.evaluator.Prepare(ctx, pass.work)
	if err == nil {
		pass.lifecycle.context.Parameters, err = lifecycle.Decode(properties)
	}
	if err != nil {
		return pass.waitIfWorkflowRuns(pass.renderHalt(err)) // it was fine when the change began
	}
	return nil
}

// beginChange persists a new change before any step runs: steps find their objects by the change's ID, and an
// interrupting revision must know about it. It also starts the watch on Jobs.
func (r *Reconciler) beginChange(ctx context.Context, pass *pass) *halt {
	if pass.lifecycle.current() == nil {
		last := pass.component.Status.Lifecycle
		if halted := r.checkDependencies(ctx, pass); halted != nil {
			pass.lifecycle.change = last.DeepCopy() // the new change has not started yet
			return halted
		}
		if last == nil || last.ID != pass.lifecycle.change.ID {
			if err := r.saveProgress(ctx, pass); err != nil {
				return workflowFailed(err)
			}
		}
	}
	if err := pass.checkpointStart(ctx); err != nil {
		return workflowFailed(err)
	}
	if err := pass.delivery.Watch(ctx)[delivery.Job]; err != nil {
		return workflowFailed(err)
	}
	return nil
}

// runWorkflow advances the change's workflow, and halts until it has succeeded.
func (r *Reconciler) runWorkflow(ctx context.Context, pass *pass) *halt {
	err := r.runSteps(ctx, pass, engine.Change{
		ID: pass.lifecycle.change.ID, Kind: workflow.Kind(pass.lifecycle.change.Type), Context: pass.lifecycle.context,
		Actions: &changeActions{reconciler: r, pass: pass},
		Save: func(ctx context.Context, saved workflow.Run) error {
			pass.setRun(saved)
			return r.saveProgress(ctx, pass)
		},
	})
	if err != nil {
		halted := workflowFailed(err)
		halted.message = pass.resolved.Text(halted.message) // it may quote a step's if expression
		return halted
	}
	if pass.lifecycle.current().Phase != workflow.PhaseSucceeded {
		pass.awaitsTool = pass.awaitsTool || r.releases.AwaitsHandover(pass.component.UID, pass.lifecycle.change.ID)
		r.listReleases(ctx, pass)
		return pass.workflowHalt()
	}
	return nil
}

// runSteps runs the engine once for a change, and stores the resulting run.
func (r *Reconciler) runSteps(ctx context.Context, pass *pass, change engine.Change) error {
	values, err := json.Marshal(pass.work.Context)
	if err != nil {
		return fmt.Errorf("encoding the context of the workflow: %w", err)
	}
	if change.Context.Values, err = lifecycle.Decode(values); err != nil {
		return err
	}
	change.Context.Workflow = pass.lifecycle.state
	change.Component, change.Definition, change.Run = workflowOwner(pass.component), pass.work.Definition, pass.lifecycle.run
	change.Loader = deliveredSteps{snapshot: pass.component.Spec.DefinitionSnapshot, cluster: r}
	change.Client, change.Config = pass.identity.Actor.Client, pass.identity.Actor.Config
	change.Ignored = pass.delivery.Ignored()
	subject := &corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Namespace: pass.component.Namespace, Name: pass.component.Name, UID: pass.component.UID}}
	change.Warn = func(reason, message string) {
		r.publish(subject, []notice{{corev1.EventTypeWarning, reason, condition.Message(message)}})
	}
	if archive := pass.content; pass.hasContent(corev1alpha1.ContentChart) {
		change.Chart = func(context.Context) ([]byte, error) { return archive, nil }
	}
	save := change.Save
	change.Save = func(ctx context.Context, run workflow.Run) error { // a step that is saved as done never defers its objects again
		if err := pass.delivery.TrackDeferred(ctx); err != nil {
			return err
		}
		return save(ctx, run)
	}
	result, err := r.engine.Run(ctx, change)
	if result.Run.ChangeID != "" {
		pass.setRun(result.Run)
		pass.recheckIn(result.RecheckAfter)
		if remaining, _ := pass.untilFailure(&result.Run); remaining > 0 {
			pass.recheckIn(remaining)
		}
	}
	return err
}

// saveProgress writes the status of a running workflow. It returns errSuperseded on a conflict.
func (r *Reconciler) saveProgress(ctx context.Context, pass *pass) error {
	pending := *pass
	pending.halt = pass.workflowHalt()
	return r.writeStatus(ctx, pass.component, statusAfter(&pending))
}

// workflowFailed returns the halt for an error that kept the workflow from advancing. It is a wait, since no step has
// failed.
func workflowFailed(err error) *halt {
	if errors.Is(err, errSuperseded) {
		return &halt{superseded: true}
	}
	if halted := exceeded(condition.Workflow, err); halted != nil {
		return halted.waiting()
	}
	return stop(condition.Workflow, condition.ReasonWorkflowRunning, "The workflow cannot continue: %v", err).retrying(err).waiting()
}

// workflowHalt returns the halt for a workflow that has not succeeded.
func (p *pass) workflowHalt() *halt {
	run := p.lifecycle.current()
	if run == nil {
		return stop(condition.Workflow, condition.ReasonWorkflowRunning, "The %s workflow is starting", p.lifecycle.change.Type).waiting()
	}
	subject, detail := fmt.Sprintf("the %s workflow", run.Kind), stepDetail(run)
	switch {
	case run.Phase == workflow.PhaseFailed:
		return stop(condition.Workflow, condition.ReasonWorkflowFailed, "In %s, %s; change the Component, or %s",
			subject, detail, p.howTo(corev1alpha1.ActionRetry))
	case run.Phase == workflow.PhaseTerminated:
		return stop(condition.Workflow, condition.ReasonWorkflowTerminated, "In %s: %s; change the Component, or %s",
			subject, detail, p.howTo(corev1alpha1.ActionRetry))
	case run.Suspended || run.Phase == workflow.PhaseSuspended:
		return stop(condition.Workflow, condition.ReasonWorkflowSuspended, "In %s: %s", subject, detail).waiting()
	}
	if remaining, isFailing := p.untilFailure(run); isFailing && remaining <= 0 {
		return stop(condition.Workflow, condition.ReasonWorkflowFailed, "In %s, %s; the agent keeps retrying", subject, detail)
	}
	if p.awaitsTool {
		return stop(condition.Workflow, condition.ReasonWaitingForHandover, "In %s, %s", subject, detail).waiting()
	}
	return stop(condition.Workflow, condition.ReasonWorkflowRunning, "In %s, %s", subject, detail).waiting()
}

// failingLimit is about as long as the default retries of a step take.
const failingLimit = 5 * time.Minute

// untilFailure returns how long a step that is retried without a limit may still fail before the Component is unhealthy. The hub's progress
// deadline does not apply while the health is unknown, so a broken chart would otherwise never be rolled back.
func (p *pass) untilFailure(run *workflow.Run) (remaining time.Duration, isFailing bool) {
	for _, step := range run.Steps {
		if step.FailingSince != nil && !step.Finished() {
			return step.FailingSince.Add(min(failingLimit, progressDeadline(p.component))).Sub(p.now), true
		}
	}
	return 0, false
}

// stepDetail returns the run's message, for embedding in a sentence.
func stepDetail(run *workflow.Run) string {
	if run.Message == "" {
		return "the next step is starting"
	}
	return lowerFirst(strings.TrimSuffix(run.Message, "."))
}

func workflowOwner(component *corev1alpha1.Component) workflow.Component {
	return workflow.Component{Namespace: component.Namespace, Name: component.Name, UID: component.UID}
}
