package vela

import (
	"encoding/json"
	"fmt"

	cuelang "cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"

	"wheelwright.dev/wheelwright/shared/cue"
)

// input holds the JSON of the fields parameter and context. Absent fields are not injected.
type input map[string][]byte

// evaluate unifies the definition with in. Like KubeVela, it reports the messages in errs and all conflicts, but allows
// non-concrete values.
func (t *Template) evaluate(in input) (*evaluation, error) {
	eval, err := t.program.evaluate(in)
	if err != nil {
		return nil, err
	}
	var problems []cue.Problem
	for _, message := range declaredErrors(eval.root) {
		problems = append(problems, cue.Problem{Position: cue.FormatPosition(t.declared[errsField].Pos()), Message: message})
	}
	if err := eval.root.Validate(); err != nil {
		problems = append(problems, t.explain(in, locate(eval.root, cue.ProblemsOf(err)))...)
	}
	if len(problems) > 0 {
		eval.close()
		return nil, cue.NewError(problems)
	}
	return eval, nil
}

// declaredErrors returns the messages in errs. Like KubeVela, it ignores an errs that is not a list of strings.
func declaredErrors(root cuelang.Value) []string {
	var messages []string
	if errs := root.LookupPath(pathOf(errsField)); errs.Exists() {
		if err := errs.Decode(&messages); err != nil {
			return nil
		}
	}
	return messages
}

// syntax returns the input as a CUE struct.
func (in input) syntax() (*ast.StructLit, error) {
	structure := &ast.StructLit{}
	for _, name := range []string{parameterField, "context"} {
		content := in[name]
		if content == nil {
			continue
		}
		expression, err := cue.ExtractJSON(content)
		if err != nil {
			return nil, err
		}
		structure.Elts = append(structure.Elts, &ast.Field{Label: ast.NewIdent(name), Value: expression})
	}
	return structure, nil
}

// newInput encodes the input of an evaluation. parameters may be nil.
func newInput(context map[string]any, parameters []byte) (input, error) {
	in := input{}
	encoded, err := json.Marshal(context)
	if err != nil {
		return nil, fmt.Errorf("encoding the context: %w", err)
	}
	if in["context"], err = canonical(encoded); err != nil {
		return nil, err
	}
	if parameters != nil {
		if in[parameterField], err = canonical(parameters); err != nil {
			return nil, err
		}
	}
	return in, nil
}

func pathOf(names ...string) cuelang.Path {
	selectors := make([]cuelang.Selector, len(names))
	for i, name := range names {
		selectors[i] = cuelang.Str(name)
	}
	return cuelang.MakePath(selectors...)
}
