package component

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"wheelwright.dev/wheelwright/agent/health"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/agent/workflow/engine"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/cue"
)

// changeActions implements the built-in steps of a create or upgrade with parts of the pipeline.
type changeActions struct {
	reconciler *Reconciler
	pass       *pass
}

var _ engine.Actions = (*changeActions)(nil)

// Dispatch renders and applies.
func (a *changeActions) Dispatch(ctx context.Context, state map[string]any) (workflow.Progress, error) {
	a.pass.lifecycle.state = state
	if a.pass.resolved.HasSecrets() {
		a.pass.lifecycle.state, _ = a.pass.resolved.Values(runtime.DeepCopyJSON(state)).(map[string]any) // redacted, as later reconciles will load it
	}
	halted := a.reconciler.deliver(ctx, a.pass)
	if halted == nil {
		halted = a.reconciler.awaitOutputs(ctx, a.pass)
	}
	return progressOf(halted, a.pass)
}

// progressOf converts a halt to the result of a step. A rendering error that is not retryable fails the step, because
// the inputs are fixed for the whole change.
func progressOf(halted *halt, pass *pass) (workflow.Progress, error) {
	switch {
	case halted == nil:
		return workflow.Progress{Done: true}, nil
	case halted.err != nil:
		return workflow.Progress{}, errors.New(halted.message)
	case halted.reason == condition.ReasonEvaluationExceeded, halted.stage != condition.Rendered, halted.waits:
		return workflow.Progress{Message: halted.message, RecheckAfter: sooner(halted.recheck, pass.recheckAfter())}, nil
	}
	return workflow.Progress{}, &workflow.FailureError{Reason: workflow.ReasonRendering, Err: errors.New(halted.message)}
}

// DispatchDelete always fails: it is valid only in a delete workflow.
func (a *changeActions) DispatchDelete(context.Context) (workflow.Progress, error) {
	return workflow.Progress{}, &workflow.FailureError{Err: errors.New("nothing is deleted in a create or an upgrade")}
}

// Healthy assesses the whole Component as the pipeline does, or the named outputs with the built-in rules.
func (a *changeActions) Healthy(ctx context.Context, names []string) (workflow.Progress, error) {
	objects, err := a.reconciler.liveObjects(ctx, a.pass)
	if err != nil {
		return workflow.Progress{}, err
	}
	var verdict health.Verdict
	if len(names) == 0 {
		if verdict, err = health.Judge(ctx, a.pass.rendering, a.pass.work.Context, objects); err == nil {
			verdict, err = a.reconciler.awaitReleases(ctx, a.pass, verdict)
		}
	} else if objects, err = selectOutputs(objects, names); err == nil {
		verdict, err = health.JudgeSome(objects)
	}
	if halted := exceeded(condition.Healthy, err); halted != nil {
		return workflow.Progress{Message: halted.message, RecheckAfter: halted.recheck}, nil
	}
	if cueErr := (*cue.Error)(nil); errors.As(err, &cueErr) {
		return workflow.Progress{}, &workflow.FailureError{Err: fmt.Errorf("health cannot be evaluated: %w", a.pass.redactError(err))}
	}
	if err != nil {
		return workflow.Progress{}, err
	}
	a.pass.recheckIn(verdict.RecheckAfter)
	a.reconciler.explainByPods(ctx, a.pass, objects, &verdict)
	return workflow.Progress{Done: verdict.Healthy, Message: verdict.Message, RecheckAfter: a.pass.recheckAfter()}, nil
}

// selectOutputs returns the objects of the named outputs.
func selectOutputs(objects []health.Object, names []string) ([]health.Object, error) {
	byName := map[string]health.Object{}
	for _, object := range objects {
		byName[object.Output.Name] = object
	}
	var found []health.Object
	for _, name := range names {
		object, ok := byName[name]
		if !ok {
			return nil, &workflow.FailureError{Reason: workflow.ReasonInput, Err: fmt.Errorf(
				"there is no output %q: the rendering has %q", name, slices.Sorted(maps.Keys(byName)))}
		}
		found = append(found, object)
	}
	return found, nil
}

// Apply applies the objects of a step.
func (a *changeActions) Apply(ctx context.Context, step string, objects []*unstructured.Unstructured) (workflow.Progress, error) {
	return a.pass.applyForStep(ctx, step, objects)
}

// Outputs returns deep copies of the live outputs, since cached objects must not be modified.
func (a *changeActions) Outputs(context.Context) (map[string]any, error) {
	outputs := map[string]any{}
	for _, state := range a.pass.delivery.States {
		if state.Live != nil {
			outputs[state.Output.Name] = runtime.DeepCopyJSON(state.Live.Object)
		}
	}
	return outputs, nil
}
