package offline

import (
	"fmt"
	"slices"
	"strings"

	cuelang "cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"

	"wheelwright.dev/wheelwright/shared/cue"
)

// checkParameters reports unused parameters, and references to undeclared ones unless the declaration is open.
func (v *vetter) checkParameters(def vetTarget, root cuelang.Value) []cue.Problem {
	schema := def.schema(root)
	if operator, _ := schema.Eval().Expr(); operator == cuelang.OrOp {
		return nil
	}
	texts := def.statusTexts(root)
	var problems []cue.Problem
	if read, all := v.parametersRead(def, texts); !all {
		problems = unread(def.parsedDefinition, schema, read)
	}
	if def.hasOpenParameters() {
		return problems
	}
	for _, ref := range def.parameterRefs(texts) {
		if missing, declared := undeclared(schema, ref.Path); missing != "" {
			problems = append(problems, cue.Problem{Position: cue.FormatPosition(ref.Position), Path: missing,
				Message: fmt.Sprintf("parameter %q is read and not declared: %s", missing, declaredText(declared))})
		}
	}
	return problems
}

// parametersRead returns the parameters that the definition, the declaration itself or, for a component, any trait
// refers to. all is set if the whole struct is referenced.
func (v *vetter) parametersRead(def vetTarget, texts []*ast.File) (read map[string]bool, all bool) {
	refs := def.parameterRefs(texts)
	if def.kind == kindComponent {
		for _, other := range v.definitions {
			if other.kind == kindTrait {
				refs = append(refs, other.componentParameterRefs()...)
			}
		}
	}
	read = map[string]bool{}
	for _, ref := range refs {
		if len(ref.Path) == 0 {
			return nil, true
		}
		read[ref.Path[0]] = true
	}
	for _, decl := range def.declarationsOf() {
		for _, mentioned := range cue.SelectorChains(decl) {
			read[mentioned.Name] = true
		}
	}
	return read, false
}

// unread reports the declared parameters that are not in read.
func unread(d *parsedDefinition, schema cuelang.Value, read map[string]bool) []cue.Problem {
	fields, err := schema.Fields(cuelang.Optional(true))
	if err != nil {
		return nil
	}
	var problems []cue.Problem
	for fields.Next() {
		name := fields.Selector().Unquoted()
		if !read[name] {
			problem := cue.ProblemAt(fields.Value(), fmt.Sprintf("parameter %q is declared and nothing reads it: use it or remove it", name))
			problem.Path = name
			problem.Position = d.labelPosition(name, problem.Position)
			problems = append(problems, problem)
		}
	}
	return problems
}

// labelPosition returns the position of a parameter's declaration, or fallback.
func (d *parsedDefinition) labelPosition(name, fallback string) string {
	for _, decl := range d.declarationsOf() {
		if structure, ok := decl.(*ast.StructLit); ok {
			for _, inner := range structure.Elts {
				if label, field := cue.FieldOf(inner); label == name {
					return cue.FormatPosition(field.Pos())
				}
			}
		}
	}
	return fallback
}

// undeclared returns the shortest prefix of path that schema lacks, and the fields declared at that level.
func undeclared(schema cuelang.Value, path []string) (missing string, declared []string) {
	for i, step := range path {
		if operator, _ := schema.Eval().Expr(); operator == cuelang.OrOp || schema.IncompleteKind() != cuelang.StructKind {
			return "", nil
		}
		field := schema.LookupPath(cuelang.MakePath(cuelang.Str(step).Optional()))
		if field.Exists() {
			schema = field
			continue
		}
		if schema.LookupPath(cuelang.MakePath(cuelang.AnyString)).Exists() {
			return "", nil
		}
		fields, err := schema.Fields(cuelang.Optional(true))
		if err != nil {
			return "", nil
		}
		for fields.Next() {
			declared = append(declared, fields.Selector().Unquoted())
		}
		return cue.ParameterPath(path[:i+1]), declared
	}
	return "", nil
}

func declaredText(names []string) string {
	if len(names) == 0 {
		return "no parameters are declared here"
	}
	slices.Sort(names)
	return "the declared parameters are " + strings.Join(names, ", ")
}
