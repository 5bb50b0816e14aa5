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

// lifecycleState is the last change and its workflow, as persisted in the Component's status.
type lifecycleState struct {
	// change is the current or last create or upgrade.
	change *corev1alpha1.LifecycleChange
	// context is the change as definitions see it.
	context workflow.Context
	// hasWorkflow is true if the definition declares a workflow.
	hasWorkflow bool
	// state is context.workflow.
	state map[string]any
	// run is the workflow run of this change or an earlier one.
	run *workflow.Run
	// request is the last request that was handled. restarted is set if it restarted the workflow.
	request   string
	restarted bool
	// retriesJobs is set when the request lets failed Jobs run again.
	retriesJobs bool
}

// isRunning reports whether the change has a workflow that has not succeeded yet.
func (l *lifecycleState) isRunning() bool {
	return l.hasWorkflow && (l.change == nil || !l.change.Completed)
}

// current returns the run of the change, or nil if it has not started.
func (l *lifecycleState) current() *workflow.Run {
	if l.change == nil || l.run == nil || l.run.ChangeID != l.change.ID {
		return nil
	}
	return l.run
}

// isDispatched reports whether the change's dispatch step has succeeded, so that its outputs must be maintained.
func (l *lifecycleState) isDispatched() bool { return l.current() != nil && l.current().Dispatched() }

// keepsStep reports whether the objects of a workflow step are kept. All are kept until a change succeeds, and
// afterwards only those of that change's steps.
func (l *lifecycleState) keepsStep(id string) bool {
	run := l.current()
	if run == nil || run.Phase != workflow.PhaseSucceeded {
		return l.hasWorkflow
	}
	return slices.ContainsFunc(run.Steps, func(step workflow.StepStatus) bool { return step.ID == id })
}

// loadWorkflow loads the workflow state and run from the status.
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

// detectChange determines the current change by comparing the desired inputs with the last processed ones.
func (r *Reconciler) detectChange(ctx context.Context, pass *pass) *halt {
	last, current := pass.component.Status.Lifecycle, &pass.lifecycle
	wanted := lifecycle.Wanted{
		Component: pass.component.UID, Generation: pass.component.Generation, Dispatched: pass.identity.Dispatched,
		Inputs: r.inputsOf(pass, pass.component.UID), Cluster: r.clusterName,
	}
	if last != nil {
		r.handleRequest(pass, last.ID)
		wanted.Ended = !last.Completed && current.run != nil && current.run.ChangeID == last.ID &&
			current.run.Finished() && current.run.Phase != workflow.PhaseSucceeded
	}
	current.change = lifecycle.Next(last, wanted)
	if current.restarted && current.current() != nil {
		current.change.Completed = false
	}
	target, err := lifecycle.Decode(pass.work.Properties)
	var previous map[string]any
	if err == nil && current.change.Current != nil {
		previous, err = r.previousParams(ctx, pass, *current.change.Current)
	}
	if err != nil {
		return stop(condition.Rendered, condition.ReasonUnresolved, "The lifecycle change cannot be determined: %v", err).retrying(err)
	}
	current.context = lifecycle.Context(current.change, previous, target)
	pass.work.Context = agentrender.WithClusterName(pass.work.Context, current.change).With(lifecycle.TemplateValues(current.change.Type, current.context, current.state))
	return nil
}

// previousParams resolves the stored properties of an earlier change. References are read again, and omitted if they
// are missing or forbidden. Only a deletion, which may need them for a backup, waits for the permission.
func (r *Reconciler) previousParams(ctx context.Context, pass *pass, kept corev1alpha1.ProcessedInputs) (map[string]any, error) {
	raw := lifecycle.KeptProperties(kept)
	resolved, err := r.resolver(pass).Resolve(ctx, raw)
	missing := (*directive.UnresolvedError)(nil)
	if errors.As(err, &missing) || apierrors.IsForbidden(err) && pass.component.DeletionTimestamp.IsZero() {
		if raw, _, err = directive.Strip(raw); err == nil {
			resolved = &directive.Resolved{Properties: raw}
		}
	}
	if err != nil {
		return nil, fmt.Errorf("resolving the properties of the previous change: %w", err)
	}
	pass.resolved = pass.resolved.With(resolved)
	return lifecycle.Decode(resolved.Properties)
}

// resolver returns a resolver for from* directives that reads with the Component's permissions.
func (r *Reconciler) resolver(pass *pass) properties.Resolver {
	return properties.Resolver{Component: pass.component, SpokeClient: r.spokeClient, Reader: pass.identity.Actor.Client, Read: pass.read}
}
