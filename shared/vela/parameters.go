package vela

import (
	"fmt"
	"maps"
	"slices"

	cuelang "cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"

	"wheelwright.dev/wheelwright/shared/cue"
)

// CheckParameters returns a *cue.Error for invalid and missing properties. Like KubeVela, it accepts unknown ones.
func (t *Template) CheckParameters(properties []byte) error {
	return t.checkParameters(properties, cue.ExplainParameters)
}

// CheckGiven is like CheckParameters, but ignores missing parameters, since the required set can depend on other
// parameters and on the cluster.
func (t *Template) CheckGiven(properties []byte) error {
	return t.checkNeeded(properties, func([]string) bool { return false })
}

// CheckNeeded is like CheckGiven, but also reports missing parameters that a component reads unconditionally.
func (t *Template) CheckNeeded(properties []byte) error {
	var rendered []ast.Node
	for _, name := range []string{outputField, outputsField} {
		if node := t.declared[name]; node != nil {
			rendered = append(rendered, node)
		}
	}
	needed := cue.SelectorChainsOf(parameterField, rendered...)
	return t.checkNeeded(properties, func(path []string) bool {
		return slices.ContainsFunc(needed, func(read cue.SelectorChain) bool {
			common := min(len(read.Path), len(path))
			return read.Always && slices.Equal(read.Path[:common], path[:common])
		})
	})
}

func (t *Template) checkNeeded(properties []byte, needed func(path []string) bool) error {
	return t.checkParameters(properties, func(schema cuelang.Value, properties []byte) ([]cue.Problem, error) {
		return cue.ExplainNeeded(schema, properties, needed)
	})
}

func (t *Template) checkParameters(properties []byte, explain func(schema cuelang.Value, properties []byte) ([]cue.Problem, error)) error {
	eval, content, err := t.withoutParameters(properties)
	if err != nil {
		return err
	}
	defer eval.close()
	problems, err := explain(eval.root.LookupPath(pathOf(parameterField)), content)
	if err != nil {
		return err
	}
	if len(problems) > 0 {
		return &cue.Error{Problems: problems}
	}
	return nil
}

// Unknown returns a warning for each undeclared parameter.
func (t *Template) Unknown(properties []byte) []string {
	known := t.known()
	if known == nil {
		return nil
	}
	values, err := decodeMap(properties)
	if err != nil {
		return nil
	}
	var messages []string
	for _, path := range unknownIn(known, values, nil) {
		messages = append(messages, fmt.Sprintf("parameter %q is unknown to %s and has no effect", path, t.definition.Name))
	}
	return messages
}

// withoutParameters evaluates the definition without parameters. It also returns properties in canonical form.
func (t *Template) withoutParameters(properties []byte) (*evaluation, []byte, error) {
	properties = cue.OrEmpty(properties)
	if err := cue.CheckProperties(properties); err != nil {
		return nil, nil, err
	}
	content, err := canonical(properties)
	if err != nil {
		return nil, nil, err
	}
	fields, err := t.contextFor(cue.PlaceholderContext(), nil)
	if err != nil {
		return nil, nil, err
	}
	in, err := newInput(fields, nil)
	if err != nil {
		return nil, nil, err
	}
	eval, err := t.program.evaluate(in)
	return eval, content, err
}

// knownFields is the tree of a struct's declared fields. nil accepts any field.
type knownFields map[string]knownFields

// readKnown reads the parameters that the definition declares.
func (t *Template) readKnown() knownFields {
	eval, _, err := t.withoutParameters(nil)
	if err != nil {
		return nil
	}
	defer eval.close()
	return fieldsOf(eval.root.LookupPath(pathOf(parameterField)))
}

func fieldsOf(schema cuelang.Value) knownFields {
	fields, err := schema.Fields(cuelang.Optional(true))
	if err != nil {
		return nil
	}
	var known knownFields
	for fields.Next() {
		if known == nil {
			known = knownFields{}
		}
		field := fields.Value()
		known[fields.Selector().Unquoted()] = nil
		if field.IncompleteKind() == cuelang.StructKind {
			known[fields.Selector().Unquoted()] = fieldsOf(field)
		}
	}
	return known
}

// unknownIn returns the paths in values that known does not declare.
func unknownIn(known knownFields, values map[string]any, path []string) []string {
	if known == nil {
		return nil
	}
	var unknown []string
	for _, key := range slices.Sorted(maps.Keys(values)) {
		fieldPath := append(slices.Clone(path), key)
		nested, declared := known[key]
		if !declared {
			unknown = append(unknown, cue.ParameterPath(fieldPath))
			continue
		}
		if fields, ok := values[key].(map[string]any); ok {
			unknown = append(unknown, unknownIn(nested, fields, fieldPath)...)
		}
	}
	return unknown
}
