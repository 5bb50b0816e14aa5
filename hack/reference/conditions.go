package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

func conditions() (*page, error) {
	p := newPage("Conditions and reasons")
	p.text("The condition types and reasons of statuses and Events. Scripts and alerts can rely on them, but not on messages.")
	var types, reasons [][]string
	for _, folder := range []string{"shared/condition", "dispatch"} {
		found, err := constants(folder)
		if err != nil {
			return nil, err
		}
		for _, c := range found {
			isReason := strings.HasPrefix(c.name, "Reason")
			if !isReason && folder != "shared/condition" {
				continue
			}
			if c.meaning == "" {
				return nil, fmt.Errorf("constant %s in %s has no comment: describe it for the reference", c.name, folder)
			}
			if row := []string{quoted(c.value), cell(c.meaning)}; isReason {
				reasons = append(reasons, row)
			} else {
				types = append(types, row)
			}
		}
	}
	slices.SortFunc(types, slices.Compare)
	slices.SortFunc(reasons, slices.Compare)
	p.heading("Condition types")
	p.table([]string{"type", "meaning"}, types)
	p.heading("Reasons")
	p.table([]string{"reason", "meaning"}, reasons)
	return p, nil
}

type constant struct{ name, value, meaning string }

// constants returns the exported string constants of a package. A meaning is the doc comment without the name that it starts with.
func constants(folder string) (found []constant, err error) {
	files, err := filepath.Glob(filepath.Join(folder, "*.go"))
	if err != nil {
		return nil, err
	}
	for _, name := range slices.DeleteFunc(files, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
		if err != nil {
			return nil, err
		}
		for _, declaration := range file.Decls {
			if group, ok := declaration.(*ast.GenDecl); ok && group.Tok == token.CONST {
				found = append(found, inGroup(group)...)
			}
		}
	}
	return found, nil
}

func inGroup(group *ast.GenDecl) (found []constant) {
	for _, spec := range group.Specs {
		spec := spec.(*ast.ValueSpec)
		if len(spec.Values) != 1 || !spec.Names[0].IsExported() {
			continue
		}
		literal, ok := spec.Values[0].(*ast.BasicLit)
		if !ok || literal.Kind != token.STRING {
			continue
		}
		name, doc := spec.Names[0].Name, cmp.Or(spec.Doc, spec.Comment)
		if !group.Lparen.IsValid() {
			doc = group.Doc
		}
		meaning := strings.TrimPrefix(doc.Text(), name)
		for _, link := range []string{":", " means that", " is"} {
			meaning = strings.TrimPrefix(meaning, link+" ")
		}
		if meaning = strings.TrimSpace(meaning); meaning != "" {
			meaning = strings.ToUpper(meaning[:1]) + meaning[1:]
		}
		value, _ := strconv.Unquote(literal.Value) // it was parsed as a string
		found = append(found, constant{name, value, meaning})
	}
	return found
}
