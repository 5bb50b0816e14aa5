package cue

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/cuecontext"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
)

// ComponentFields maps the fields of a component output to those of a Component's spec. It accepts the names from
// KEP-2.1 and KEP-2.10.
var ComponentFields = map[string]string{
	"type": "type", "definition": "type",
	"properties": "properties", "parameters": "properties",
	"traits": "traits",
}

// ComponentForm describes ComponentFields in error messages.
const ComponentForm = "a component has type, properties and traits, or definition and parameters"

// traitFields lists the fields of an entry of traits.
var traitFields = map[string]string{"type": "type", "properties": "properties"}

// readComponent builds the Component for an output. Authors can set the same spec fields as in a standalone Component,
// which excludes revision and definitionSnapshot.
func (r *outputReader) readComponent(field cue.Value, output string, content any) *unstructured.Unstructured {
	fields, ok := content.(map[string]any)
	if !ok {
		r.report(field, "value must be a map that describes the component, as in {type: ..., properties: {...}}")
		return nil
	}
	spec := r.componentFields(field, fields, ComponentFields, ComponentForm)
	r.checkType(field, spec, "a component needs a type, the name of its definition")
	r.checkProperties(field, spec)
	r.checkTraits(field, spec)
	object := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	object.SetAPIVersion(corev1alpha1.GroupVersion.String())
	object.SetKind("Component")
	object.SetName(childName(r.context.Name, output))
	object.SetNamespace(r.context.Namespace)
	r.checkDuplicate(field, object)
	return object
}

// componentFields maps fields to their spec names, and reports unknown and duplicate fields.
func (r *outputReader) componentFields(value cue.Value, fields map[string]any, known map[string]string, hint string) map[string]any {
	spec := map[string]any{}
	for _, key := range sortedKeys(fields) {
		field := value.LookupPath(cue.MakePath(cue.Str(key)))
		specField, ok := known[key]
		switch _, taken := spec[specField]; {
		case !ok:
			r.report(field, UnknownField(key, known, hint))
		case taken:
			r.report(field, fmt.Sprintf("%s has the same meaning as another field: keep one of them; %s", key, hint))
		default:
			spec[specField] = fields[key]
		}
	}
	return spec
}

// UnknownField returns the message for an unknown field, suggesting the nearest known field.
func UnknownField(key string, known map[string]string, hint string) string {
	if suggestion := Nearest(key, sortedKeys(known)); suggestion != "" {
		return fmt.Sprintf("unknown field %s: did you mean %s? %s", key, suggestion, hint)
	}
	return fmt.Sprintf("unknown field %s: %s", key, hint)
}

func (r *outputReader) checkType(value cue.Value, spec map[string]any, missing string) {
	typ, ok := spec["type"].(string)
	if !ok {
		r.report(value, missing+", a string")
		return
	}
	if _, err := definition.ParseReference(typ); err != nil {
		r.report(value, err.Error())
	}
}

func (r *outputReader) checkProperties(value cue.Value, spec map[string]any) {
	if _, ok := spec["properties"].(map[string]any); !ok && spec["properties"] != nil {
		r.report(value, "properties must be a map of parameters")
	}
}

func (r *outputReader) checkTraits(value cue.Value, spec map[string]any) {
	items, ok := spec["traits"].([]any)
	if !ok {
		if spec["traits"] != nil {
			r.report(value, "traits must be a list of {type, properties}")
		}
		return
	}
	list := value.LookupPath(cue.ParsePath("traits"))
	for i, item := range items {
		field := list.LookupPath(cue.MakePath(cue.Index(i)))
		fields, ok := item.(map[string]any)
		if !ok {
			r.report(field, "a trait must be a map: {type: ..., properties: {...}}")
			continue
		}
		trait := r.componentFields(field, fields, traitFields, "a trait has type and properties")
		r.checkType(field, trait, "a trait needs a type, the name of its definition")
		r.checkProperties(field, trait)
	}
}

// componentValue builds a Component in a new CUE context. Defaults in its properties remain overridable.
func componentValue(object *unstructured.Unstructured, declared cue.Value) (cue.Value, error) {
	encoded, err := object.MarshalJSON()
	if err != nil {
		return cue.Value{}, fmt.Errorf("encoding Component %s: %w", object.GetName(), err)
	}
	concrete, err := decodeJSON(cuecontext.New(), encoded)
	if err != nil {
		return cue.Value{}, err
	}
	for _, name := range []string{"properties", "parameters"} {
		properties, ok := syntaxOf(declared.LookupPath(cue.ParsePath(name))).(*ast.StructLit)
		if !ok {
			continue
		}
		stripped := object.DeepCopy()
		unstructured.RemoveNestedField(stripped.Object, "spec", "properties")
		if encoded, err = stripped.MarshalJSON(); err != nil {
			return cue.Value{}, fmt.Errorf("encoding Component %s: %w", object.GetName(), err)
		}
		rest, err := ExtractJSON(encoded)
		if err != nil {
			return cue.Value{}, err
		}
		spec := ast.NewStruct("spec", ast.NewStruct("properties", &ast.StructLit{Elts: withoutEllipsis(properties.Elts)}))
		open := buildSyntax(&ast.File{Decls: append(rest.(*ast.StructLit).Elts, spec.Elts...)})
		if open.Validate(cue.Concrete(true)) == nil {
			return open, nil
		}
	}
	return concrete, nil
}

// shadowedParameters reports component outputs whose parameters field refers to parameters. The author means the
// definition's parameters, but the field shadows them.
func shadowedParameters(file *ast.File) []Problem {
	var problems []Problem
	ast.Walk(file, func(node ast.Node) bool {
		entry, ok := node.(*ast.StructLit)
		if !ok {
			return true
		}
		fields := &ast.File{Decls: entry.Elts}
		typ, value := fieldNamed(fields, "type"), structField(fields, "value")
		if typ == nil || value == nil || textOf(typ.Value) != OutputTypeComponent {
			return true
		}
		inner := fieldNamed(&ast.File{Decls: value.Value.(*ast.StructLit).Elts}, "parameters")
		if inner == nil || !mentions(inner.Value, "parameters") {
			return true
		}
		if label, ok := inner.Label.(*ast.Ident); ok {
			problems = append(problems, Problem{Position: FormatPosition(label.Pos()), Path: "parameters",
				Message: "within parameters: {...} the name parameters means that field itself: " +
					"write context.parameters, or properties: {...}"})
		}
		return true
	}, nil)
	return problems
}

// IsComponent reports whether object is a Component, regardless of its output type.
func IsComponent(object *unstructured.Unstructured) bool {
	kind := object.GroupVersionKind()
	return kind.Group == corev1alpha1.GroupVersion.Group && kind.Kind == "Component"
}

// CheckComponent rejects a Component that sets fields reserved for the hub.
func CheckComponent(object *unstructured.Unstructured) error {
	spec, _ := object.Object["spec"].(map[string]any)
	reserved := []string{"revision", "definitionSnapshot"}
	found := slices.DeleteFunc(reserved, func(field string) bool { return spec[field] == nil })
	if len(found) == 0 {
		return nil
	}
	return fmt.Errorf("the spec of Component %s has %s, which only the hub sets: remove it",
		object.GetName(), strings.Join(found, " and "))
}

// Composes returns the component and trait types that a definition's outputs name literally. Computed types are
// omitted.
func Composes(def definition.Definition) (components, traits []string) {
	if !mentionsComponents(def) {
		return nil, nil
	}
	forms, err := ReadForms(def)
	if err != nil {
		return nil, nil // syntax errors are reported elsewhere
	}
	found := composed{components: map[string]bool{}, traits: map[string]bool{}}
	for _, form := range forms {
		ast.Walk(form.Syntax, func(node ast.Node) bool {
			if entry, ok := node.(*ast.StructLit); ok && textOf(valueIn(entry, "type")) == OutputTypeComponent {
				found.add(entry)
			}
			return true
		}, nil)
	}
	return slices.Sorted(maps.Keys(found.components)), slices.Sorted(maps.Keys(found.traits))
}

// mentionsComponents avoids parsing most definitions, because the hub calls Composes on every reconcile.
func mentionsComponents(def definition.Definition) bool {
	for _, source := range def.Files {
		if strings.Contains(source, `"`+OutputTypeComponent+`"`) {
			return true
		}
	}
	return false
}

type composed struct{ components, traits map[string]bool }

func (c composed) add(entry *ast.StructLit) {
	value, ok := valueIn(entry, "value").(*ast.StructLit)
	if !ok {
		return
	}
	for _, key := range []string{"type", "definition"} {
		if typ := textOf(valueIn(value, key)); typ != "" {
			c.components[typ] = true
		}
	}
	list, ok := valueIn(value, "traits").(*ast.ListLit)
	if !ok {
		return
	}
	for _, item := range list.Elts {
		if trait, ok := item.(*ast.StructLit); ok {
			if typ := textOf(valueIn(trait, "type")); typ != "" {
				c.traits[typ] = true
			}
		}
	}
}
