package component

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/owned"
	agentrender "wheelwright.dev/wheelwright/agent/render"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

func (r *Reconciler) beginDelivery(ctx context.Context, pass *pass) *halt {
	tracked, err := r.deliverer.Begin(ctx, pass.component, pass.identity)
	if err != nil {
		return stop(condition.Applied, condition.ReasonApplyFailed, "The record of applied objects cannot be read: %v", err).retrying(err)
	}
	tracked.KeepsStep, tracked.WithJobs = pass.lifecycle.keepsStep, pass.lifecycle.isRunning()
	last := pass.component.Status.Lifecycle
	tracked.WasDelivered = last != nil && last.Completed && last.ID == pass.lifecycle.change.ID
	tracked.KeepsDrift = pass.keepsDrift
	pass.delivery = tracked
	return nil
}

// deliver renders with the current context.workflow, and applies. If this reconcile has already done so, it only prunes
// the objects that workflow steps no longer keep.
func (r *Reconciler) deliver(ctx context.Context, pass *pass) *halt {
	rendered := pass.work.Context.Values["workflow"]
	if pass.delivery.IsApplied(pass.rendering) && equality.Semantic.DeepEqual(rendered, any(pass.lifecycle.state)) {
		return pass.applyHalt(pass.delivery.RemoveUnwanted(ctx))
	}
	pass.work.Context = pass.work.Context.With(map[string]any{"workflow": pass.lifecycle.state})
	rendering, err := agentrender.Render(ctx, r.evaluatorOf(pass), pass.work, pass.component, pass.delivery.Live)
	if err != nil {
		return pass.renderHalt(err)
	}
	rendering.Hash = r.hasher.Rehash(rendering.Hash) // the hash covers Secret values, and is visible in the tracker
	pass.rendering = rendering
	// A rendering that is already applied is maintained regardless of its dependencies.
	if !pass.delivery.IsRecorded(rendering) {
		if halted := r.checkDependencies(ctx, pass); halted != nil {
			return halted
		}
	}
	if !pass.lifecycle.isRunning() {
		r.abandonWorkflow(ctx, pass) // a workflow of the previous definition may be unfinished
	}
	return pass.applyHalt(pass.delivery.Apply(ctx, rendering))
}

// renderHalt converts a rendering error to a halt, whose reason blames either the definition or its input.
func (p *pass) renderHalt(err error) *halt {
	if definitionErr := (*evaluate.DefinitionError)(nil); errors.As(err, &definitionErr) {
		return stop(condition.Rendered, condition.ReasonDefinitionInvalid, "%v", err)
	}
	if halted := exceeded(condition.Rendered, err); halted != nil {
		return halted
	}
	if propertiesErr := (*evaluate.PropertiesError)(nil); errors.As(err, &propertiesErr) {
		err = p.redactError(propertiesErr.Err)
		return stop(condition.Rendered, condition.ReasonInvalidProperties, "spec.properties do not fit %s: %v", p.component.Spec.Type, err).retrying(retryable(err))
	}
	if compositionErr := (*agentrender.CompositionError)(nil); errors.As(err, &compositionErr) {
		return stop(condition.Rendered, condition.ReasonCompositionRefused, "%v", compositionErr)
	}
	err = p.redactError(err)
	return stop(condition.Rendered, condition.ReasonRenderFailed, "Rendering failed: %v", err).retrying(retryable(err))
}

// applyHalt converts an apply error to a halt, or returns nil. The halt is retried only if no watch event will resolve
// the failure.
func (p *pass) applyHalt(err error) *halt {
	failures := (apply.Failures)(nil)
	if err == nil {
		return nil
	}
	if !errors.As(err, &failures) {
		return stop(condition.Applied, condition.ReasonApplyFailed, "%s", upperFirst(err.Error())).retrying(err)
	}
	if halted := awaitingTools(failures); halted != nil {
		p.awaitsTool = true
		return halted
	}
	halted := stop(condition.Applied, condition.ReasonProgressing, "%v", failures)
	for _, failure := range failures {
		switch reason, final := reasonOf(failure.Err); {
		case reason == "":
		case !final:
			halted.reason = condition.ReasonApplyFailed
			halted.err = p.redactError(failures)
		case halted.reason != condition.ReasonApplyFailed:
			halted.reason = reason
		}
	}
	// API errors can echo the rejected values.
	halted.message = p.resolved.Text(halted.message)
	return halted
}

// reasonOf returns the condition reason for an object's apply error, or "" if the object is only waiting. final is true
// if a retry cannot help.
func reasonOf(err error) (reason string, final bool) {
	var ownedErr *apply.OwnedError
	var taken *apply.TakenError
	var terminating *apply.TerminatingError
	var missing *apply.MissingError
	var immutable *apply.ImmutableError
	var policy *apply.PolicyError
	var unwatched *owned.UnwatchedError
	switch {
	case errors.As(err, &ownedErr), errors.As(err, &taken):
		return condition.ReasonOwnedByAnother, true
	case errors.As(err, &terminating), errors.As(err, &missing), isHeldByTool(err):
		return "", true
	case errors.As(err, &unwatched) && apierrors.IsNotFound(unwatched.Err): // its CRD may just have been applied
		return condition.ReasonApplyFailed, false
	case errors.As(err, &policy), errors.As(err, &unwatched), errors.As(err, &immutable):
		return condition.ReasonApplyFailed, true
	}
	return condition.ReasonApplyFailed, false
}

// awaitOutputs defers the health assessment while outputs wait for live values of other outputs. Everything else is
// already applied.
func (r *Reconciler) awaitOutputs(_ context.Context, pass *pass) *halt {
	if pending := pass.rendering.Pending(); len(pending) > 0 {
		return stop(condition.Applied, condition.ReasonWaitingForOutput, "%s", waitingText(pending))
	}
	return nil
}

// waitingText describes the references that outputs wait for, without duplicates.
func waitingText(pending []cue.Output) string {
	var lines []string
	seen := map[string]bool{}
	for _, output := range pending {
		for _, reference := range output.Waits {
			if seen[reference.Path] || len(lines) == maxNamed {
				continue
			}
			seen[reference.Path] = true
			target := "another output"
			if reference.Output != "" {
				target = "output " + reference.Output
			}
			lines = append(lines, fmt.Sprintf("Waiting for %s: output %s reads %s, which does not exist yet",
				target, output.Name, reference.Path))
		}
	}
	return strings.Join(lines, ". ")
}
