// Package dispatchertrait warns about traits that choose a dispatcher (KEP-2.2). OCM is the only one, so the choice has
// no effect. Warnings checks a trait's source, and Warning an evaluated value.
package dispatchertrait

import (
	"encoding/json"
	"slices"
	"strings"

	"cuelang.org/go/cue/ast"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

const (
	field  = "dispatcher"
	ocm    = "ocm"
	advice = `OCM is the only dispatcher; remove the field, or set it to {name: "ocm"}`
)

// Warning returns a warning about the evaluated dispatcher of a component, which is JSON, or "" if there is none or it is OCM.
func Warning(value []byte) string {
	var named map[string]string
	if len(value) == 0 || string(value) == `"`+ocm+`"` || json.Unmarshal(value, &named) == nil && len(named) == 1 && named["name"] == ocm {
		return ""
	}
	return "the dispatcher that a pre trait sets has no effect: " + advice
}

// Warnings returns the positions at which a trait may set a dispatcher other than OCM, without evaluating it.
func Warnings(trait definition.Definition) []cue.Problem {
	if !slices.ContainsFunc(trait.FileNames(), func(file string) bool { return strings.Contains(trait.Files[file], field) }) {
		return nil
	}
	forms, err := cue.ReadForms(trait)
	if err != nil {
		return nil // compiling reports it
	}
	var warnings []cue.Problem
	for _, form := range forms {
		warnings = append(warnings, warningsIn(form.Syntax.Decls)...)
	}
	return warnings
}

func warningsIn(decls []ast.Decl) []cue.Problem {
	var warnings []cue.Problem
	for _, decl := range decls {
		if conditional, ok := decl.(*ast.Comprehension); ok {
			if body, ok := conditional.Value.(*ast.StructLit); ok {
				warnings = append(warnings, warningsIn(body.Elts)...)
			}
		}
		if name, found := cue.FieldOf(decl); name == field && !isOCM(found.Value) {
			warnings = append(warnings, cue.Problem{Position: cue.FormatPosition(found.Pos()), Path: field, Message: "has no effect: " + advice})
		}
	}
	return warnings
}

func isOCM(value ast.Expr) bool {
	if structure, ok := value.(*ast.StructLit); ok && len(structure.Elts) == 1 {
		if name, inner := cue.FieldOf(structure.Elts[0]); name == "name" {
			value = inner.Value
		}
	}
	text, _ := cue.LiteralText(value)
	return text == ocm
}
