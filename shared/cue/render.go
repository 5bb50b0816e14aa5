package cue

import (
	"fmt"

	"cuelang.org/go/cue"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"
)

// Render evaluates the outputs to concrete objects with apiVersion, kind and name, or returns an *Error with all
// problems. Rendering is all or nothing, except that outputs waiting for another's live object have Waits and no
// Object. Call CheckParameters first: invalid properties yield raw CUE errors here.
func (t *Template) Render(context Context, properties []byte) ([]Output, error) {
	var outputs []Output
	err := t.evaluate(t.source.chain.complete(context), properties, func(root cue.Value) error {
		entries, err := t.source.readEntries(root, context)
		for _, entry := range entries {
			outputs = append(outputs, entry.Output)
		}
		return err
	})
	return outputs, err
}

func readOutputs(list cue.Value, context Context) ([]Output, error) {
	if kind := list.IncompleteKind(); kind != cue.BottomKind && kind&cue.ListKind == 0 {
		return nil, NewError([]Problem{ProblemAt(list, "outputs must be a list of {name, value}")})
	}
	if problems := problemsIn(list); len(problems) > 0 {
		return nil, NewError(problems)
	}
	items, err := list.List()
	if err != nil {
		return nil, NewError(ProblemsOf(err))
	}
	reader := newOutputReader(context)
	var outputs []Output
	for items.Next() {
		outputs = append(outputs, reader.read(items.Value()))
	}
	if err := NewError(reader.problems); err != nil {
		return nil, err
	}
	return outputs, nil
}

// outputReader reads outputs that are known to be concrete.
type outputReader struct {
	decoder

	context Context
	// names and objects map output names and object identities to their positions, to report duplicates.
	names   map[string]string
	objects map[string]string
}

func newOutputReader(context Context) *outputReader {
	return &outputReader{context: context, names: map[string]string{}, objects: map[string]string{}}
}

func (r *outputReader) read(value cue.Value) Output {
	entry, ok := r.value(value).(map[string]any)
	if !ok {
		r.report(value, "an output must be a struct of name and value")
		return Output{}
	}
	output := Output{Type: r.readType(value, entry)}
	for _, key := range sortedKeys(entry) {
		field := value.LookupPath(cue.MakePath(cue.Str(key)))
		switch key {
		case "name":
			output.Name, _ = entry[key].(string)
		case "type":
		case "value":
			if output.Type == OutputTypeComponent {
				output.Object = r.readComponent(field, output.Name, entry[key])
				continue
			}
			output.Object = r.readObject(field, entry[key])
		case "statusPaths":
			output.StatusPaths = r.readStatusPaths(field, entry[key])
		default:
			r.report(field, fmt.Sprintf("unknown field %s: an output has name, type, value and statusPaths", key))
		}
	}
	r.checkOutput(value, output, entry)
	return output
}

func (r *outputReader) checkOutput(value cue.Value, output Output, entry map[string]any) {
	switch first, taken := r.names[output.Name]; {
	case output.Name == "":
		r.report(value, "an output needs a name, which must be a string")
	case taken:
		r.report(value, fmt.Sprintf("output %q already exists, at %s: names must be unique", output.Name, first))
	case len(validation.IsValidLabelValue(output.Name)) > 0:
		r.report(value, fmt.Sprintf("output name %q must have at most 63 letters, digits, '-', '_' or '.'", output.Name))
	default:
		r.names[output.Name] = FormatPosition(value.Pos())
	}
	if _, ok := entry["value"]; !ok {
		r.report(value, "an output needs a value, the Kubernetes object to apply")
	}
}

func (r *outputReader) readType(value cue.Value, entry map[string]any) string {
	switch typ, ok := entry["type"]; {
	case !ok, typ == OutputTypeResource:
		return OutputTypeResource
	case typ == OutputTypeComponent:
		return OutputTypeComponent
	default:
		r.report(value.LookupPath(cue.ParsePath("type")),
			fmt.Sprintf("output type %v is not known, want %q or %q", typ, OutputTypeResource, OutputTypeComponent))
		return OutputTypeResource
	}
}

// readObject validates an object here, so that errors have a position in the definition.
func (r *outputReader) readObject(field cue.Value, content any) *unstructured.Unstructured {
	fields, ok := content.(map[string]any)
	if !ok {
		r.report(field, "value must be a Kubernetes object")
		return nil
	}
	object := &unstructured.Unstructured{Object: fields}
	before := len(r.problems)
	for _, message := range validateObject(fields, "apiVersion", "kind") {
		r.report(field, message)
	}
	if len(r.problems) > before {
		return object
	}
	if object.GetName() == "" {
		object.SetName(r.context.Name)
	}
	r.checkDuplicate(field, object)
	return object
}

// checkDuplicate records object, and reports it if it was already rendered.
func (r *outputReader) checkDuplicate(field cue.Value, object *unstructured.Unstructured) {
	key := Identity(object, r.context.Namespace)
	if first, taken := r.objects[key]; taken {
		r.report(field, fmt.Sprintf("%s %s is already rendered, at %s", object.GetKind(), object.GetName(), first))
	}
	r.objects[key] = FormatPosition(field.Pos())
}

func (r *outputReader) readStatusPaths(field cue.Value, content any) []StatusPath {
	items, ok := content.([]any)
	if !ok {
		r.report(field, "statusPaths must be a list of {name, path}")
		return nil
	}
	var paths []StatusPath
	seen := map[string]bool{}
	for _, item := range items {
		entry, _ := item.(map[string]any)
		name, _ := entry["name"].(string)
		path, _ := entry["path"].(string)
		parsed, err := ParseStatusPath(name, path)
		switch {
		case name == "" || path == "":
			r.report(field, "each of statusPaths needs a name and a path, both strings")
		case seen[name]:
			r.report(field, fmt.Sprintf("statusPaths has two entries of the name %q", name))
		case err != nil:
			r.report(field, err.Error())
		}
		seen[name] = true
		paths = append(paths, parsed)
	}
	return paths
}
