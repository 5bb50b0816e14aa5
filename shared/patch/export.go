package patch

import (
	"strconv"
	"strings"

	"cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/literal"
	"cuelang.org/go/cue/token"
)

// top replaces constraints that only evaluation needs.
var top = ast.NewIdent("_")

// anyField selects the pattern constraint on all fields.
var anyField = cue.MakePath(cue.AnyString)

// anyItem selects the constraint on additional list items.
var anyItem = cue.MakePath(cue.AnyIndex)

// exportPlain converts a plain value to an AST. It keeps concrete values, and uses placeholders for the constraints of
// defaults, optional fields and patterns. CUE's exporter keeps everything, but is three times slower.
func exportPlain(value cue.Value) (expr ast.Expr, ok bool) {
	switch value.Kind() {
	case cue.StructKind:
		return exportStruct(value)
	case cue.ListKind:
		return exportList(value)
	case cue.BottomKind:
		chosen, hasDefault := value.Default()
		if !hasDefault {
			return nil, false
		}
		scalar, ok := exportScalar(chosen)
		return &ast.BinaryExpr{Op: token.OR, X: &ast.UnaryExpr{Op: token.MUL, X: scalar}, Y: top}, ok
	}
	return exportScalar(value)
}

func exportStruct(value cue.Value) (expr ast.Expr, ok bool) {
	fields, err := value.Fields(cue.Optional(true))
	if err != nil {
		return nil, false
	}
	structure := &ast.StructLit{}
	if value.LookupPath(anyField).Exists() {
		structure.Elts = append(structure.Elts, &ast.Field{Label: ast.NewList(top), Value: top})
	}
	for fields.Next() {
		field := &ast.Field{}
		selector := fields.Selector()
		field.Label = label(selector.Unquoted())
		if fields.IsOptional() {
			field.Constraint, field.Value = token.OPTION, top
		} else if field.Value, ok = exportPlain(fields.Value()); !ok {
			return nil, false
		}
		structure.Elts = append(structure.Elts, field)
	}
	if !value.Allows(cue.AnyString) {
		return ast.NewCall(ast.NewIdent("close"), structure), true
	}
	return structure, true
}

func exportList(value cue.Value) (expr ast.Expr, ok bool) {
	items, err := value.List()
	if err != nil {
		return nil, false
	}
	list := &ast.ListLit{}
	for items.Next() {
		item, ok := exportPlain(items.Value())
		if !ok {
			return nil, false
		}
		list.Elts = append(list.Elts, item)
	}
	if value.Allows(cue.AnyIndex) {
		if rest := value.LookupPath(anyItem); rest.Exists() && rest.IncompleteKind() != cue.TopKind {
			return nil, false // items added by a later patch need a type check
		}
		list.Elts = append(list.Elts, &ast.Ellipsis{})
	}
	return list, true
}

func exportScalar(value cue.Value) (expr ast.Expr, ok bool) {
	switch value.Kind() {
	case cue.NullKind:
		return ast.NewNull(), true
	case cue.BoolKind:
		b, err := value.Bool()
		return ast.NewBool(b), err == nil
	case cue.StringKind:
		text, err := value.String()
		return &ast.BasicLit{Kind: token.STRING, Value: literal.String.Quote(text)}, err == nil
	case cue.IntKind:
		number, err := value.Int64()
		return &ast.BasicLit{Kind: token.INT, Value: strconv.FormatInt(number, 10)}, err == nil
	case cue.FloatKind:
		encoded, err := value.MarshalJSON()
		return &ast.BasicLit{Kind: token.FLOAT, Value: string(encoded)}, err == nil
	}
	return nil, false
}

// label quotes name only if CUE would, because strategies compare labels verbatim.
func label(name string) ast.Label {
	if strings.HasPrefix(name, "#") || strings.HasPrefix(name, "_") || !ast.IsValidIdent(name) {
		return ast.NewString(name)
	}
	return ast.NewIdent(name)
}
