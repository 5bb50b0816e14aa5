package preview

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"cuelang.org/go/cue/ast"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/directive"
	"wheelwright.dev/wheelwright/shared/exact"
)

// unknownValue replaces a value that only the cluster can determine.
const unknownValue = "(known on the cluster)"

// errUnknown marks a rendering failure that may not occur on the cluster.
var errUnknown = errors.New("its objects are unknown")

func unknownf(format string, args ...any) error {
	return fmt.Errorf("%w: %s", errUnknown, fmt.Sprintf(format, args...))
}

// placeholders are two values of each type, for the two renderings.
var placeholders = map[string][2]any{
	"string": {"unknown-a", "unknown-b"}, "integer": {1, 2}, "number": {1, 2}, "boolean": {false, true},
}

// guesses are the types to try if a directive does not declare one.
var guesses = []string{"string", "integer", "boolean"}

// assumption selects placeholders for the values that only the cluster knows.
type assumption struct {
	// variant is 0 or 1.
	variant int
	guess   string
}

// fill replaces cluster-resolved directives with placeholders. It also returns their paths, prefixed with path.
func (a assumption) fill(properties []byte, path string) (filled []byte, paths []string, err error) {
	if !directive.Has(properties) && !strings.Contains(string(properties), unknownValue) {
		return properties, nil, nil
	}
	var value any
	if err := exact.Decode(properties, &value); err != nil {
		return nil, nil, fmt.Errorf("decoding %s: %w", path, err)
	}
	filled, err = json.Marshal(a.replace(value, path, &paths))
	return filled, paths, err
}

func (a assumption) replace(value any, path string, paths *[]string) any {
	switch value := value.(type) {
	case string:
		if value == unknownValue { // from the parent of a nested component
			*paths = append(*paths, path)
			return placeholders[a.guess][a.variant]
		}
	case []any:
		for i, item := range value {
			value[i] = a.replace(item, fmt.Sprintf("%s[%d]", path, i), paths)
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			if len(value) == 1 && slices.Contains([]string{"fromSource", "fromDependency"}, key) {
				*paths = append(*paths, path)
				options, _ := value[key].(map[string]any)
				return placeholders[a.typeOf(options)][a.variant]
			}
			value[key] = a.replace(value[key], path+"."+key, paths)
		}
	}
	return value
}

func (a assumption) typeOf(options map[string]any) string {
	declared, _ := options["type"].(string)
	if _, known := placeholders[declared]; known {
		return declared
	}
	return a.guess
}

// markUnknown sets the fields of first that differ in second to unknownValue, appends their paths, and returns first.
func markUnknown(first, second any, path string, paths *[]string) any {
	switch first := first.(type) {
	case map[string]any:
		if second, ok := second.(map[string]any); ok {
			for _, key := range sorted(slices.AppendSeq(slices.Collect(maps.Keys(first)), maps.Keys(second))) {
				first[key] = markUnknown(first[key], second[key], strings.TrimPrefix(path+"."+key, "."), paths)
			}
			return first
		}
	case []any:
		if second, ok := second.([]any); ok && len(first) == len(second) {
			for i := range first {
				first[i] = markUnknown(first[i], second[i], fmt.Sprintf("%s[%d]", path, i), paths)
			}
			return first
		}
	}
	if reflect.DeepEqual(first, second) {
		return first
	}
	*paths = append(*paths, path)
	return unknownValue
}

// reads are the fields of context that definitions refer to. An empty name stands for all of them.
type reads struct{ template, workflow []string }

func hasAny(read []string, fields ...string) bool {
	return slices.ContainsFunc(read, func(field string) bool { return field == "" || slices.Contains(fields, field) })
}

func (r reads) cluster() bool { return hasAny(r.template, "cluster") || hasAny(r.workflow, "cluster") }

// history reports whether the objects depend on the previous lifecycle change.
func (r reads) history() bool {
	return hasAny(r.template, "event", "paramsChanged", "definitionChanged", "traitsChanged", "params", "previousParams", "apiVersion")
}

// readsOf examines all definitions of a snapshot. One that cannot be parsed is reported when it is rendered.
func readsOf(snapshot *corev1alpha1.DefinitionSnapshot) (found reads) {
	if snapshot == nil {
		return found
	}
	definitions := []definition.Definition{definition.FromSnapshot(snapshot)}
	for _, trait := range snapshot.Traits {
		definitions = append(definitions, definition.FromTraitSnapshot(trait).Definition)
	}
	for _, nested := range snapshot.Components {
		definitions = append(definitions, definition.FromSnapshot(&corev1alpha1.DefinitionSnapshot{Name: nested.Name, DefinitionContent: nested.DefinitionContent}))
	}
	for _, def := range definitions {
		forms, _ := cue.ReadForms(def)
		for _, form := range forms {
			for _, declaration := range form.Syntax.Decls {
				found.add(declaration)
			}
		}
	}
	return found
}

func (r *reads) add(declaration ast.Decl) {
	into := &r.template
	if field, ok := declaration.(*ast.Field); ok {
		if name, _, _ := ast.LabelName(field.Label); name == "workflow" {
			into = &r.workflow
		}
	}
	for _, read := range cue.SelectorChainsOf("context", declaration) {
		*into = append(*into, append(read.Path, "")[0])
	}
}
