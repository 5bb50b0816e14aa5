package patch

import (
	"errors"
	"fmt"

	"cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/cuecontext"
	"cuelang.org/go/cue/token"
	"github.com/kubevela/workflow/pkg/cue/model/sets"
)

// merge calls fn, and converts the panics that some ASTs cause to errors.
func merge(base cue.Value, fn func() (cue.Value, error)) (merged cue.Value, err error) {
	defer func() {
		if failure := recover(); failure != nil {
			err = fmt.Errorf("the patch cannot be merged: %v", failure)
		}
	}()
	if !base.Exists() {
		return cue.Value{}, errors.New("there is no object to patch")
	}
	return fn()
}

// unify exports base and patch, applies the patch's strategies to the ASTs, and evaluates their conjunction.
func unify(base, patch cue.Value) (cue.Value, error) {
	baseFile, err := sets.OpenListLit(base)
	if err != nil {
		return cue.Value{}, fmt.Errorf("encoding the object: %w", err)
	}
	patchFile, err := exportPatch(patch)
	if err != nil {
		return cue.Value{}, err
	}
	if err := applyStrategies(baseFile, patchFile); err != nil {
		return cue.Value{}, err
	}
	merged := build(baseFile, patchFile)
	if err := merged.Err(); err != nil {
		return cue.Value{}, err
	}
	return merged, merged.Validate(cue.All())
}

// exportPatch returns the AST of patch, with comments.
func exportPatch(patch cue.Value) (*ast.File, error) {
	//lint:ignore SA1019 without it CUE v0.14 resolves defaults that contain references, such as *parameter.replicas | int
	file, err := sets.ToFile(patch.Syntax(cue.Docs(true), cue.ResolveReferences(true)))
	if err != nil {
		return nil, fmt.Errorf("encoding the patch: %w", err)
	}
	return file, nil
}

// build unifies two files, keeping their scopes separate. Files with imports are built separately, because an
// expression cannot have imports.
func build(base, patch *ast.File) cue.Value {
	context := cuecontext.New()
	if len(base.Imports)+len(patch.Imports) > 0 || hasImports(base) || hasImports(patch) {
		return context.BuildFile(base).Unify(context.BuildFile(patch))
	}
	return context.BuildFile(&ast.File{Decls: []ast.Decl{&ast.EmbedDecl{Expr: &ast.BinaryExpr{
		Op: token.AND, X: &ast.StructLit{Elts: base.Decls}, Y: &ast.StructLit{Elts: patch.Decls},
	}}}})
}

func hasImports(file *ast.File) bool {
	for _, declaration := range file.Decls {
		if _, ok := declaration.(*ast.ImportDecl); ok {
			return true
		}
	}
	return false
}
