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

// context is what definitions see as `context`, by the KEP's context table: a field that is not available is absent.
func (p *pass) context(ctx context.Context) (map[string]any, error) {
	given, deleting := p.change.Context, p.change.Kind == workflow.Delete
	fields := maps.Clone(given.Values)
	if fields == nil {
		fields = map[string]any{}
	}
	for _, field := range tableFields {
		delete(fields, field)
	}
	params, apiVersion := map[string]any{"current": orEmpty(given.CurrentParams)}, map[string]any{"current": given.CurrentAPIVersion}
	parameters := given.Parameters
	if deleting {
		parameters = firstOf(parameters, given.CurrentParams)
	} else {
		params["target"], apiVersion["target"] = orEmpty(given.TargetParams), given.TargetAPIVersion
		parameters = firstOf(parameters, given.TargetParams)
		fields["paramsChanged"] = given.ParamsChanged
		fields["definitionChanged"] = given.DefinitionChanged
		fields["traitsChanged"] = given.TraitsChanged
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
			return nil, fmt.Errorf("reading what was applied, for context.outputs: %w", err)
		}
		p.outputs = orEmpty(outputs)
	}
	fields["outputs"] = p.outputs
	return fields, nil
}

// tableFields are given by the change alone, and absent where it does not give them.
var tableFields = []string{
	"event", "paramsChanged", "definitionChanged", "traitsChanged", "params", "apiVersion", "previousParams", "parameters",
	"outputs", "workflow", "steps", "name", "namespace",
}

// scope is what the workflow block sees.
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

// workflow is context.workflow: what earlier changes left, and over it what this one set.
func (p *pass) workflow() map[string]any { return p.run.Over(p.change.Context.Workflow) }

// encode is value as JSON. What comes from JSON or CUE always can be.
func encode(value any) (json.RawMessage, error) { return json.Marshal(value) }

// plain is JSON as Kubernetes objects are made of: maps, lists, strings, booleans, int64 and float64. What is kept in a Run
// is always valid JSON.
func plain(encoded []byte) any {
	var value any
	_ = utiljson.Unmarshal(encoded, &value)
	return value
}

// returns are context.steps: what the steps that succeeded return, by name, and what is known of those that failed.
func (p *pass) returns() map[string]any {
	steps := map[string]any{}
	for i := range p.run.Steps {
		if step := &p.run.Steps[i]; step.Phase == workflow.StepSucceeded || step.Phase == workflow.StepFailed && len(step.Returns) > 0 {
			steps[step.Name] = rawMap(step.Returns)
		}
	}
	return steps
}

// nameIn splits what an input takes into the name of a variable and the path below it. Names can have dots, and the longest one counts.
func nameIn(from string, isVariable func(string) bool) (name string, below []string, found bool) {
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
	name, path, known := nameIn(from, p.isVariable)
	if known {
		encoded, err := p.run.Variables[name].MarshalJSON() // null comes without bytes from a run that was stored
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
		below, ok := object[key]
		if !ok {
			return nil, false
		}
		value = below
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
	for _, one := range maps {
		if one != nil {
			return one
		}
	}
	return map[string]any{}
}

func orEmpty(values map[string]any) map[string]any { return firstOf(values) }

func sortedKeys[V any](values map[string]V) []string { return slices.Sorted(maps.Keys(values)) }

// conditionScope is what `if` sees, as in kubevela/workflow: status by step, inputs by name, the context and the properties.
func (p *pass) conditionScope(ctx context.Context, step Step) (Scope, error) {
	scope, err := p.scope(ctx)
	if err != nil {
		return nil, err
	}
	status := map[string]any{}
	for i := range p.run.Steps {
		one := &p.run.Steps[i]
		status[one.Name] = map[string]any{
			"name": one.Name, "type": one.Type, "phase": one.Phase, "reason": one.Reason, "message": one.Message,
			"failed": one.Phase == workflow.StepFailed, "succeeded": one.Phase == workflow.StepSucceeded, "skipped": one.Phase == workflow.StepSkipped,
			"timeout": one.Reason == workflow.ReasonTimeout, "failedAfterRetries": one.Reason == workflow.ReasonFailedAfterRetries,
			"terminate": one.Reason == workflow.ReasonTerminate,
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
