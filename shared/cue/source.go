package cue

import (
	"fmt"
	"strings"

	"cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"

	"wheelwright.dev/wheelwright/shared/definition"
)

const (
	// InputFile is the file name of injected input. Errors omit positions in it.
	InputFile = "wheelwright-input.json"
	// schemaName names the closed parameter schema, which rejects undeclared parameters.
	schemaName = "#WheelwrightParameters"
)

// source is a parsed, syntactically valid definition.
type source struct {
	def   definition.Definition
	kind  kind
	forms []Form
	// parameters is the field that declares the parameters: "parameters" or "parameter".
	parameters string
	// the declared parameters are the top-level fields of all files.
	declared map[string]*ast.Field
	// readsOutputs is set if the definition refers to context.outputs, which is expensive to populate.
	readsOutputs bool
	// evaluated is the result of HasUnusualPatterns.
	evaluated bool
	// chain holds the dependencies between outputs.
	chain chain
}

// readSource parses the files and indexes their declarations. It reports the syntax errors of all files.
func readSource(def definition.Definition, kind kind) (*source, error) {
	forms, err := ReadForms(def)
	if err != nil {
		return nil, err
	}
	src := &source{def: def, kind: kind, forms: forms, parameters: "parameters", declared: Declared(forms), evaluated: HasUnusualPatterns(forms)}
	for _, form := range forms {
		fields, all := SelectedFrom(form.Syntax, contextName)
		src.readsOutputs = src.readsOutputs || all || fields["outputs"]
	}
	if kind == kindComponent { // traits read the rendered outputs, not live objects
		src.chain = readChain(forms)
	}
	return src, src.check()
}

// check finds errors that evaluation would miss, such as missing outputs or both parameter and parameters.
func (s *source) check() error {
	var problems []Problem
	if s.kind == kindComponent && s.declared["outputs"] == nil {
		problems = append(problems, Problem{
			Position: s.def.Name,
			Message:  "the definition declares no outputs: add outputs: [{name: ..., value: {...}}] to one of its files",
		})
	}
	plural, singular := s.declared["parameters"], s.declared["parameter"]
	switch {
	case plural != nil && singular != nil:
		problems = append(problems, Problem{
			Position: FormatPosition(singular.Pos()),
			Path:     "parameter",
			Message:  "the definition declares both parameters and parameter: keep one of them",
		})
	case singular != nil:
		s.parameters = "parameter"
	}
	for _, form := range s.forms {
		problems = append(problems, shadowedParameters(form.Syntax)...)
	}
	return NewError(problems)
}

// build builds the definition, and requires parameters to be a struct. Conflicts surface later, with the input.
func (s *source) build() (cue.Value, error) {
	files, err := ParseForms(s.forms)
	if err != nil {
		return cue.Value{}, err
	}
	if s.chain.grouped {
		for _, file := range files {
			group(file)
		}
	}
	prelude, err := ParseText(InputFile, s.prelude())
	if err != nil {
		return cue.Value{}, err
	}
	root, err := Build(s.def.Name, append(files, prelude))
	if err != nil {
		return cue.Value{}, err
	}
	parameters := root.LookupPath(cue.ParsePath(s.parameters))
	if parameters.IncompleteKind()&cue.StructKind == 0 {
		return cue.Value{}, NewError([]Problem{ProblemAt(parameters, "parameters must be a struct, as in parameters: {image: string}")})
	}
	return root, nil
}

// evaluate unifies the built definition with context and properties.
func (s *source) evaluate(root cue.Value, context Context, properties []byte) (cue.Value, error) {
	encoded, err := context.MarshalJSON()
	if err != nil {
		return cue.Value{}, fmt.Errorf("encoding the context of definition %s: %w", s.def.Name, err)
	}
	input, err := decodeJSON(root.Context(), fmt.Appendf(nil, `{"context":%s,%q:%s}`, encoded, s.parameters, properties))
	if err != nil {
		return cue.Value{}, err
	}
	return root.Unify(input), nil
}

// prelude returns CUE that aliases parameters, parameter and, for components, context.parameters, and declares the
// closed schema.
func (s *source) prelude() string {
	other := "parameter"
	if s.parameters == "parameter" {
		other = "parameters"
	}
	lines := []string{
		"context: _",
		"let wheelwrightParameters = " + s.parameters,
		other + ": wheelwrightParameters",
		schemaName + ": wheelwrightParameters",
	}
	if s.kind == kindComponent { // a trait receives context.parameters with the rest of its context
		lines = append(lines, "context: parameters: wheelwrightParameters")
	}
	if s.declared[s.parameters] == nil {
		lines = append(lines, s.parameters+": {}")
	}
	return strings.Join(lines, "\n")
}
