package engine

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/internal/platform/capability"
)

// context builds the `context` that definitions see (KEP-2.2). Unavailable fields are omitted.
func (p *pass) context(ctx context.Context) (map[string]any, error) {
	input, deleting := p.change.Context, p.change.Kind == workflow.Delete
	fields := maps.Clone(input.Values)
	if fields == nil {
		fields = map[string]any{}
	}
	for _, field := range tableFields {
		delete(fields, field)
	}
	params, apiVersion := map[string]any{"current": orEmpty(input.CurrentParams)}, map[string]any{"current": input.CurrentAPIVersion}
	parameters := input.Parameters
	if deleting {
		parameters = firstOf(parameters, input.CurrentParams)
	} else {
		params["target"], apiVersion["target"] = orEmpty(input.TargetParams), input.TargetAPIVersion
		parameters = firstOf(parameters, input.TargetParams)
		fields["paramsChanged"] = input.ParamsChanged
		fields["definitionChanged"] = input.DefinitionChanged
		fields["traitsChanged"] = input.TraitsChanged
	}
	maps.Copy(fields, map[string]any{
		"name": p.change.Component.Name, "namespace": p.change.Component.Namespace, "event": p.change.Kind,
		"params": params, "apiVersion": apiVersion, "previousParams": params["current"], "parameters": parameters,
		"workflow": p.workflow(), "steps": p.returns(), "capabilities": capability.Context(),
	})
	if deleting || !p.run.Dispatched() {
		return fields, nil
	}
	if p.outputs == nil {
		outputs, err := p.change.Actions.Outputs(ctx)
		if err != nil {
			return nil, fmt.Errorf("reading the applied objects for context.outputs: %w", err)
		}
		p.outputs = orEmpty(outputs)
	}
	fields["outputs"] = p.outputs
	return fields, nil
}

// tableFields are the fields of the KEP-2.2 context table. Context.Values cannot set them.
var tableFields = []string{
	"event", "paramsChanged", "definitionChanged", "traitsChanged", "params", "apiVersion", "previousParams", "parameters",
	"outputs", "workflow", "steps", "name", "namespace",
}

// scope returns the fields visible to the workflow block.
func (p *pass) scope(ctx context.Context) (Scope, error) {
	fields, err := p.context(ctx)
	if err != nil {
		return nil, err
	}
	encoded, err := encode(fields)
	if err != nil {
		return nil, fmt.Errorf("encoding the context of the workflow: %w", err)
	}
	parameters, err := encode(fields["parameters"])
	if err != nil {
		return nil, fmt.Errorf("encoding the parameters of the workflow: %w", err)
	}
	return Scope{"context": encoded, "parameters": parameters, "parameter": parameters}, nil
}

// workflow returns context.workflow: the state of earlier changes, overlaid with this run's.
func (p *pass) workflow() map[string]any { return p.run.Overlay(p.change.Context.Workflow) }

// encode marshals value. It cannot fail for values that came from JSON or CUE.
func encode(value any) (json.RawMessage, error) { return json.Marshal(value) }

// plain decodes JSON into unstructured content. It ignores errors, because a Run holds only valid JSON.
func plain(encoded []byte) any {
	var value any
	_ = utiljson.Unmarshal(encoded, &value)
	return value
}

// returns builds context.steps: the return values of succeeded steps and the partial ones of failed steps, by name.
func (p *pass) returns() map[string]any {
	steps := map[string]any{}
	for i := range p.run.Steps {
		if step := &p.run.Steps[i]; step.Phase == workflow.StepSucceeded || step.Phase == workflow.StepFailed && len(step.Returns) > 0 {
			steps[step.Name] = rawMap(step.Returns)
		}
	}
	return steps
}

// splitInput splits an input reference into a variable name and a path within it. Names may contain dots; the longest
// match wins.
func splitInput(from string, isVariable func(string) bool) (name string, subpath []string, found bool) {
	path := strings.Split(from, ".")
	for length := len(path); length > 0; length-- {
		if name = strings.Join(path[:length], "."); isVariable(name) {
			return name, path[length:], true
		}
	}
	return "", path, false
}

// lookup finds the value of an input: a variable, or a field of one or of the context.
func (p *pass) lookup(ctx context.Context, from string) (json.RawMessage, bool, error) {
	name, path, known := splitInput(from, p.isVariable)
	if known {
		encoded, err := p.run.Variables[name].MarshalJSON() // null has no raw bytes after a JSON round trip
		found, ok := descend(encoded, path)
		return found, ok, err
	}
	if path[0] != "context" {
		return nil, false, nil
	}
	fields, err := p.context(ctx)
	if err != nil {
		return nil, false, err
	}
	encoded, err := encode(fields)
	if err != nil {
		return nil, false, fmt.Errorf("encoding the context for input %s: %w", from, err)
	}
	found, ok := descend(encoded, path[1:])
	return found, ok, nil
}

func (p *pass) isVariable(name string) bool {
	_, known := p.run.Variables[name]
	return known
}

// descend follows a path through JSON.
func descend(value json.RawMessage, path []string) (json.RawMessage, bool) {
	for _, key := range path {
		var object map[string]json.RawMessage
		if json.Unmarshal(value, &object) != nil {
			return nil, false
		}
		child, ok := object[key]
		if !ok {
			return nil, false
		}
		value = child
	}
	return value, true
}

func rawMap(values map[string]apiextensionsv1.JSON) map[string]json.RawMessage {
	raw := make(map[string]json.RawMessage, len(values))
	for key, value := range values {
		raw[key] = value.Raw
	}
	return raw
}

func firstOf(maps ...map[string]any) map[string]any {
	for _, m := range maps {
		if m != nil {
			return m
		}
	}
	return map[string]any{}
}

func orEmpty(values map[string]any) map[string]any { return firstOf(values) }

func sortedKeys[V any](values map[string]V) []string { return slices.Sorted(maps.Keys(values)) }

// conditionScope returns the scope of `if`, as in kubevela/workflow: status by step, inputs by name, the context and the properties.
func (p *pass) conditionScope(ctx context.Context, step Step) (Scope, error) {
	scope, err := p.scope(ctx)
	if err != nil {
		return nil, err
	}
	status := map[string]any{}
	for i := range p.run.Steps {
		s := &p.run.Steps[i]
		status[s.Name] = map[string]any{
			"name": s.Name, "type": s.Type, "phase": s.Phase, "reason": s.Reason, "message": s.Message,
			"failed": s.Phase == workflow.StepFailed, "succeeded": s.Phase == workflow.StepSucceeded, "skipped": s.Phase == workflow.StepSkipped,
			"timeout": s.Reason == workflow.ReasonTimeout, "failedAfterRetries": s.Reason == workflow.ReasonFailedAfterRetries,
			"terminate": s.Reason == workflow.ReasonTerminate,
		}
	}
	inputs := map[string]json.RawMessage{}
	for _, input := range step.Inputs {
		value, found, err := p.lookup(ctx, input.From)
		if err != nil {
			return nil, err
		}
		if found {
			inputs[input.From] = value
		}
	}
	for name, value := range map[string]any{
		"status": status, "inputs": inputs, "parameter": step.Properties, "parameters": step.Properties,
	} {
		if scope[name], err = encode(value); err != nil {
			return nil, fmt.Errorf("encoding %s for the if of step %s: %w", name, step.Name, err)
		}
	}
	return scope, nil
}
