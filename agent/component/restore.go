package component

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/agent/delivery"
	"wheelwright.dev/wheelwright/agent/internal/hubrequest"
	"wheelwright.dev/wheelwright/agent/lifecycle"
	agentrender "wheelwright.dev/wheelwright/agent/render"
	"wheelwright.dev/wheelwright/internal/component/steptype"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/cue"
)

// lostRecheck is how soon a Component with a lost status is checked again. No watch reports that an earlier Component's objects are gone.
const lostRecheck = time.Minute

// restore keeps a Component that has lost its status from running create over live data. It resumes from a checkpoint of a completed change,
// and otherwise halts until a user decides.
func (r *Reconciler) restore(ctx context.Context, pass *pass) *halt {
	component := pass.component
	checkpoint, err := r.deliverer.Trackers.Checkpoint(ctx, corev1alpha1.TrackedOwner{Namespace: component.Namespace, Name: component.Name})
	recreated := checkpoint != nil && checkpoint.ComponentUID != component.UID
	switch {
	case err != nil:
		return pass.restoreHalt(err)
	case component.Status.Lifecycle != nil && (!recreated || checkpoint.Identity != pass.checkpointIdentity()):
		return nil
	case checkpoint == nil && !pass.lifecycle.hasWorkflow, checkpoint != nil && checkpoint.Lifecycle == nil && !recreated:
		return nil
	}
	tracked, err := r.deliverer.Begin(ctx, component, pass.identity)
	if err != nil {
		return pass.restoreHalt(err)
	}
	status := pass.restoredStatus(checkpoint)
	if status.Lifecycle != nil {
		lifecycle.Rehash(status.Lifecycle, r.inputsOf(pass, checkpoint.ComponentUID), r.inputsOf(pass, component.UID))
		if status.Lifecycle.Completed || !pass.lifecycle.hasWorkflow || component.Status.Lifecycle != nil {
			return pass.restoreHalt(r.resume(ctx, pass, tracked, status))
		}
		return r.awaitDecision(ctx, pass, tracked, status, "its "+status.Lifecycle.Type+" workflow had started")
	}
	existing, err := r.existingObjects(ctx, pass, tracked)
	if err != nil || len(existing) == 0 {
		return pass.restoreHalt(err)
	}
	return r.awaitDecision(ctx, pass, tracked, status, slices.Min(existing)+" already exists")
}

// awaitDecision halts until a user requests restart or skip, and then continues from status.
func (r *Reconciler) awaitDecision(ctx context.Context, pass *pass, tracked *delivery.Delivery, status corev1alpha1.ComponentStatus, cause string) *halt {
	component, request := pass.component, status.WorkflowRequest
	verb, _, _ := strings.Cut(request, "/")
	// Only a request made after StatusLost was reported counts as a decision.
	answered := request != "" && request != component.Status.WorkflowRequest &&
		conditionOf(component.Status, condition.Workflow).Reason == condition.ReasonStatusLost
	decide := func(id string, skips bool) error {
		status.Lifecycle, status.WorkflowRun = r.nextChange(pass, status.Lifecycle), nil
		status.Lifecycle.ID, status.Lifecycle.Completed = lifecycle.ID(status.Lifecycle.ID, id), skips
		return r.resume(ctx, pass, tracked, status)
	}
	if answered && (verb == "restart" || verb == "skip") {
		return pass.restoreHalt(decide(request, verb == "skip"))
	}
	if signed := pass.hubRequest; signed != nil && hubrequest.Reason(component) == condition.ReasonStatusLost &&
		(signed.Action == corev1alpha1.ActionRestart || signed.Action == corev1alpha1.ActionSkip) {
		status = hubrequest.Recorded(component, status, *signed, pass.now)
		err := decide(signed.ID, signed.Action == corev1alpha1.ActionSkip)
		if err == nil {
			r.publishHubRequest(pass)
		}
		return pass.restoreHalt(err)
	}
	if answered {
		r.publish(component, []notice{{corev1.EventTypeWarning, reasonRequest, fmt.Sprintf("Request %q cannot be applied: use restart or skip.", request)}})
	}
	pass.lifecycle.request = request
	halted := stop(condition.Workflow, condition.ReasonStatusLost, "The Component has no record of a completed workflow, but %s, so nothing is "+
		"changed. To run the workflow, %s; to continue without it, %s",
		cause, pass.howTo(corev1alpha1.ActionRestart), pass.howTo(corev1alpha1.ActionSkip))
	halted.recheck = lostRecheck
	return halted
}

// existingObjects names the objects that were applied under the Component's name before.
func (r *Reconciler) existingObjects(ctx context.Context, pass *pass, tracked *delivery.Delivery) ([]string, error) {
	params, err := lifecycle.Decode(pass.work.Properties)
	if err != nil {
		return nil, err
	}
	work, change := pass.work, r.nextChange(pass, nil)
	work.Context = agentrender.WithClusterName(work.Context, change).With(lifecycle.TemplateValues(change.Type, lifecycle.Context(change, nil, params), pass.lifecycle.state))
	var outputs []cue.Output
	// The template may need the results of steps. If it is broken, the workflow reports that.
	if rendering, err := agentrender.Render(ctx, r.evaluator, work, pass.component, tracked.Live); err == nil {
		outputs = rendering.Outputs
	} else if halted := exceeded(condition.Rendered, err); halted != nil && halted.waits {
		return nil, err
	}
	existing, err := tracked.Existing(ctx, outputs)
	names := make([]string, len(existing))
	for i, live := range existing {
		names[i] = live.Kind + " " + live.Name
	}
	return names, err
}

func (r *Reconciler) nextChange(pass *pass, last *corev1alpha1.LifecycleChange) *corev1alpha1.LifecycleChange {
	return lifecycle.Next(last, lifecycle.Wanted{
		Component: pass.component.UID, Generation: pass.component.Generation, Dispatched: pass.identity.Dispatched,
		Inputs: r.inputsOf(pass, pass.component.UID), Cluster: r.clusterName,
	})
}

// inputsOf returns the Component's inputs, hashed for the given UID.
func (r *Reconciler) inputsOf(pass *pass, uid types.UID) corev1alpha1.ProcessedInputs {
	inputs := lifecycle.InputsOf(uid, pass.work, corev1alpha1.Raw(pass.component.Spec.Properties), r.hasher)
	if content := pass.component.Spec.Content; content != nil {
		inputs.ContentHash = lifecycle.ID(content.Format, content.Chunks)
	}
	inputs.DefinitionHash += steptype.HashSuffix(pass.component.Spec.DefinitionSnapshot)
	return inputs
}

// restoreHalt converts err to a halt, or returns nil.
func (p *pass) restoreHalt(err error) *halt {
	if err == nil {
		return nil
	}
	if errors.Is(err, errSuperseded) || exceeded(condition.Workflow, err) != nil {
		return workflowFailed(err)
	}
	reason := condition.ReasonWorkflowRunning
	if conditionOf(p.component.Status, condition.Workflow).Reason == condition.ReasonStatusLost {
		reason = condition.ReasonStatusLost // a user's answer still counts in the next attempt
	}
	return stop(condition.Workflow, reason, "Checking for objects of an earlier workflow failed: %v", err).retrying(err).waiting()
}
