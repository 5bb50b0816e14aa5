package offline

import (
	"fmt"

	"cuelang.org/go/cue/ast"

	"wheelwright.dev/wheelwright/shared/cue"
)

// checkOutputs reports invalid outputs and duplicate names.
func checkOutputs(src *parsedDefinition) []cue.Problem {
	if src.shape == cue.V1 {
		return checkNamedOutputs(src)
	}
	outputs := outputsOf(src)
	problems := outputs.problems
	first := map[string]string{}
	for _, output := range outputs.list {
		if output.name == "" || output.conditional { // conditional outputs may be mutually exclusive
			continue
		}
		if position, taken := first[output.name]; taken {
			problems = append(problems, cue.Problem{Position: output.position, Path: output.name,
				Message: fmt.Sprintf("an output of this name already exists, at line %s: names must be unique", lineOf(position))})
			continue
		}
		first[output.name] = output.position
	}
	return problems
}

// checkNamedOutputs checks output and outputs of a KubeVela-style definition.
func checkNamedOutputs(src *parsedDefinition) []cue.Problem {
	var problems []cue.Problem
	objects := namedOutputsOf(src)
	for _, name := range sortedNames(objects.values) {
		values := objects.values[name]
		if !objects.merged[name] {
			problems = append(problems, checkObject(name, values, values[0])...)
		}
	}
	return problems
}

// namedOutputs holds the outputs of a KubeVela-style definition by name. The main one is "output".
type namedOutputs struct {
	values map[string][]ast.Expr
	// merged marks the outputs that have a conditional part.
	merged map[string]bool
	// complete is false if there may be further outputs.
	complete bool
}

func namedOutputsOf(src *parsedDefinition) *namedOutputs {
	found := &namedOutputs{complete: true, values: map[string][]ast.Expr{}}
	for _, form := range src.forms {
		found.readDecls(form.Syntax.Decls, false)
	}
	return found
}

func (n *namedOutputs) readDecls(decls []ast.Decl, conditional bool) {
	for _, decl := range decls {
		if comprehension, ok := decl.(*ast.Comprehension); ok {
			if value, ok := comprehension.Value.(*ast.StructLit); ok {
				n.readDecls(value.Elts, true)
			}
			continue
		}
		switch name, field := cue.FieldOf(decl); name {
		case "output":
			n.add(name, field.Value, conditional)
		case "outputs":
			n.readOutputs(field.Value, conditional)
		}
	}
}

func (n *namedOutputs) readOutputs(value ast.Expr, conditional bool) {
	lit, ok := value.(*ast.StructLit)
	if !ok {
		n.complete = false
		return
	}
	for _, decl := range lit.Elts {
		switch decl := decl.(type) {
		case *ast.Field:
			if name, _ := cue.FieldOf(decl); name != "" {
				n.add(name, decl.Value, conditional)
				continue
			}
			n.complete = false
		case *ast.Comprehension:
			n.readOutputs(decl.Value, true)
		case *ast.LetClause, *ast.CommentGroup, *ast.Attribute:
		default:
			n.complete = false
		}
	}
}

func (n *namedOutputs) add(name string, value ast.Expr, conditional bool) {
	if n.merged == nil {
		n.merged = map[string]bool{}
	}
	n.merged[name] = n.merged[name] || conditional
	n.values[name] = append(n.values[name], value)
}
