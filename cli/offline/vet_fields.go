package offline

import (
	"fmt"
	"slices"
	"strings"

	"cuelang.org/go/cue/ast"

	"wheelwright.dev/wheelwright/shared/cue"
)

// knownFields lists the meaningful top-level fields by definition kind.
var knownFields = map[string][]string{
	kindComponent: {
		"parameters", "parameter", "outputs", "output", "isHealthy", "message", "exports", "workflow", "status", "errs", "context",
	},
	kindTrait: {
		"parameters", "parameter", "outputs", "patch", "patchOutputs", "phase", "appliesTo", "dispatcher", "status", "errs", "context",
	},
}

// checkFields reports likely misspellings of known fields. Other fields are allowed as helpers.
func checkFields(src *parsedDefinition) []cue.Problem {
	var problems []cue.Problem
	for _, form := range src.forms {
		for _, declaration := range form.Syntax.Decls {
			field, ok := declaration.(*ast.Field)
			if !ok {
				continue
			}
			name, isIdentifier, err := ast.LabelName(field.Label)
			private := isIdentifier && (strings.HasPrefix(name, "_") || strings.HasPrefix(name, "#"))
			if err != nil || private || slices.Contains(knownFields[src.kind], name) || src.mentions(name) {
				continue
			}
			if near := cue.Nearest(name, knownFields[src.kind]); near != "" {
				problems = append(problems, cue.Problem{Position: cue.FormatPosition(field.Pos()), Path: name,
					Message: fmt.Sprintf("%s means nothing here: did you mean %s?", name, near)})
			}
		}
	}
	return problems
}

// mentions reports whether a definition refers to a name.
func (d *parsedDefinition) mentions(name string) bool {
	found := false
	for _, form := range d.forms {
		labels := map[ast.Node]bool{}
		ast.Walk(form.Syntax, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.Field:
				labels[node.Label] = true
			case *ast.Ident:
				found = found || node.Name == name && !labels[node]
			}
			return true
		}, nil)
	}
	return found
}
