package engine

import (
	"context"
	"encoding/json"
	"maps"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/shared/cue"
)

// fillInputs copies the inputs of a step into its properties, overriding existing values.
func (p *pass) fillInputs(ctx context.Context, step *Step) error {
	properties, missing := maps.Clone(step.Properties), maps.Clone(step.Missing)
	if properties == nil {
		properties = map[string]json.RawMessage{}
	}
	for _, input := range step.Inputs {
		value, found, err := p.lookup(ctx, input.From)
		if err != nil {
			return err
		}
		key, subpath, nested := strings.Cut(input.ParameterKey, ".")
		switch {
		case step.Type == workflow.TypeSetWorkflowState && (!found || string(value) == unknown):
			continue // omit an output that its step never produced
		case !found:
			return failed(workflow.ReasonInput, "input %q is neither an output of a step that ran nor a field of the context", input.From)
		case key == "":
			continue
		case nested:
			if value, err = insert(properties[key], strings.Split(subpath, "."), value); err != nil {
				return failed(workflow.ReasonInput, "input %q cannot be put at %s: %w", input.From, input.ParameterKey, err)
			}
		}
		properties[key] = value
		delete(missing, key)
	}
	step.Properties, step.Missing = properties, missing
	return nil
}

// insert sets value at a path in a JSON object, and creates missing parents.
func insert(into json.RawMessage, path []string, value json.RawMessage) (json.RawMessage, error) {
	if len(path) == 0 {
		return value, nil
	}
	object := map[string]json.RawMessage{}
	if into != nil {
		if err := json.Unmarshal(into, &object); err != nil {
			return nil, err
		}
	}
	child, err := insert(object[path[0]], path[1:], value)
	if err != nil {
		return nil, err
	}
	object[path[0]] = child
	return json.Marshal(object)
}

// pickOutputs extracts the outputs of a built-in step from its return values. If one is missing, it returns the others
// and an error.
func pickOutputs(outputs []Output, returns map[string]json.RawMessage) (map[string]json.RawMessage, error) {
	if len(outputs) == 0 {
		return nil, nil
	}
	encoded, err := encode(returns)
	if err != nil {
		return nil, failed(workflow.ReasonOutput, "its return values cannot be encoded: %w", err)
	}
	picked := map[string]json.RawMessage{}
	for _, output := range outputs {
		value, found := descend(encoded, strings.Split(output.ValueFrom, "."))
		if !found {
			err = failed(workflow.ReasonOutput, "output %s: it returns no %s", output.Name, output.ValueFrom)
			continue
		}
		picked[output.Name] = value
	}
	return picked, err
}

// reasonOf returns the messages of a CUE error without positions.
func reasonOf(err error) string {
	var messages []string
	for _, problem := range cue.ProblemsOf(err) {
		messages = append(messages, problem.Message)
	}
	return strings.Join(messages, ", ")
}

// storeOutputs records the return values and outputs of a step for later steps.
func (p *pass) storeOutputs(step Step, result stepResult) error {
	size, total := 0, 0
	returns := map[string]apiextensionsv1.JSON{}
	for _, values := range []map[string]json.RawMessage{result.Returns, result.Outputs} {
		for key, value := range values {
			returns[key] = apiextensionsv1.JSON{Raw: value}
			size += len(key) + len(value)
		}
	}
	if size > maxReturns {
		return failed(workflow.ReasonOutput, "it returns %d bytes, which the Component's status would have to keep; at most %d are allowed",
			size, maxReturns)
	}
	for i := range p.run.Steps {
		if p.run.Steps[i].Name == step.Name {
			continue
		}
		for _, value := range p.run.Steps[i].Returns {
			total += len(value.Raw)
		}
	}
	if size+total > maxAllReturns {
		return failed(workflow.ReasonOutput, "the steps of this change return %d bytes together; at most %d are allowed",
			size+total, maxAllReturns)
	}
	status := p.run.Step(step.Name)
	status.Returns, status.Outputs = returns, sortedKeys(result.Outputs)
	for name, value := range result.Outputs {
		if p.run.Variables == nil {
			p.run.Variables = map[string]apiextensionsv1.JSON{}
		}
		p.run.Variables[name] = apiextensionsv1.JSON{Raw: value}
	}
	return nil
}

// unknown is the value of an output that a failed step did not produce.
const unknown = "null"

// storePartialOutputs records the outputs of a running or failed step, for steps that handle its failure. They are
// stored while it runs, because a step that times out is not evaluated again.
func (p *pass) storePartialOutputs(step Step, result stepResult) {
	status := p.run.Step(step.Name)
	if status.Phase == workflow.StepSucceeded {
		return
	}
	if len(result.Returns)+len(result.Outputs) > 0 {
		_ = p.storeOutputs(step, result) // oversized outputs are dropped
	}
	if status.Phase != workflow.StepFailed {
		return
	}
	status.Outputs = nil
	for _, output := range step.Outputs {
		status.Outputs = append(status.Outputs, output.Name)
		if _, known := p.run.Variables[output.Name]; known {
			continue
		}
		if p.run.Variables == nil {
			p.run.Variables = map[string]apiextensionsv1.JSON{}
		}
		p.run.Variables[output.Name] = apiextensionsv1.JSON{Raw: []byte(unknown)}
	}
}
