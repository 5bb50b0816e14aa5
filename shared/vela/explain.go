package vela

import (
	"fmt"
	"strings"

	cuelang "cuelang.org/go/cue"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/exact"
)

// explain replaces CUE's parameter errors with readable messages, and keeps the other problems.
func (t *Template) explain(in input, problems []cue.Problem) []cue.Problem {
	var rest []cue.Problem
	for _, problem := range problems {
		if problem.Path != parameterField && !strings.HasPrefix(problem.Path, parameterField+".") {
			rest = append(rest, problem)
		}
	}
	if len(rest) == len(problems) {
		return problems
	}
	explained, err := t.explainParameters(in)
	if err != nil || len(explained) == 0 {
		return problems
	}
	return append(explained, rest...)
}

// locate fills in missing positions from the nearest enclosing field. Conflicts between two injected values have no
// position.
func locate(root cuelang.Value, problems []cue.Problem) []cue.Problem {
	for i, problem := range problems {
		path := cuelang.ParsePath(problem.Path)
		if problem.Position != "" || problem.Path == "" || path.Err() != nil {
			continue
		}
		for selectors := path.Selectors(); len(selectors) > 0 && problems[i].Position == ""; selectors = selectors[:len(selectors)-1] {
			field := root.LookupPath(cuelang.MakePath(selectors...))
			problems[i].Position = cue.FormatPosition(field.Pos())
		}
	}
	return problems
}

func (t *Template) explainParameters(in input) ([]cue.Problem, error) {
	eval, err := t.program.evaluate(input{"context": in["context"]})
	if err != nil {
		return nil, err
	}
	defer eval.close()
	return cue.ExplainParameters(eval.root.LookupPath(pathOf(parameterField)), in[parameterField])
}

func decodeMap(content []byte) (map[string]any, error) {
	fields := map[string]any{}
	if err := exact.Decode(content, &fields); err != nil {
		return nil, fmt.Errorf("decoding JSON: %w", err)
	}
	return fields, nil
}
