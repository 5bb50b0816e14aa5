package offline

import (
	"fmt"

	"cuelang.org/go/cue/ast"

	"wheelwright.dev/wheelwright/shared/cue"
)

// outputSyntax describes an output as far as its syntax reveals.
type outputSyntax struct {
	// name is empty if it is computed.
	name     string
	position string
	// conditional is set if the output is inside a comprehension.
	conditional bool
	// paths holds the names of its statusPaths, or nil if there are none or they are unknown.
	paths map[string]bool
	// pathsKnown is false if statusPaths is computed.
	pathsKnown bool
}

// outputList holds the outputs that a definition declares.
type outputList struct {
	list []outputSyntax
	// complete is false if there may be further outputs.
	complete bool
	problems []cue.Problem
}

// outputsOf parses the outputs list of a KEP-style definition.
func outputsOf(src *parsedDefinition) *outputList {
	outputs := &outputList{complete: true}
	for _, form := range src.forms {
		for _, decl := range form.Syntax.Decls {
			name, field := cue.FieldOf(decl)
			if _, comprehension := decl.(*ast.Comprehension); comprehension {
				outputs.complete = false
			}
			if name != "outputs" {
				continue
			}
			list, ok := field.Value.(*ast.ListLit)
			if !ok {
				outputs.complete = false
				continue
			}
			for _, entry := range list.Elts {
				outputs.readEntry(entry, false)
			}
		}
	}
	return outputs
}

func (l *outputList) readEntry(entry ast.Expr, conditional bool) {
	switch entry := entry.(type) {
	case *ast.StructLit:
		l.readOutput(structureOf(entry), entry, conditional)
	case *ast.Comprehension:
		if value, ok := entry.Value.(*ast.StructLit); ok {
			l.readEntry(value, true)
			return
		}
		l.complete = false
	default:
		l.complete = false
	}
}

func (l *outputList) readOutput(fields structure, entry *ast.StructLit, conditional bool) {
	output := outputSyntax{position: cue.FormatPosition(entry.Pos()), conditional: conditional, pathsKnown: !fields.open}
	switch named := fields.values["name"]; {
	case len(named) > 0:
		output.name, _ = cue.LiteralText(named[0])
	case !fields.open:
		l.problem(entry, "", `the output has no name: add name: "..."`)
	}
	if output.name == "" {
		l.complete = false
	}
	if values := fields.values["value"]; len(values) > 0 && fields.values["type"] != nil {
		if typ, literal := fields.literal("type"); literal && typ == cue.OutputTypeComponent {
			l.checkComponent(output.name, values)
		}
	} else if len(values) > 0 {
		l.problems = append(l.problems, checkObject(output.name, values, entry)...)
	} else if !fields.open {
		l.problem(entry, output.name, "the output has no value, the Kubernetes object to apply: add value: {apiVersion: ..., kind: ...}")
	}
	for _, paths := range fields.values["statusPaths"] {
		l.readPaths(&output, paths)
	}
	l.list = append(l.list, output)
}

// readPaths reads statusPaths, and checks those that are literal.
func (l *outputList) readPaths(output *outputSyntax, paths ast.Expr) {
	list, ok := paths.(*ast.ListLit)
	if !ok {
		output.pathsKnown = false
		return
	}
	if output.paths == nil && len(list.Elts) > 0 {
		output.paths = map[string]bool{}
	}
	for _, item := range list.Elts {
		entry, ok := item.(*ast.StructLit)
		if !ok {
			output.pathsKnown = false
			continue
		}
		fields := structureOf(entry)
		name, named := fields.literal("name")
		path, literal := fields.literal("path")
		if !named {
			output.pathsKnown = false
		}
		switch {
		case !fields.open && (fields.values["name"] == nil || fields.values["path"] == nil):
			l.problem(entry, output.name, "each of statusPaths needs a name and a path")
		case named && output.paths[name]:
			l.problem(entry, output.name, fmt.Sprintf("statusPaths has two entries of the name %q", name))
		case literal:
			if _, err := cue.ParseStatusPath(name, path); err != nil {
				l.problem(entry, output.name, err.Error())
			}
		}
		output.paths[name] = true
	}
}

func (l *outputList) problem(node ast.Node, path, message string) {
	l.problems = append(l.problems, cue.Problem{Position: cue.FormatPosition(node.Pos()), Path: path, Message: message})
}

// checkObject reports a missing apiVersion or kind, if the syntax proves it.
func checkObject(name string, values []ast.Expr, node ast.Node) []cue.Problem {
	fields, ok := structureOfAll(values)
	if !ok {
		return nil
	}
	var problems []cue.Problem
	for _, required := range []string{"apiVersion", "kind"} {
		if !fields.open && fields.values[required] == nil {
			problems = append(problems, cue.Problem{Position: cue.FormatPosition(node.Pos()), Path: name,
				Message: fmt.Sprintf("the object has no %s", required)})
		}
	}
	return problems
}
