package cue

import (
	"bytes"
	"maps"
	"slices"

	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/literal"
	"cuelang.org/go/cue/parser"
	"cuelang.org/go/cue/token"

	"wheelwright.dev/wheelwright/shared/definition"
)

// templateField wraps the template in KubeVela's definition files, and in the nested form of some KEPs.
const templateField = "template"

// Form is a definition file normalized for evaluation: the contents of `template: {...}` are moved to the top level,
// and the KubeVela header is split off.
type Form struct {
	// File is "definition/file", as shown in error positions.
	File string
	// Body is the CUE source. All tokens keep their original positions.
	Body []byte
	// Header is the parsed `"name": {type: "component", ...}` field, or nil.
	Header *Header
	// Syntax is the parsed Body. Building mutates the AST, so use ParseForms to get a copy to build.
	Syntax *ast.File
}

// ReadForms parses the files of def in name order. It evaluates nothing, so it is safe outside a worker. It returns an
// *Error with the syntax errors of all files.
func ReadForms(def definition.Definition) (forms []Form, err error) {
	defer Guard(def.Name, &err)
	if err := checkSource(def.Name, maps.Values(def.Files)); err != nil {
		return nil, err
	}
	var problems []Problem
	for _, name := range def.FileNames() {
		form, fileProblems := readForm(def.Name+"/"+name, []byte(def.Files[name]))
		problems = append(problems, fileProblems...)
		forms = append(forms, form)
	}
	return forms, NewError(problems)
}

// ParseForms returns fresh ASTs for Build.
func ParseForms(forms []Form) ([]*ast.File, error) {
	var files []*ast.File
	for _, form := range forms {
		file, err := form.parse()
		if err != nil {
			return nil, NewError(ProblemsOf(err))
		}
		files = append(files, file)
	}
	return files, nil
}

func (f Form) parse() (*ast.File, error) {
	return parser.ParseFile(f.File, f.Body, parser.ParseComments)
}

func readForm(file string, text []byte) (Form, []Problem) {
	form := Form{File: file, Body: text}
	syntax, err := form.parse()
	if err != nil {
		return form, ProblemsOf(err)
	}
	form.Syntax = syntax
	if problems := checkSyntax(syntax); len(problems) > 0 {
		return form, problems
	}
	wrappers := templatesIn(syntax)
	if len(wrappers) == 0 || fieldNamed(syntax, "outputs") != nil || fieldNamed(syntax, "output") != nil {
		return form, nil
	}
	form.Body = bytes.Clone(text)
	if header, name := headerOf(syntax); header != nil {
		form.Header = readHeader(name, header.Value, text)
		blank(form.Body, header.Pos(), header.End())
	}
	for _, wrapper := range wrappers {
		from, to := bodyRange(wrapper.Value.(*ast.StructLit))
		blank(form.Body, wrapper.Pos(), from)
		blank(form.Body, to, wrapper.End())
	}
	if form.Syntax, err = form.parse(); err != nil {
		return form, ProblemsOf(err)
	}
	return form, nil
}

// blank overwrites the text between two positions with spaces, preserving line breaks.
func blank(text []byte, from, to token.Pos) {
	for i := from.Offset(); i < min(to.Offset(), len(text)); i++ {
		if text[i] != '\n' && text[i] != '\r' {
			text[i] = ' '
		}
	}
}

// templatesIn returns the template fields of file. They may lack braces, which CUE's formatter omits around a single
// field: template: patch: {...}.
func templatesIn(file *ast.File) []*ast.Field {
	var fields []*ast.Field
	for _, decl := range file.Decls {
		if name, field := FieldOf(decl); name == templateField && isStruct(field.Value) {
			fields = append(fields, field)
		}
	}
	return fields
}

// bodyRange returns the range of a struct's fields, excluding its braces.
func bodyRange(structure *ast.StructLit) (from, to token.Pos) {
	if structure.Lbrace.IsValid() {
		return structure.Lbrace.Add(1), structure.Rbrace
	}
	return structure.Pos(), structure.End()
}

// structField returns the named top-level field if its value is a struct in braces, or nil.
func structField(file *ast.File, name string) *ast.Field {
	field := fieldNamed(file, name)
	if field == nil {
		return nil
	}
	if structure, ok := field.Value.(*ast.StructLit); !ok || !structure.Lbrace.IsValid() {
		return nil
	}
	return field
}

func fieldNamed(file *ast.File, name string) *ast.Field {
	for _, decl := range file.Decls {
		if label, field := FieldOf(decl); field != nil && label == name {
			return field
		}
	}
	return nil
}

// FieldOf returns decl as a field, with its name. It returns "" and nil if decl is not a field or has a dynamic label.
func FieldOf(decl ast.Decl) (string, *ast.Field) {
	field, ok := decl.(*ast.Field)
	if !ok {
		return "", nil
	}
	name, _, err := ast.LabelName(field.Label)
	if err != nil {
		return "", nil
	}
	return name, field
}

// Declared returns the top-level fields of all files by name. The last declaration of a name wins.
func Declared(forms []Form) map[string]*ast.Field {
	declared := map[string]*ast.Field{}
	for _, form := range forms {
		for _, decl := range form.Syntax.Decls {
			if name, field := FieldOf(decl); field != nil {
				declared[name] = field
			}
		}
	}
	return declared
}

// HasUnusualPatterns reports whether a definition has pattern constraints that match only some fields, such as
// [=~"^a"]: string. CUE's API does not expose these constraints.
func HasUnusualPatterns(forms []Form) bool {
	found := false
	for _, form := range forms {
		ast.Walk(form.Syntax, func(node ast.Node) bool {
			if field, ok := node.(*ast.Field); ok {
				found = found || isUnusualPattern(field.Label)
			}
			return !found
		}, nil)
	}
	return found
}

func isUnusualPattern(label ast.Label) bool {
	pattern, ok := label.(*ast.ListLit)
	if !ok || len(pattern.Elts) != 1 {
		return ok
	}
	name, ok := pattern.Elts[0].(*ast.Ident)
	return !ok || name.Name != "string" && name.Name != "_"
}

// ParseText parses CUE embedded in a string of a definition, with the same limits as for files. It returns an *Error
// with all syntax errors.
func ParseText(name, text string) (*ast.File, error) {
	if err := checkSource(name, slices.Values([]string{text})); err != nil {
		return nil, err
	}
	file, err := parser.ParseFile(name, text, parser.ParseComments)
	if err != nil {
		return nil, NewError(ProblemsOf(err))
	}
	return file, NewError(checkSyntax(file))
}

// Shape is the format of a definition.
type Shape int

const (
	// KEP is the shape of KEP-2.1: parameters, outputs as a list, isHealthy, message, exports.
	KEP Shape = iota
	// V1 is the shape of KubeVela v1: parameter, output, outputs as a map; patch and patchOutputs in traits.
	V1
)

// ComponentShape detects the shape of a component definition from its fields. It defaults to KEP.
func ComponentShape(forms []Form) Shape {
	switch {
	case declaredAs(forms, "outputs", isList):
		return KEP
	case hasHeader(forms), declaredAs(forms, "output", isAny):
		return V1
	}
	return KEP
}

// TraitShape detects the shape of a trait definition from its fields. It defaults to KEP.
func TraitShape(forms []Form) Shape {
	switch {
	case declaredAs(forms, "outputs", isList), declaredAs(forms, "patch", patchesByName):
		return KEP
	case hasHeader(forms), declaredAs(forms, "outputs", isStruct):
		return V1
	case declaredAs(forms, "patch", isAny), declaredAs(forms, "patchOutputs", isAny), declaredAs(forms, "errs", isAny):
		return V1
	}
	return KEP
}

func hasHeader(forms []Form) bool {
	for _, form := range forms {
		if form.Header != nil {
			return true
		}
	}
	return false
}

func declaredAs(forms []Form, name string, matches func(ast.Expr) bool) bool {
	for _, form := range forms {
		if field := fieldNamed(form.Syntax, name); field != nil && matches(field.Value) {
			return true
		}
	}
	return false
}

func isAny(ast.Expr) bool { return true }

func isList(value ast.Expr) bool {
	_, ok := value.(*ast.ListLit)
	return ok
}

func isStruct(value ast.Expr) bool {
	_, ok := value.(*ast.StructLit)
	return ok
}

// patchesByName reports whether a patch is in the KEP shape, which targets outputs or properties rather than a
// Kubernetes object.
func patchesByName(patch ast.Expr) bool {
	structure, ok := patch.(*ast.StructLit)
	if !ok {
		return false
	}
	file := &ast.File{Decls: structure.Elts}
	return fieldNamed(file, "outputs") != nil || fieldNamed(file, "properties") != nil || fieldNamed(file, "parameters") != nil
}

// LiteralText returns the value of a string literal.
func LiteralText(expression ast.Expr) (text string, ok bool) {
	lit, ok := expression.(*ast.BasicLit)
	if !ok || lit.Kind != token.STRING {
		return "", false
	}
	text, err := literal.Unquote(lit.Value)
	return text, err == nil
}

// textOf returns the value of a string literal, or "".
func textOf(expression ast.Expr) string {
	text, _ := LiteralText(expression)
	return text
}
