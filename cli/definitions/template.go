package definitions

import (
	"fmt"
	"strings"

	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/format"
	"cuelang.org/go/cue/literal"
	"cuelang.org/go/cue/parser"
	"cuelang.org/go/cue/token"

	"wheelwright.dev/wheelwright/shared/cue"
)

// velaPackages is the import prefix of KubeVela's packages, which make network calls during evaluation.
const velaPackages = "vela"

// template is a definition's CUE, split into its imports and the body of `template: {...}`.
type template struct {
	imports []ast.Decl
	specs   []*ast.ImportSpec
	body    []ast.Decl
}

func parseTemplate(text string) (*template, error) {
	file, err := parser.ParseFile("template", text, parser.ParseComments)
	if err != nil {
		return nil, fmt.Errorf("the template is not valid CUE: %w", cue.NewError(cue.ProblemsOf(err)))
	}
	parsed := &template{}
	for _, group := range ast.Comments(file) {
		parsed.body = append(parsed.body, group)
	}
	for _, decl := range file.Decls {
		switch decl := decl.(type) {
		case *ast.Package: // the output file has no package clause
		case *ast.ImportDecl:
			parsed.imports, parsed.specs = append(parsed.imports, decl), append(parsed.specs, decl.Specs...)
		default:
			parsed.body = append(parsed.body, decl)
		}
	}
	return parsed, nil
}

// checkImports restricts components and traits to CUE's standard library.
func (t *template) checkImports() error {
	for _, spec := range t.specs {
		name, err := literal.Unquote(spec.Path.Value)
		if err != nil {
			return fmt.Errorf("the template imports %s, which is not a valid path: %w", spec.Path.Value, err)
		}
		if first, _, _ := strings.Cut(name, "/"); first == velaPackages || strings.Contains(first, ".") {
			return fmt.Errorf("the template imports %q: a definition can import only CUE's standard library, and no package of KubeVela's", name)
		}
	}
	return nil
}

// writeFile formats a definition in KubeVela's format: imports, header and template body.
func writeFile(header *ast.Field, content *template) (string, error) {
	for _, decl := range content.body {
		if pos := decl.Pos(); pos.RelPos() < token.Newline {
			ast.SetRelPos(decl, token.Newline)
		}
	}
	wrapper := &ast.Field{Label: ast.NewIdent("template"), Value: structOf(content.body)}
	file := &ast.File{Decls: append(append([]ast.Decl{}, content.imports...), header, wrapper)}
	text, err := format.Node(file)
	if err != nil {
		return "", fmt.Errorf("the template cannot be written: %w", err)
	}
	return string(text), nil
}

// structOf returns a struct with one field per line.
func structOf(decls []ast.Decl) *ast.StructLit {
	return &ast.StructLit{Lbrace: token.Blank.Pos(), Elts: decls, Rbrace: token.Newline.Pos()}
}
