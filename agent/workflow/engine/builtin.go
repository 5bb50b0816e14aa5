package engine

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"wheelwright.dev/wheelwright/agent/workflow"
)

// builtin is a step that needs no definition.
type builtin func(ctx context.Context, p *pass, pos position, step Step) (stepResult, error)

// builtinOf returns the built-in step of a type, or nil. Built-in steps shadow definitions of the same name.
func builtinOf(stepType string) builtin {
	switch stepType {
	case workflow.TypeDispatch:
		return dispatch
	case workflow.TypeDispatchDelete:
		return dispatchDelete
	case workflow.TypeWaitHealthy:
		return waitHealthy
	case workflow.TypeSetWorkflowState:
		return setWorkflowState
	case workflow.TypeRunJob:
		return runJob
	case workflow.TypeSuspend:
		return suspend
	case workflow.TypeStepGroup:
		return stepGroup
	}
	return nil
}

func dispatch(ctx context.Context, p *pass, _ position, step Step) (stepResult, error) {
	if err := decodeProperties(step, &struct{}{}); err != nil {
		return stepResult{}, err
	}
	progress, err := p.change.Actions.Dispatch(ctx, p.workflow())
	return fromProgress(progress), err
}

func dispatchDelete(ctx context.Context, p *pass, _ position, step Step) (stepResult, error) {
	if err := decodeProperties(step, &struct{}{}); err != nil {
		return stepResult{}, err
	}
	progress, err := p.change.Actions.DispatchDelete(ctx)
	return fromProgress(progress), err
}

// waitHealthy accepts its selector as a step field, as in KEP-2.2, or in the properties.
func waitHealthy(ctx context.Context, p *pass, _ position, step Step) (stepResult, error) {
	if p.change.Kind == workflow.Delete {
		return stepResult{}, failed(workflow.ReasonInput, "%s is not allowed in workflow.delete, which deletes the objects", workflow.TypeWaitHealthy)
	}
	var properties struct {
		Selector *Selector `json:"selector"`
		Names    []string  `json:"names"`
	}
	if err := decodeProperties(step, &properties); err != nil {
		return stepResult{}, err
	}
	names := properties.Names
	for _, selector := range []*Selector{properties.Selector, step.Selector} {
		if selector != nil {
			names = append(names, selector.Names...)
		}
	}
	if !p.run.Dispatched() {
		return stepResult{}, failed(workflow.ReasonInput, "it is before the dispatch step, so nothing is applied yet: move it after that")
	}
	progress, err := p.change.Actions.Healthy(ctx, names)
	return fromProgress(progress), err
}

// setWorkflowState stores the properties in context.workflow. It omits unknown values, such as the outputs of skipped
// steps.
func setWorkflowState(_ context.Context, p *pass, _ position, step Step) (stepResult, error) {
	state := map[string]apiextensionsv1.JSON{}
	maps.Copy(state, p.run.Workflow)
	size := 0
	for key, value := range step.Properties {
		state[key] = apiextensionsv1.JSON{Raw: value}
	}
	for key, value := range state {
		size += len(key) + len(value.Raw)
	}
	if size > maxWorkflow {
		return stepResult{}, failed(workflow.ReasonOutput, "the workflow's state would have %d bytes; at most %d are allowed", size, maxWorkflow)
	}
	if len(state) > 0 {
		p.run.Workflow = state
	}
	var omitted []string
	for _, key := range sortedKeys(step.Missing) {
		omitted = append(omitted, fmt.Sprintf("%s (%s)", key, step.Missing[key]))
	}
	if len(omitted) > 0 {
		return done("omitted unknown values: " + strings.Join(omitted, ", ")), nil
	}
	return done(""), nil
}

// suspend waits until a user resumes it or its duration elapses.
func suspend(_ context.Context, p *pass, _ position, step Step) (stepResult, error) {
	var properties struct {
		Duration string `json:"duration"`
		Message  string `json:"message"`
	}
	if err := decodeProperties(step, &properties); err != nil {
		return stepResult{}, err
	}
	result := stepResult{Phase: workflow.StepSuspending, Reason: workflow.ReasonSuspend, Message: properties.Message}
	if result.Message == "" {
		result.Message = "suspended until it is resumed"
	}
	if properties.Duration == "" {
		return result, nil
	}
	duration, err := time.ParseDuration(properties.Duration)
	if err != nil {
		return stepResult{}, failed(workflow.ReasonInput, "properties.duration %q is not a duration such as 30s: %w", properties.Duration, err)
	}
	status := p.run.Step(step.Name)
	status.Timed, result.Recheck = true, status.StartedAt.Add(duration).Sub(p.now.Time)
	if result.Recheck <= 0 {
		return done(""), nil
	}
	return result, nil
}

// decodeProperties decodes the properties into a struct, and rejects unknown fields.
func decodeProperties(step Step, into any) error {
	encoded, err := encode(step.Properties)
	if err != nil {
		return failed(workflow.ReasonInput, "its properties cannot be encoded: %w", err)
	}
	decoder := json.NewDecoder(strings.NewReader(string(encoded)))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(into); err != nil {
		return failed(workflow.ReasonInput, "its properties do not fit %s: %s", step.Type, strings.TrimPrefix(err.Error(), "json: "))
	}
	return nil
}
