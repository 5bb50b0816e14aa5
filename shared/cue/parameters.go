package cue

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"cuelang.org/go/cue"

	"wheelwright.dev/wheelwright/shared/exact"
)

// CheckParameters validates properties, a JSON object, against the definition's parameters. It returns an *Error with
// all unknown, missing and invalid parameters, in path order. It needs no context, so the hub can reject the same
// properties as a spoke.
func (t *Template) CheckParameters(properties []byte) error {
	properties = OrEmpty(properties)
	if err := CheckProperties(properties); err != nil {
		return err
	}
	return t.use(func(root cue.Value) error { return t.source.checkParameters(root, properties) })
}

func (s *source) checkParameters(root cue.Value, properties []byte) error {
	input, err := decodeJSON(root.Context(), properties)
	if err != nil {
		return err
	}
	if schemaIn(root).Unify(input).Validate(cue.Concrete(true)) == nil {
		return nil
	}
	// Slow path: explain the failure. Defaults may refer to the context, so supply a placeholder.
	withContext, err := s.evaluate(root, PlaceholderContext(), []byte("{}"))
	if err != nil {
		return err
	}
	schema := schemaIn(withContext)
	failure := schema.Unify(input).Validate(cue.Concrete(true))
	if failure == nil {
		return nil
	}
	problems, err := ExplainParameters(schema, properties)
	if err != nil {
		return err
	}
	if len(problems) == 0 {
		// The values are valid individually but not in combination. Fall back to CUE's errors.
		return NewError(ProblemsOf(failure))
	}
	return &Error{Problems: problems}
}

// schemaIn returns the closed parameter schema.
func schemaIn(root cue.Value) cue.Value { return root.LookupPath(cue.ParsePath(schemaName)) }

// OrEmpty returns {} for empty or null properties.
func OrEmpty(properties []byte) []byte {
	trimmed := bytes.TrimSpace(properties)
	if len(trimmed) == 0 || bytes.Equal(trimmed, []byte("null")) {
		return []byte("{}")
	}
	return trimmed
}

// ExplainParameters returns every violation of schema in properties. CUE's errors are hard to read and incomplete:
// after a type conflict, it no longer reports missing and unknown fields.
//
// The first pass finds values that are invalid on their own. The second pass unifies the schema with the remaining
// values, because one parameter can determine whether another exists or is required.
func ExplainParameters(schema cue.Value, properties []byte) ([]Problem, error) {
	return ExplainNeeded(schema, properties, nil)
}

// ExplainNeeded is like ExplainParameters, but reports a missing parameter only if needed returns true for its path.
func ExplainNeeded(schema cue.Value, properties []byte, needed func(path []string) bool) ([]Problem, error) {
	input := map[string]any{}
	if err := exact.Decode(properties, &input); err != nil {
		return nil, fmt.Errorf("decoding properties: %w", err)
	}
	first := &explainer{needed: needed, bad: map[string]bool{}}
	first.structure(nil, schema, input)

	valid, err := json.Marshal(first.withoutBad(nil, input))
	if err != nil {
		return nil, fmt.Errorf("encoding properties: %w", err)
	}
	rest, err := decodeJSON(schema.Context(), valid)
	if err != nil {
		return nil, err
	}
	second := &explainer{needed: needed, bad: map[string]bool{}}
	second.structure(nil, schema.Unify(rest), input)
	return second.problems, nil
}

// explainer walks properties and their schema together, and collects problems in walk order.
type explainer struct {
	// needed reports whether a value is required at path. If nil, all are.
	needed   func(path []string) bool
	problems []Problem
	// bad holds the paths of invalid values.
	bad map[string]bool
}

// structure compares the fields of a map with those that schema declares.
func (e *explainer) structure(path []string, schema cue.Value, input map[string]any) {
	required, declared := fieldsOf(schema)
	for _, key := range slices.Sorted(maps.Keys(input)) {
		field := schema.LookupPath(cue.MakePath(cue.Str(key).Optional()))
		switch {
		case field.Exists():
			e.value(childPath(path, key), field, input[key])
		case !schema.Allows(cue.Str(key)):
			e.unknown(path, key, declared)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(required)) {
		if _, ok := input[key]; !ok {
			e.missing(childPath(path, key), required[key])
		}
	}
}

// value compares one value of any type.
func (e *explainer) value(path []string, schema cue.Value, input any) {
	switch input := input.(type) {
	case map[string]any:
		if structure, ok := soleAlternative(schema, cue.StructKind); ok {
			e.structure(path, structure, input)
			return
		}
	case []any:
		if list, ok := soleAlternative(schema, cue.ListKind); ok {
			e.list(path, list, input)
			return
		}
	}
	e.leaf(path, schema, input)
}

func (e *explainer) list(path []string, schema cue.Value, input []any) {
	before := len(e.problems)
	for index, item := range input {
		element := schema.LookupPath(cue.MakePath(cue.Index(index)))
		if !element.Exists() {
			element = schema.LookupPath(cue.MakePath(cue.AnyIndex))
		}
		if element.Exists() {
			e.value(childPath(path, strconv.Itoa(index)), element, item)
		}
	}
	// Removing an item would shift the others, so mark the whole list as invalid.
	if len(e.problems) > before {
		e.bad[ParameterPath(path)] = true
		return
	}
	e.leaf(path, schema, input)
}

// leaf validates a single value with CUE.
func (e *explainer) leaf(path []string, schema cue.Value, input any) {
	encoded, err := json.Marshal(input)
	if err != nil {
		e.reject(path, fmt.Sprintf("parameter %s: %v", display(path), err))
		return
	}
	value, err := decodeJSON(schema.Context(), encoded)
	switch {
	case err != nil:
		e.reject(path, fmt.Sprintf("parameter %s: %v", display(path), err))
	case schema.IncompleteKind() == cue.BottomKind:
		// The value passed the first pass, but conflicts with other parameters.
		e.reject(path, fmt.Sprintf("parameter %s: %s conflicts with the other parameters: %s",
			display(path), shorten(string(encoded)), messagesOf(schema.Err())))
	case schema.Unify(value).Validate(cue.Concrete(e.needed == nil)) == nil:
	case schema.IncompleteKind()&value.IncompleteKind() == 0:
		e.reject(path, fmt.Sprintf("parameter %s: got %s, want %s", display(path), describe(encoded, input), wantedType(schema)))
	default:
		e.reject(path, fmt.Sprintf("parameter %s: %s is not allowed, want %s", display(path), shorten(string(encoded)), wantedValue(schema)))
	}
}

// missing reports path, or the required fields below it, if it has no default.
func (e *explainer) missing(path []string, schema cue.Value) {
	if e.needed != nil && !e.needed(path) || schema.Validate(cue.Concrete(true)) == nil {
		return
	}
	before := len(e.problems)
	structure, isMap := soleAlternative(schema, cue.StructKind)
	isMap = isMap && schema.IncompleteKind() == cue.StructKind
	if isMap {
		e.structure(path, structure, nil)
	}
	if len(e.problems) == before && (!isMap || e.needed == nil) { // the map's missing fields may not be needed
		message := "missing required parameter " + display(path)
		if wanted := wantedType(schema); wanted != "" {
			message += " (" + wanted + ")"
		}
		e.report(path, message)
	}
}

func (e *explainer) unknown(path []string, key string, declared []string) {
	fieldPath := childPath(path, key)
	message := "unknown parameter " + display(fieldPath)
	switch suggestion := Nearest(key, declared); {
	case suggestion != "":
		message += fmt.Sprintf(": did you mean %s?", display(childPath(path, suggestion)))
	case len(declared) == 0:
		message += ": no parameters are declared here"
	default:
		message += ": the declared parameters are " + strings.Join(declared, ", ")
	}
	e.reject(fieldPath, message)
}

func (e *explainer) reject(path []string, message string) {
	e.bad[ParameterPath(path)] = true
	e.report(path, message)
}

func (e *explainer) report(path []string, message string) {
	e.problems = append(e.problems, Problem{Path: ParameterPath(path), Message: message})
}

// withoutBad returns value without its invalid fields.
func (e *explainer) withoutBad(path []string, value any) any {
	fields, ok := value.(map[string]any)
	if !ok {
		return value
	}
	valid := map[string]any{}
	for key, field := range fields {
		if fieldPath := childPath(path, key); !e.bad[ParameterPath(fieldPath)] {
			valid[key] = e.withoutBad(fieldPath, field)
		}
	}
	return valid
}

// fieldsOf returns the required fields of schema, and the names of all its fields.
func fieldsOf(schema cue.Value) (required map[string]cue.Value, declared []string) {
	required = map[string]cue.Value{}
	fields, err := schema.Fields(cue.Optional(true))
	if err != nil {
		return required, nil
	}
	for fields.Next() {
		name := fields.Selector().Unquoted()
		declared = append(declared, name)
		if fields.Selector().ConstraintType() != cue.OptionalConstraint {
			required[name] = fields.Value()
		}
	}
	slices.Sort(declared)
	return required, declared
}

// soleAlternative returns the only alternative of schema with the given kind. It returns false if there is none or the
// choice is ambiguous.
func soleAlternative(schema cue.Value, kind cue.Kind) (cue.Value, bool) {
	operator, alternatives := schema.Eval().Expr()
	if operator != cue.OrOp {
		return schema, schema.IncompleteKind()&kind != 0
	}
	var matches []cue.Value
	for _, alternative := range alternatives {
		if alternative.IncompleteKind()&kind != 0 {
			matches = append(matches, alternative)
		}
	}
	if len(matches) != 1 {
		return schema, false
	}
	return matches[0], true
}

// childPath returns a copy of path with segment appended.
func childPath(path []string, segment string) []string {
	return append(slices.Clip(slices.Clone(path)), segment)
}
