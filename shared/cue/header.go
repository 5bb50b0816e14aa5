package cue

import (
	"cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/cuecontext"
)

// Header is the metadata that accompanies the template in a KubeVela definition file.
type Header struct {
	// Name and Type of the definition, such as webservice and component.
	Name string
	Type string
	// Stage is the stage in which KubeVela applies a trait, or "" for the default.
	Stage string
	// syntax is the complete header.
	syntax ast.Expr
}

// StatusTexts holds the optional CUE snippets that are evaluated against live objects.
type StatusTexts struct {
	// HealthPolicy declares isHealth, CustomStatus declares message, and Details declares additional status fields.
	HealthPolicy string
	CustomStatus string
	Details      string
}

// StagePostDispatch is the Stage of a trait that KubeVela applies after the component.
const StagePostDispatch = "PostDispatch"

// headerTypes lists the type values that identify a header.
var headerTypes = map[string]bool{"component": true, "trait": true, "workload": true, "policy": true, "workflow-step": true}

// headerOf finds the field that describes the definition, and the definition's name.
func headerOf(file *ast.File) (*ast.Field, string) {
	for _, decl := range file.Decls {
		name, field := FieldOf(decl)
		if field != nil && name != templateField && headerTypes[textOf(valueIn(field.Value, "type"))] {
			return field, name
		}
	}
	return nil, ""
}

// readHeader reads the literal fields of a header. text is the source of the file.
func readHeader(name string, syntax ast.Expr, text []byte) *Header {
	quoteStatus(syntax, text)
	return &Header{Name: name, Type: textOf(valueIn(syntax, "type")), Stage: textOf(valueIn(valueIn(syntax, "attributes"), "stage")), syntax: syntax}
}

// StatusTexts evaluates the header, because the snippets may be computed. Like any evaluation, it can use unbounded
// time and memory. The error is an *Error.
func (h *Header) StatusTexts() (StatusTexts, error) {
	value := cuecontext.New().BuildExpr(h.syntax)
	if err := value.Err(); err != nil {
		return StatusTexts{}, NewError(ProblemsOf(err))
	}
	var problems []Problem
	read := func(name string) string {
		field := value.LookupPath(cue.ParsePath("attributes.status." + name))
		if !field.Exists() {
			return ""
		}
		text, err := field.String()
		if err != nil {
			problems = append(problems, ProblemsOf(err)...)
		}
		return text
	}
	texts := StatusTexts{HealthPolicy: read("healthPolicy"), CustomStatus: read("customStatus"), Details: read("details")}
	return texts, NewError(problems)
}

// quoteStatus converts status fields written as CUE structs, such as attributes: status: details: {...}, to strings.
// They cannot be evaluated until live objects exist.
func quoteStatus(header ast.Expr, text []byte) {
	status, ok := valueIn(valueIn(header, "attributes"), "status").(*ast.StructLit)
	if !ok {
		return
	}
	for _, decl := range status.Elts {
		if field, ok := decl.(*ast.Field); ok {
			if content, ok := field.Value.(*ast.StructLit); ok {
				from, to := bodyRange(content)
				field.Value = ast.NewString(string(text[from.Offset():to.Offset()]))
			}
		}
	}
}

// valueIn returns the expression of a field in a struct literal, or nil. It supports the shorthand value: type: "web".
func valueIn(expression ast.Expr, name string) ast.Expr {
	if structure, ok := expression.(*ast.StructLit); ok {
		if field := fieldNamed(&ast.File{Decls: structure.Elts}, name); field != nil {
			return field.Value
		}
	}
	return nil
}

// FindHeader returns the name and type from a KubeVela definition file, or the zero Header. It evaluates nothing.
func FindHeader(text []byte) Header {
	syntax, err := ParseText("", string(text))
	if err != nil {
		return Header{}
	}
	field, name := headerOf(syntax)
	if field == nil || len(templatesIn(syntax)) == 0 {
		return Header{}
	}
	return Header{Name: name, Type: textOf(valueIn(field.Value, "type"))}
}
