package engine

import (
	"fmt"
	"strconv"
	"strings"

	cuelang "cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

// blockList splits the list of a block so that each element can be evaluated on its own. CUE evaluates a list as a
// whole, so an element that reads a future step's output would make the earlier ones unavailable too.
type blockList struct {
	block string
	// fields declare the block.
	fields []*ast.Field
	// opaque is set if the block's declaration cannot be found syntactically.
	opaque bool
	// elements is the number of split elements, or -1 if the list was not split.
	elements int
}

const workflowField = "workflow"

// find looks for declarations of the block.
func (l *blockList) find(file *ast.File) {
	for _, decl := range file.Decls {
		field, ok := decl.(*ast.Field)
		if !ok || labelOf(field) != workflowField {
			continue
		}
		structure, ok := field.Value.(*ast.StructLit)
		if !ok {
			l.opaque = true
			continue
		}
		for _, inner := range structure.Elts {
			innerField, ok := inner.(*ast.Field)
			switch {
			case ok && labelOf(innerField) == l.block:
				l.fields = append(l.fields, innerField)
			case !ok && !isComment(inner):
				l.opaque = true
			}
		}
	}
}

// split rewrites `create: [a, b]` to `create: {"0": [a], "1": [b]}` in place, so that references keep their scope.
// Anything but a single list literal counts as one element.
func (l *blockList) split() {
	l.elements = -1
	if l.opaque || len(l.fields) != 1 {
		return
	}
	list, ok := l.fields[0].Value.(*ast.ListLit)
	if !ok {
		return
	}
	structure := &ast.StructLit{Lbrace: list.Lbrack, Rbrace: list.Rbrack}
	for _, element := range list.Elts {
		if _, open := element.(*ast.Ellipsis); open {
			continue
		}
		label := ast.NewString(strconv.Itoa(len(structure.Elts)))
		structure.Elts = append(structure.Elts, &ast.Field{Label: label, Value: &ast.ListLit{Elts: []ast.Expr{element}}})
	}
	l.fields[0].Value = structure
	l.elements = len(structure.Elts)
}

// element reads one element of the built definition.
func (l *blockList) element(root cuelang.Value, index int) (Element, error) {
	selectors := []cuelang.Selector{cuelang.Str(workflowField), cuelang.Str(l.block)}
	sourcePath := workflowField + "." + l.block
	elements := l.elements
	var split []string
	if l.elements < 0 {
		elements = 1
		if !root.LookupPath(cuelang.MakePath(selectors...)).Exists() {
			return Element{}, nil
		}
	}
	if index >= elements {
		return Element{Elements: elements}, nil
	}
	if l.elements >= 0 {
		selectors = append(selectors, cuelang.Str(strconv.Itoa(index)))
		quoted, plain := fmt.Sprintf("%s.\"%d\"", sourcePath, index), fmt.Sprintf("%s[%d]", sourcePath, index)
		split, sourcePath = []string{quoted + "[0]", plain + "[0]", quoted}, plain
	}
	steps, err := readSteps(root.LookupPath(cuelang.MakePath(selectors...)))
	if err != nil {
		return Element{Elements: elements}, elementProblems(err, sourcePath, split...)
	}
	return Element{Elements: elements, Steps: steps}, nil
}

func labelOf(field *ast.Field) string {
	name, _, err := ast.LabelName(field.Label)
	if err != nil {
		return ""
	}
	return name
}

func isComment(decl ast.Decl) bool {
	_, ok := decl.(*ast.CommentGroup)
	return ok
}

// problem returns a *cue.Error at the position of value.
func problem(value cuelang.Value, format string, args ...any) error {
	return cue.NewError([]cue.Problem{cue.ProblemAt(value, fmt.Sprintf(format, args...))})
}

// Declared reports whether a definition declares a workflow. It returns false on a parse error, which rendering reports
// later.
func Declared(def definition.Definition) bool {
	if !mentionsWorkflow(def) {
		return false
	}
	forms, err := cue.ReadForms(def)
	if err != nil {
		return false
	}
	for _, form := range forms {
		for _, decl := range form.Syntax.Decls {
			if field, ok := decl.(*ast.Field); ok && labelOf(field) == workflowField {
				return true
			}
		}
	}
	return false
}

// mentionsWorkflow is a fast check that avoids parsing most definitions.
func mentionsWorkflow(def definition.Definition) bool {
	for _, source := range def.Files {
		if strings.Contains(source, workflowField) {
			return true
		}
	}
	return false
}
