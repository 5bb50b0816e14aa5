package cue

import (
	"cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/cuecontext"

	"wheelwright.dev/wheelwright/shared/patch"
)

// RenderOpen is like Render, but returns outputs that traits can patch.
func (t *Template) RenderOpen(context Context, properties []byte) ([]OpenOutput, error) {
	var outputs []OpenOutput
	err := t.evaluate(t.source.chain.complete(context), properties, func(root cue.Value) error {
		entries, err := t.source.readEntries(root, context)
		if err != nil {
			return err
		}
		outputs, err = openEntries(entries, t.source.evaluated)
		return err
	})
	return outputs, err
}

func openOutputs(list cue.Value, context Context, evaluated bool) ([]OpenOutput, error) {
	if !list.Exists() {
		return nil, nil
	}
	checked, err := readOutputs(list, context)
	if err != nil {
		return nil, err
	}
	var entries []outputEntry
	for index, output := range checked {
		entries = append(entries, outputEntry{Output: output, value: list.LookupPath(cue.MakePath(cue.Index(index)))})
	}
	return openEntries(entries, evaluated)
}

// openEntries copies the objects of entries so that they can be patched. evaluated is the result of HasUnusualPatterns.
func openEntries(entries []outputEntry, evaluated bool) ([]OpenOutput, error) {
	var outputs []OpenOutput
	for _, entry := range entries {
		var content cue.Value
		var err error
		switch {
		case entry.Object == nil:
		case entry.Type == OutputTypeComponent: // patches target the generated Component, not the output's value
			content, err = componentValue(entry.Object, entry.value.LookupPath(cue.ParsePath("value")))
		default:
			content, err = detach(entry.value.LookupPath(cue.ParsePath("value")))
		}
		if err != nil {
			return nil, err
		}
		outputs = append(outputs, OpenOutput{Output: entry.Output, Content: patch.NewObject(content, evaluated)})
	}
	return outputs, nil
}

// detach copies value to a new CUE context, preserving defaults and field comments. If CUE cannot export the value
// faithfully, it copies the concrete value.
func detach(value cue.Value) (cue.Value, error) {
	copied := buildSyntax(syntaxOf(value))
	if copied.Err() == nil && copied.Validate(cue.Concrete(true)) == nil {
		return copied, nil
	}
	encoded, err := value.MarshalJSON()
	if err != nil {
		return cue.Value{}, NewError(ProblemsOf(err))
	}
	return decodeJSON(cuecontext.New(), encoded)
}

// syntaxOf exports value with its comments and with external references resolved.
func syntaxOf(value cue.Value) ast.Node {
	//lint:ignore SA1019 without it CUE v0.14 resolves defaults that contain references, such as *parameters.replicas | int
	return value.Syntax(cue.Docs(true), cue.ResolveReferences(true))
}

// buildSyntax builds the result of syntaxOf in a new CUE context.
func buildSyntax(syntax ast.Node) cue.Value {
	context := cuecontext.New()
	switch node := syntax.(type) {
	case *ast.File:
		return context.BuildFile(node)
	case *ast.StructLit:
		return context.BuildFile(&ast.File{Decls: withoutEllipsis(node.Elts)})
	case ast.Expr:
		return context.BuildExpr(node)
	}
	return cue.Value{}
}

// withoutEllipsis removes the ellipsis, which is not allowed in a file.
func withoutEllipsis(decls []ast.Decl) []ast.Decl {
	var kept []ast.Decl
	for _, decl := range decls {
		if _, ok := decl.(*ast.Ellipsis); !ok {
			kept = append(kept, decl)
		}
	}
	return kept
}
