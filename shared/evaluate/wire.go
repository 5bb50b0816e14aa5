package evaluate

import (
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/exact"
)

// request is the message sent to a worker. Values without a fixed type are encoded as JSON.
type request struct {
	Operation operation
	Work      work
	Rendered  rendered
	// Other is a request of another package.
	Other []byte
}

type work struct {
	Type       string
	Definition definition.Definition
	Properties []byte
	Traits     []Trait
	Context    contextFields
}

type contextFields struct {
	Name, Namespace, AppName, ComponentName string
	Outputs, Status, Values                 []byte
}

// rendered is the part of a Rendering that health evaluation needs: the identity and origin of each object.
type rendered struct {
	Properties []byte
	Objects    []object
}

// object is an output whose Object is encoded as JSON.
type object struct {
	cue.Output
	Content []byte
}

func encodeWork(input Work) (work, error) {
	encoded := work{Type: input.Type, Definition: input.Definition, Properties: input.Properties, Traits: input.Traits}
	encoded.Context = contextFields{
		Name: input.Context.Name, Namespace: input.Context.Namespace, AppName: input.Context.AppName, ComponentName: input.Context.ComponentName,
	}
	var err error
	for _, part := range []struct {
		into    *[]byte
		value   any
		present bool
	}{
		{&encoded.Context.Outputs, input.Context.Outputs, input.Context.Outputs != nil},
		{&encoded.Context.Status, input.Context.Status, input.Context.Status != nil},
		{&encoded.Context.Values, input.Context.Values, input.Context.Values != nil},
	} {
		if !part.present {
			continue
		}
		if *part.into, err = json.Marshal(part.value); err != nil {
			return work{}, fmt.Errorf("encoding the context of %s: %w", input.Context.Name, err)
		}
	}
	return encoded, nil
}

func (c contextFields) decode() (cue.Context, error) {
	decoded := cue.Context{Name: c.Name, Namespace: c.Namespace, AppName: c.AppName, ComponentName: c.ComponentName}
	for _, part := range []struct {
		from []byte
		into any
	}{{c.Outputs, &decoded.Outputs}, {c.Status, &decoded.Status}, {c.Values, &decoded.Values}} {
		if part.from == nil {
			continue
		}
		if err := exact.Decode(part.from, part.into); err != nil {
			return cue.Context{}, fmt.Errorf("decoding the context of %s: %w", c.Name, err)
		}
	}
	return decoded, nil
}

func renderedOf(rendering *Rendering) rendered {
	summary := rendered{Properties: rendering.Properties}
	for _, output := range rendering.Objects {
		summary.Objects = append(summary.Objects, object{
			Output: cue.Output{Name: output.Name, Declared: output.Declared, From: output.From, Trait: output.Trait}, Content: identityOf(output.Object),
		})
	}
	return summary
}

// identityOf returns the JSON of obj with only its apiVersion, kind, name and namespace.
func identityOf(obj *unstructured.Unstructured) []byte {
	identity := &unstructured.Unstructured{}
	identity.SetAPIVersion(obj.GetAPIVersion())
	identity.SetKind(obj.GetKind())
	identity.SetName(obj.GetName())
	identity.SetNamespace(obj.GetNamespace())
	encoded, err := json.Marshal(identity.Object)
	if err != nil { // encoding four strings cannot fail
		panic(err)
	}
	return encoded
}

func encodeObjects(outputs []cue.Output) ([]object, error) {
	encoded := make([]object, len(outputs))
	for i, output := range outputs {
		content, err := json.Marshal(output.Object.Object)
		if err != nil {
			return nil, fmt.Errorf("encoding output %s: %w", output.Name, err)
		}
		output.Object = nil
		encoded[i] = object{Output: output, Content: content}
	}
	return encoded, nil
}

func decodeObjects(encoded []object) ([]cue.Output, error) {
	outputs := make([]cue.Output, len(encoded))
	for i, output := range encoded {
		content := map[string]any{}
		if err := utiljson.Unmarshal(output.Content, &content); err != nil {
			return nil, fmt.Errorf("decoding output %s: %w", output.Name, err)
		}
		outputs[i] = output.Output
		outputs[i].Object = &unstructured.Unstructured{Object: content}
	}
	return outputs, nil
}
