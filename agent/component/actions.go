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

// changeActions are what the built-in steps of a create or an upgrade stand for: parts of the pipeline.
type changeActions struct {
	reconciler *Reconciler
	pass       *pass
}

var _ engine.Actions = (*changeActions)(nil)

// Dispatch renders and applies.
func (a *changeActions) Dispatch(ctx context.Context, state map[string]any) (workflow.Progress, error) {
	a.pass.lifecycle.state = state
	if a.pass.resolved.HasSecrets() {
		a.pass.lifecycle.state, _ = a.pass.resolved.Values(runtime.DeepCopyJSON(state)).(map[string]any) // as later passes will find it
	}
	halted := a.reconciler.deliver(ctx, a.pass)
	if halted == nil {
		halted = a.reconciler.awaitOutputs(ctx, a.pass)
	}
	return progressOf(halted, a.pass)
}

// progressOf is a halt of the pipeline as a step tells it. What trying again cannot mend ends the step: all that a rendering
// follows from stays the same for the whole change.
func progressOf(halted *halt, pass *pass) (workflow.Progress, error) {
	switch {
	case halted == nil:
		return workflow.Progress{Done: true}, nil
	case halted.err != nil:
		return workflow.Progress{}, errors.New(halted.message)
	case halted.reason == condition.ReasonEvaluationExceeded, halted.at != condition.Rendered, halted.waits:
		return workflow.Progress{Message: halted.message, RecheckAfter: sooner(halted.recheck, pass.recheckAfter())}, nil
	}
	return workflow.Progress{}, &workflow.FailureError{Reason: workflow.ReasonRendering, Err: errors.New(halted.message)}
}

// DispatchDelete is no part of these changes.
func (a *changeActions) DispatchDelete(context.Context) (workflow.Progress, error) {
	return workflow.Progress{}, &workflow.FailureError{Err: errors.New("nothing is deleted in a create or an upgrade")}
}

// Healthy judges all objects as the pipeline does, and some of them by what is common to Kubernetes' kinds.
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
	} else if objects, err = selected(objects, names); err == nil {
		verdict, err = health.JudgeSome(objects)
	}
	if halted := exceeded(condition.Healthy, err); halted != nil {
		return workflow.Progress{Message: halted.message, RecheckAfter: halted.recheck}, nil
	}
	if fault := (*cue.Error)(nil); errors.As(err, &fault) {
		return workflow.Progress{}, &workflow.FailureError{Err: fmt.Errorf("health cannot be evaluated: %w", a.pass.redactError(err))}
	}
	if err != nil {
		return workflow.Progress{}, err
	}
	a.pass.recheckIn(verdict.RecheckAfter)
	a.reconciler.explainByPods(ctx, a.pass, objects, &verdict)
	return workflow.Progress{Done: verdict.Healthy, Message: verdict.Message, RecheckAfter: a.pass.recheckAfter()}, nil
}

// selected are the objects of the outputs of those names.
func selected(objects []health.Object, names []string) ([]health.Object, error) {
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

// Apply is for steps that apply objects of their own.
func (a *changeActions) Apply(ctx context.Context, step string, objects []*unstructured.Unstructured) (workflow.Progress, error) {
	return a.pass.applyForStep(ctx, step, objects)
}

// Outputs are copies, since what the watch shows must not be changed.
func (a *changeActions) Outputs(context.Context) (map[string]any, error) {
	outputs := map[string]any{}
	for _, state := range a.pass.delivery.States {
		if state.Live != nil {
			outputs[state.Output.Name] = runtime.DeepCopyJSON(state.Live.Object)
		}
	}
	return outputs, nil
}
