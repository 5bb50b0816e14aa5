package component

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"

	"wheelwright.dev/wheelwright/agent/lifecycle"
	"wheelwright.dev/wheelwright/agent/properties"
	agentrender "wheelwright.dev/wheelwright/agent/render"
	"wheelwright.dev/wheelwright/agent/workflow"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/directive"
)

// lifecycleState is what a Component's status keeps of its last change, and of the workflow of that.
type lifecycleState struct {
	// change is the create or upgrade that the Component is in, or was in last.
	change *corev1alpha1.LifecycleChange
	// context is what definitions see of the change.
	context workflow.Context
	// hasWorkflow tells whether the definition has a workflow.
	hasWorkflow bool
	// state is context.workflow.
	state map[string]any
	// run is how far the workflow has come, of this change or of one before.
	run *workflow.Run
	// request is the last one that was acted upon, and restarted is set when it asked for the workflow to begin anew.
	request   string
	restarted bool
	// retriesJobs is set when the request lets failed Jobs run again.
	retriesJobs bool
}

// isRunning tells whether the change is carried out by a workflow that has not succeeded.
func (l *lifecycleState) isRunning() bool {
	return l.hasWorkflow && (l.change == nil || !l.change.Completed)
}

// current is the run of the change, or nil when it has not begun.
func (l *lifecycleState) current() *workflow.Run {
	if l.change == nil || l.run == nil || l.run.ChangeID != l.change.ID {
		return nil
	}
	return l.run
}

// isDispatched tells whether the dispatch step of the change has succeeded, so that what it renders is to be kept as it is.
func (l *lifecycleState) isDispatched() bool { return l.current() != nil && l.current().Dispatched() }

// keepsStep tells whether what a workflow step applied is to stay: all of it until a change has succeeded, and then what the steps of that
// change applied.
func (l *lifecycleState) keepsStep(id string) bool {
	made := l.current()
	if made == nil || made.Phase != workflow.PhaseSucceeded {
		return l.hasWorkflow
	}
	return slices.ContainsFunc(made.Steps, func(step workflow.StepStatus) bool { return step.ID == id })
}

// loadWorkflow takes up what earlier passes left of workflows.
func (r *Reconciler) loadWorkflow(ctx context.Context, pass *pass) *halt {
	status := pass.component.Status
	state, err := lifecycle.Decode(corev1alpha1.Raw(status.Workflow))
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "status.workflow is invalid and is reset")
	}
	pass.lifecycle.state = state
	if status.WorkflowRun == nil {
		return nil
	}
	stored := &workflow.Run{}
	if err := json.Unmarshal(status.WorkflowRun.Raw, stored); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "status.workflowRun is invalid and is reset")
		return nil
	}
	pass.lifecycle.run = stored
	return nil
}

// compare finds the change that the Component is in, by comparing what it is to become with what was processed last.
func (r *Reconciler) compare(ctx context.Context, pass *pass) *halt {
	last, current := pass.component.Status.Lifecycle, &pass.lifecycle
	wanted := lifecycle.Wanted{
		Component: pass.component.UID, Generation: pass.component.Generation, Dispatched: pass.identity.Dispatched,
		Inputs: r.inputsOf(pass, pass.component.UID), Cluster: r.clusterName,
	}
	if last != nil {
		r.actOnRequest(pass, last.ID)
		wanted.Ended = !last.Completed && current.run != nil && current.run.ChangeID == last.ID &&
			current.run.Finished() && current.run.Phase != workflow.PhaseSucceeded
	}
	current.change = lifecycle.Next(last, wanted)
	if current.restarted && current.current() != nil {
		current.change.Completed = false
	}
	target, err := lifecycle.Decode(pass.work.Properties)
	var former map[string]any
	if err == nil && current.change.Current != nil {
		former, err = r.formerParams(ctx, pass, *current.change.Current)
	}
	if err != nil {
		return stop(condition.Rendered, condition.ReasonUnresolved, "The lifecycle change cannot be determined: %v", err).retrying(err)
	}
	current.context = lifecycle.Context(current.change, former, target)
	pass.work.Context = agentrender.WithClusterName(pass.work.Context, current.change).With(lifecycle.TemplateValues(current.change.Type, current.context, current.state))
	return nil
}

// formerParams are properties that were kept of an earlier change. What they took from elsewhere is read again, and left out where it is not
// there any more, or not for this Component. Only a deletion, which may make a backup by it, waits for the right to read it.
func (r *Reconciler) formerParams(ctx context.Context, pass *pass, kept corev1alpha1.ProcessedInputs) (map[string]any, error) {
	written := lifecycle.KeptProperties(kept)
	resolved, err := r.resolver(pass).Resolve(ctx, written)
	missing := (*directive.UnresolvedError)(nil)
	if errors.As(err, &missing) || apierrors.IsForbidden(err) && pass.component.DeletionTimestamp.IsZero() {
		if written, _, err = directive.Strip(written); err == nil {
			resolved = &directive.Resolved{Properties: written}
		}
	}
	if err != nil {
		return nil, fmt.Errorf("resolving the properties of the previous change: %w", err)
	}
	pass.resolved = pass.resolved.With(resolved)
	return lifecycle.Decode(resolved.Properties)
}

// resolver reads what properties take from elsewhere, with the rights of the Component.
func (r *Reconciler) resolver(pass *pass) properties.Resolver {
	return properties.Resolver{Component: pass.component, SpokeClient: r.spokeClient, Reader: pass.identity.Actor.Client, Read: pass.read}
}
