package component

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/delivery"
	agentrender "wheelwright.dev/wheelwright/agent/render"
	"wheelwright.dev/wheelwright/agent/workflow"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
)

// applyForStep applies the objects of a workflow step like outputs, and overwrites each with its live state.
func (p *pass) applyForStep(ctx context.Context, step string, objects []*unstructured.Unstructured) (workflow.Progress, error) {
	outputs, source := make([]cue.Output, len(objects)), map[*unstructured.Unstructured]*unstructured.Unstructured{}
	for i, obj := range objects {
		desired := stepManifest(obj, step)
		outputs[i], source[desired] = cue.Output{Object: desired}, obj
	}
	outputs, err := agentrender.Own(p.component, outputs)
	if err != nil {
		return workflow.Progress{}, &workflow.FailureError{Err: err}
	}
	states, err := p.delivery.ApplyForStep(ctx, step, outputs)
	for _, state := range states {
		if state.Live != nil {
			source[state.Output.Object].Object = state.Live.DeepCopy().Object
		}
	}
	return stepProgress(err)
}

// stepManifest returns a copy of obj with the step's label, and without server-set fields, which the step may have read
// earlier.
func stepManifest(obj *unstructured.Unstructured, step string) *unstructured.Unstructured {
	desired := obj.DeepCopy()
	for _, field := range []string{"managedFields", "resourceVersion", "uid", "creationTimestamp", "generation", "selfLink"} {
		unstructured.RemoveNestedField(desired.Object, "metadata", field)
	}
	unstructured.RemoveNestedField(desired.Object, "status")
	labels := desired.GetLabels()
	if labels == nil {
		labels = map[string]string{}
	}
	labels[corev1alpha1.StepLabel] = step
	desired.SetLabels(labels)
	return desired
}

// stepProgress classifies an apply error as a wait, a step failure, or a retryable error.
func stepProgress(err error) (workflow.Progress, error) {
	failures := (apply.Failures)(nil)
	if err == nil {
		return workflow.Progress{Done: true}, nil
	}
	if !errors.As(err, &failures) {
		return workflow.Progress{}, err
	}
	waits := true
	for _, failure := range failures {
		terminating, missing, policy := (*apply.TerminatingError)(nil), (*apply.MissingError)(nil), (*apply.PolicyError)(nil)
		if errors.Is(failure.Err, delivery.ErrRendered) || errors.As(failure.Err, &policy) {
			return workflow.Progress{}, &workflow.FailureError{Err: failures}
		}
		waits = waits && (errors.As(failure.Err, &terminating) || errors.As(failure.Err, &missing) || isHeldByTool(failure.Err))
	}
	if waits {
		return workflow.Progress{Message: failures.Error()}, nil
	}
	return workflow.Progress{}, fmt.Errorf("%w", failures)
}
