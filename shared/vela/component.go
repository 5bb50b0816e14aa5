package vela

import (
	cuelang "cuelang.org/go/cue"

	"wheelwright.dev/wheelwright/shared/cue"
)

// Component evaluates a component definition. properties is JSON, or nil. Missing values are reported when the draft is
// finished or passed to a trait, since traits must not fill them in. Except for internal errors, the error is a
// *cue.Error.
func (t *Template) Component(context cue.Context, properties []byte) (*cue.Draft, error) {
	if properties == nil {
		properties = []byte("{}")
	}
	if err := cue.CheckProperties(properties); err != nil {
		return nil, err
	}
	fields, err := t.contextFor(context, properties)
	if err != nil {
		return nil, err
	}
	in, err := newInput(fields, properties)
	if err != nil {
		return nil, err
	}
	eval, err := t.evaluate(in)
	if err != nil {
		return nil, err
	}
	draft := &cue.Draft{}
	draft.Hold(eval.close)
	main := eval.root.LookupPath(pathOf(outputField))
	if !main.Exists() {
		draft.Close()
		return nil, cue.NewError([]cue.Problem{{Position: t.definition.Name, Path: outputField, Message: "with these parameters there is no output to render"}})
	}
	others, err := t.parts(eval.root, "")
	if err != nil {
		draft.Close()
		return nil, err
	}
	draft.Parts = append([]cue.OpenOutput{t.open(MainOutput, "", main)}, others...)
	return draft, nil
}

// parts reads outputs in the order in which they are declared.
func (t *Template) parts(root cuelang.Value, from string) ([]cue.OpenOutput, error) {
	outputs := root.LookupPath(pathOf(outputsField))
	if !outputs.Exists() {
		return nil, nil
	}
	fields, err := outputs.Fields()
	if err != nil {
		return nil, cue.NewError([]cue.Problem{cue.ProblemAt(outputs, "outputs must be a map of objects by name")})
	}
	var parts []cue.OpenOutput
	for fields.Next() {
		parts = append(parts, t.open(fields.Selector().Unquoted(), from, fields.Value()))
	}
	return parts, nil
}
