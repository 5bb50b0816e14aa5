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
type builtin func(ctx context.Context, p *pass, at place, step Step) (outcome, error)

// builtinOf gives the built-in step of a type, or nil. A definition of the same name is never asked for.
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

func dispatch(ctx context.Context, p *pass, _ place, step Step) (outcome, error) {
	if err := decodeProperties(step, &struct{}{}); err != nil {
		return outcome{}, err
	}
	progress, err := p.change.Actions.Dispatch(ctx, p.workflow())
	return progressed(progress), err
}

func dispatchDelete(ctx context.Context, p *pass, _ place, step Step) (outcome, error) {
	if err := decodeProperties(step, &struct{}{}); err != nil {
		return outcome{}, err
	}
	progress, err := p.change.Actions.DispatchDelete(ctx)
	return progressed(progress), err
}

// waitHealthy takes its selector beside the properties, as the KEP shows it, or in them.
func waitHealthy(ctx context.Context, p *pass, _ place, step Step) (outcome, error) {
	if p.change.Kind == workflow.Delete {
		return outcome{}, failed(workflow.ReasonInput, "%s is not allowed in workflow.delete, which deletes the objects", workflow.TypeWaitHealthy)
	}
	var properties struct {
		Selector *Selector `json:"selector"`
		Names    []string  `json:"names"`
	}
	if err := decodeProperties(step, &properties); err != nil {
		return outcome{}, err
	}
	names := properties.Names
	for _, selector := range []*Selector{properties.Selector, step.Selector} {
		if selector != nil {
			names = append(names, selector.Names...)
		}
	}
	if !p.run.Dispatched() {
		return outcome{}, failed(workflow.ReasonInput, "it is before the dispatch step, so nothing is applied yet: move it after that")
	}
	progress, err := p.change.Actions.Healthy(ctx, names)
	return progressed(progress), err
}

// setWorkflowState leaves out what is not known: a key whose step did not run.
func setWorkflowState(_ context.Context, p *pass, _ place, step Step) (outcome, error) {
	kept := map[string]apiextensionsv1.JSON{}
	maps.Copy(kept, p.run.Workflow)
	size := 0
	for key, value := range step.Properties {
		kept[key] = apiextensionsv1.JSON{Raw: value}
	}
	for key, value := range kept {
		size += len(key) + len(value.Raw)
	}
	if size > maxWorkflow {
		return outcome{}, failed(workflow.ReasonOutput, "the workflow's state would have %d bytes; at most %d are allowed", size, maxWorkflow)
	}
	if len(kept) > 0 {
		p.run.Workflow = kept
	}
	var left []string
	for _, key := range sortedKeys(step.Missing) {
		left = append(left, fmt.Sprintf("%s (%s)", key, step.Missing[key]))
	}
	if len(left) > 0 {
		return done("omitted unknown values: " + strings.Join(left, ", ")), nil
	}
	return done(""), nil
}

// suspend waits for a person, or for its duration to pass.
func suspend(_ context.Context, p *pass, _ place, step Step) (outcome, error) {
	var properties struct {
		Duration string `json:"duration"`
		Message  string `json:"message"`
	}
	if err := decodeProperties(step, &properties); err != nil {
		return outcome{}, err
	}
	waits := outcome{Phase: workflow.StepSuspending, Reason: workflow.ReasonSuspend, Message: properties.Message}
	if waits.Message == "" {
		waits.Message = "suspended until it is resumed"
	}
	if properties.Duration == "" {
		return waits, nil
	}
	duration, err := time.ParseDuration(properties.Duration)
	if err != nil {
		return outcome{}, failed(workflow.ReasonInput, "properties.duration %q is not a duration such as 30s: %w", properties.Duration, err)
	}
	status := p.run.Step(step.Name)
	status.Timed, waits.Recheck = true, status.StartedAt.Add(duration).Sub(p.now.Time)
	if waits.Recheck <= 0 {
		return done(""), nil
	}
	return waits, nil
}

// decodeProperties reads the properties into a struct, and refuses those that it does not have.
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
