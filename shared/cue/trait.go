package cue

import (
	"encoding/json"
	"fmt"

	"cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"

	"wheelwright.dev/wheelwright/shared/definition"
)

// Trait is a compiled trait definition in the shape of the KEP. Its methods are safe for concurrent use.
type Trait struct {
	template *Template
	// phase and appliesTo are empty unless the CUE files declare them.
	phase     definition.Phase
	appliesTo []string
}

// CompileTrait is like Compile, for a trait definition.
func (c *Compiler) CompileTrait(def definition.Definition) (*Trait, error) {
	template, err := c.compile(def, kindTrait)
	if err != nil {
		return nil, err
	}
	trait := &Trait{template: template}
	return trait, template.use(trait.readDeclarations)
}

// Phase returns the declared phase, or "".
func (t *Trait) Phase() definition.Phase { return t.phase }

// AppliesTo returns the declared component types.
func (t *Trait) AppliesTo() []string { return t.appliesTo }

// CheckParameters checks the trait's own properties, as Template.CheckParameters does.
func (t *Trait) CheckParameters(properties []byte) error {
	return t.template.CheckParameters(properties)
}

func (t *Trait) readDeclarations(root cue.Value) error {
	declared := t.template.source.declared
	if declared["phase"] != nil {
		phase := root.LookupPath(cue.ParsePath("phase"))
		text, _ := phase.String()
		switch t.phase = definition.Phase(text); t.phase {
		case definition.PhasePre, definition.PhaseDefault, definition.PhasePost:
		default:
			return NewError([]Problem{ProblemAt(phase, fmt.Sprintf(`phase is %v, want "pre", "default" or "post"`, phase))})
		}
	}
	if declared["appliesTo"] != nil {
		types := root.LookupPath(cue.ParsePath("appliesTo"))
		if err := types.Decode(&t.appliesTo); err != nil {
			return NewError([]Problem{ProblemAt(types, "appliesTo must be a list of component types")})
		}
	}
	return nil
}

// Before is the result of a pre-phase trait.
type Before struct {
	// Properties is a JSON merge patch for the component's properties, or nil.
	Properties json.RawMessage
	// Dispatcher replaces the component's dispatcher unless it is nil.
	Dispatcher json.RawMessage
}

// EvaluateBefore evaluates patch.properties and dispatcher of a pre-phase trait. context.parameters holds the
// component's parameters.
func (t *Trait) EvaluateBefore(context Context, properties []byte) (Before, error) {
	var before Before
	err := t.evaluate(context, properties, func(root cue.Value) error {
		var problems []Problem
		before.Properties, problems = jsonAt(root, "patch.properties", problems)
		before.Dispatcher, problems = jsonAt(root, "dispatcher", problems)
		if field := root.LookupPath(cue.ParsePath("patch.parameters")); field.Exists() {
			problems = append(problems, ProblemAt(field,
				"write patch: properties: {...}: within patch: parameters the name parameters would mean itself"))
		}
		for _, name := range []string{"outputs", "patch.outputs"} {
			if field := root.LookupPath(cue.ParsePath(name)); field.Exists() {
				problems = append(problems, ProblemAt(field, fmt.Sprintf(
					"a pre-phase trait has no %s: nothing is rendered yet; it changes patch: properties, or dispatcher", name)))
			}
		}
		return NewError(problems)
	})
	return before, err
}

// evaluate checks the properties and evaluates the definition.
func (t *Trait) evaluate(context Context, properties []byte, read func(root cue.Value) error) error {
	if err := t.CheckParameters(properties); err != nil {
		return err
	}
	return t.template.evaluate(context, properties, read)
}

// jsonAt returns the concrete map at path as JSON, or nil if it does not exist. It appends errors to problems.
func jsonAt(root cue.Value, path string, problems []Problem) (json.RawMessage, []Problem) {
	field := root.LookupPath(cue.ParsePath(path))
	if !field.Exists() {
		return nil, problems
	}
	if fieldProblems := problemsIn(field); len(fieldProblems) > 0 {
		return nil, append(problems, fieldProblems...)
	}
	if field.IncompleteKind() != cue.StructKind {
		return nil, append(problems, ProblemAt(field, path+" must be a map"))
	}
	encoded, err := field.MarshalJSON()
	if err != nil {
		return nil, append(problems, ProblemsOf(err)...)
	}
	return encoded, problems
}

// OutputPatch is a trait's patch for one output.
type OutputPatch struct {
	// Name of the output.
	Name string
	// Place is the position of the patch in the definition.
	Place Problem
	// Values are merged into the object in order.
	Values []cue.Value
	// Data is set instead of Name and Values for an entry that has a target.
	Data *DataPatch
}

// During is the result of a default-phase trait.
type During struct {
	Patches []OutputPatch
	Outputs []OpenOutput
}

// EvaluateDuring evaluates patch.outputs and outputs of a default-phase trait. Each patch names its target output.
func (t *Trait) EvaluateDuring(context Context, properties []byte) (During, error) {
	var during During
	err := t.evaluate(context, properties, func(root cue.Value) error {
		if field := root.LookupPath(cue.ParsePath("patch.properties")); field.Exists() {
			return NewError([]Problem{ProblemAt(field, "only a pre-phase trait can change properties: they are final when this one runs")})
		}
		var err error
		if during.Outputs, err = openOutputs(root.LookupPath(cue.ParsePath("outputs")), context, t.template.source.evaluated); err != nil {
			return err
		}
		during.Patches, err = readPatches(root.LookupPath(cue.ParsePath("patch.outputs")))
		return err
	})
	return during, err
}

// EvaluateAfter returns the outputs of a post-phase trait.
func (t *Trait) EvaluateAfter(context Context, properties []byte) ([]Output, error) {
	var outputs []Output
	err := t.evaluate(context, properties, func(root cue.Value) error {
		if field := root.LookupPath(cue.ParsePath("patch")); field.Exists() {
			return NewError([]Problem{ProblemAt(field, "a post-phase trait has no patch: everything is applied already; it adds outputs")})
		}
		list := root.LookupPath(cue.ParsePath("outputs"))
		if !list.Exists() {
			return nil
		}
		var err error
		outputs, err = readOutputs(list, context)
		return err
	})
	return outputs, err
}

func readPatches(list cue.Value) ([]OutputPatch, error) {
	if !list.Exists() {
		return nil, nil
	}
	if problems := problemsIn(list); len(problems) > 0 {
		return nil, NewError(problems)
	}
	items, err := list.List()
	if err != nil {
		return nil, NewError([]Problem{ProblemAt(list, "patch.outputs must be a list of {name, value}")})
	}
	var patches []OutputPatch
	var problems []Problem
	for items.Next() {
		entry := items.Value()
		name, err := entry.LookupPath(cue.ParsePath("name")).String()
		if err != nil && entry.LookupPath(cue.ParsePath("target")).Exists() {
			data, err := readDataPatch(entry)
			if err != nil {
				problems = append(problems, ProblemAt(entry, err.Error()))
			}
			patches = append(patches, OutputPatch{Place: ProblemAt(entry, ""), Data: data})
			continue
		}
		if err != nil || name == "" {
			problems = append(problems, ProblemAt(entry, "a patch needs the name of its target output, as a string"))
			continue
		}
		patches = append(patches, OutputPatch{Name: name, Place: ProblemAt(entry, ""), Values: patchValues(entry)})
	}
	return patches, NewError(problems)
}

// patchValues returns an entry's value and its inline fields. Both patch the object, because KEP-2.2 uses both {name,
// value: metadata: ...} and {name, metadata: ...}.
func patchValues(entry cue.Value) []cue.Value {
	structure, ok := syntaxOf(entry).(*ast.StructLit)
	if !ok {
		return nil
	}
	var inline []ast.Decl
	var values []cue.Value
	for _, decl := range withoutEllipsis(structure.Elts) {
		switch label, field := FieldOf(decl); label {
		case "name", "type", "statusPaths":
		case "value":
			values = append(values, buildSyntax(field.Value))
		default:
			inline = append(inline, decl)
		}
	}
	if len(inline) > 0 {
		values = append(values, buildSyntax(&ast.File{Decls: inline}))
	}
	return values
}

// UnknownOutput returns the problem for a patch whose target is not among names.
func (p OutputPatch) UnknownOutput(names []string) Problem {
	problem := p.Place
	problem.Message = fmt.Sprintf("there is no output %q to patch: ", p.Name)
	if suggestion := Nearest(p.Name, names); suggestion != "" {
		problem.Message += fmt.Sprintf("did you mean %q?", suggestion)
		return problem
	}
	problem.Message += "there are " + quotedList(names)
	return problem
}
