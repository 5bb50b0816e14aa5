package patch

import (
	"encoding/json"
	"regexp"
	"strings"

	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/literal"
	"cuelang.org/go/cue/token"
)

// Most patched objects are plain: structs, lists, literals and a few unresolved defaults. Unifying their ASTs directly
// takes a tenth of the time of evaluation. The functions in this file return false on a conflict or a non-plain node,
// and the caller then falls back to evaluation.

// unifyPlain unifies base and patch. The result shares nodes with both, and neither is modified.
func unifyPlain(base, patch *ast.File) (merged *ast.File, ok bool) {
	declarations, ok := unifyFields(base.Decls, patch.Decls)
	return &ast.File{Decls: declarations}, ok
}

func unifyFields(base, patch []ast.Decl) (merged []ast.Decl, ok bool) {
	baseFields, ok := readFields(base)
	if !ok {
		return nil, false
	}
	patchFields, ok := readFields(patch)
	if !ok || baseFields.hasPattern && patchFields.hasAny() || patchFields.hasPattern && baseFields.hasAny() {
		return nil, false
	}
	for _, declaration := range base {
		name, kind := kindOf(declaration)
		if kind == ellipsis { // plain structs are open
			continue
		}
		if patchField := patchFields.regular[name]; patchField != nil && kind == regular {
			field := declaration.(*ast.Field)
			value, ok := unifyExpressions(field.Value, patchField.Value)
			if !ok {
				return nil, false
			}
			declaration = &ast.Field{Label: field.Label, Value: value}
		} else if kind != pattern && patchFields.names[name] { // an optional field constrains the other side
			return nil, false
		}
		merged = append(merged, declaration)
	}
	for _, declaration := range patch {
		if name, kind := kindOf(declaration); kind == pattern || kind != ellipsis && !baseFields.names[name] {
			merged = append(merged, declaration)
		}
	}
	return merged, true
}

// fieldKind classifies a struct declaration.
type fieldKind int

const (
	other fieldKind = iota
	regular
	// optional constrains a field if it exists.
	optional
	// pattern constrains all fields that match it.
	pattern
	ellipsis
)

// fields indexes the declarations of a struct.
type fields struct {
	regular map[string]*ast.Field
	// names holds the regular and optional field names.
	names      map[string]bool
	hasPattern bool
}

func (f fields) hasAny() bool { return len(f.names) > 0 || f.hasPattern }

func readFields(declarations []ast.Decl) (index fields, ok bool) {
	index = fields{regular: make(map[string]*ast.Field, len(declarations)), names: make(map[string]bool, len(declarations))}
	for _, declaration := range declarations {
		name, kind := kindOf(declaration)
		switch kind {
		case other:
			return fields{}, false
		case pattern:
			index.hasPattern = true
		case regular, optional:
			if index.names[name] {
				return fields{}, false
			}
			index.names[name] = true
			if kind == regular {
				index.regular[name] = declaration.(*ast.Field)
			}
		}
	}
	return index, true
}

func kindOf(declaration ast.Decl) (name string, kind fieldKind) {
	switch declaration := declaration.(type) {
	case *ast.Ellipsis:
		if declaration.Type == nil {
			return "", ellipsis
		}
	case *ast.Field:
		if _, isPattern := declaration.Label.(*ast.ListLit); isPattern {
			return "", pattern
		}
		name, isIdentifier, err := ast.LabelName(declaration.Label)
		if err != nil || declaration.Value == nil || isIdentifier && (strings.HasPrefix(name, "_") || strings.HasPrefix(name, "#")) {
			return "", other
		}
		switch declaration.Constraint {
		case token.ILLEGAL:
			return name, regular
		case token.OPTION:
			return name, optional
		}
	}
	return "", other
}

func unifyExpressions(base, patch ast.Expr) (merged ast.Expr, ok bool) {
	switch base := base.(type) {
	case *ast.StructLit:
		if patch, same := patch.(*ast.StructLit); same {
			fields, ok := unifyFields(base.Elts, patch.Elts)
			return &ast.StructLit{Elts: fields}, ok
		}
	case *ast.ListLit:
		if patch, same := patch.(*ast.ListLit); same {
			return unifyLists(base, patch)
		}
	case *ast.BasicLit:
		if patch, same := patch.(*ast.BasicLit); same {
			return base, sameLiteral(base, patch)
		}
	}
	return nil, false
}

// unifyLists unifies by position. A closed list must not be shorter than the other list.
func unifyLists(base, patch *ast.ListLit) (merged ast.Expr, ok bool) {
	baseItems, baseOpen, baseOK := itemsOf(base)
	patchItems, patchOpen, patchOK := itemsOf(patch)
	if !baseOK || !patchOK || len(baseItems) < len(patchItems) && !baseOpen || len(patchItems) < len(baseItems) && !patchOpen {
		return nil, false
	}
	items := make([]ast.Expr, 0, max(len(baseItems), len(patchItems))+1)
	for i := range cap(items) - 1 {
		switch {
		case i >= len(baseItems):
			items = append(items, patchItems[i])
		case i >= len(patchItems):
			items = append(items, baseItems[i])
		default:
			item, ok := unifyExpressions(baseItems[i], patchItems[i])
			if !ok {
				return nil, false
			}
			items = append(items, item)
		}
	}
	if baseOpen && patchOpen {
		items = append(items, &ast.Ellipsis{})
	}
	return &ast.ListLit{Elts: items}, true
}

// itemsOf returns the items of list, and whether it is open.
func itemsOf(list *ast.ListLit) (items []ast.Expr, open, ok bool) {
	items = list.Elts
	if last := len(items) - 1; last >= 0 {
		if rest, isEllipsis := items[last].(*ast.Ellipsis); isEllipsis {
			if rest.Type != nil {
				return nil, false, false
			}
			items, open = items[:last], true
		}
	}
	for _, item := range items {
		switch item.(type) {
		case *ast.StructLit, *ast.ListLit, *ast.BasicLit, *ast.BinaryExpr, *ast.CallExpr:
		default: // a comprehension yields any number of items
			return nil, false, false
		}
	}
	return items, open, true
}

func sameLiteral(x, y *ast.BasicLit) bool {
	if x.Kind != y.Kind {
		return false
	}
	a, okA := literalValue(x)
	b, okB := literalValue(y)
	return okA && okB && a == b
}

// decodePlain decodes a plain expression to JSON values, with exact numbers and resolved defaults.
func decodePlain(expression ast.Expr) (value any, ok bool) {
	switch expression := expression.(type) {
	case *ast.BasicLit:
		return literalValue(expression)
	case *ast.BinaryExpr:
		return defaultValue(expression)
	case *ast.StructLit:
		return decodeFields(expression.Elts)
	case *ast.CallExpr:
		if inner, ok := withoutClose(expression).(*ast.StructLit); ok {
			return decodeFields(inner.Elts)
		}
	case *ast.ListLit:
		items, _, ok := itemsOf(expression)
		if !ok {
			return nil, false
		}
		list := make([]any, len(items))
		for i, item := range items {
			if list[i], ok = decodePlain(item); !ok {
				return nil, false
			}
		}
		return list, true
	}
	return nil, false
}

func decodeFields(declarations []ast.Decl) (object map[string]any, ok bool) {
	index, ok := readFields(declarations)
	if !ok {
		return nil, false
	}
	object = make(map[string]any, len(index.regular))
	for name, field := range index.regular {
		if object[name], ok = decodePlain(field.Value); !ok {
			return nil, false
		}
	}
	return object, true
}

// defaultValue returns the default of a disjunction that has exactly one literal default.
func defaultValue(expression *ast.BinaryExpr) (value any, ok bool) {
	var marked *ast.BasicLit
	for _, alternative := range alternatives(expression) {
		switch alternative := alternative.(type) {
		case *ast.Ident, *ast.BasicLit, *ast.StructLit, *ast.ListLit:
		case *ast.UnaryExpr:
			if alternative.Op != token.MUL {
				continue
			}
			chosen, isLiteral := alternative.X.(*ast.BasicLit)
			if !isLiteral || marked != nil {
				return nil, false
			}
			marked = chosen
		default:
			return nil, false
		}
	}
	if marked == nil {
		return nil, false
	}
	return literalValue(marked)
}

func alternatives(expression ast.Expr) []ast.Expr {
	if either, ok := expression.(*ast.BinaryExpr); ok && either.Op == token.OR {
		return append(alternatives(either.X), alternatives(either.Y)...)
	}
	return []ast.Expr{expression}
}

// decimal matches number syntax that is valid in both JSON and CUE.
var decimal = regexp.MustCompile(`^-?(0|[1-9][0-9]*)(\.[0-9]+)?$`)

func literalValue(node *ast.BasicLit) (value any, ok bool) {
	switch node.Kind {
	case token.NULL:
		return nil, true
	case token.TRUE:
		return true, true
	case token.FALSE:
		return false, true
	case token.INT, token.FLOAT:
		return json.Number(node.Value), decimal.MatchString(node.Value)
	case token.STRING:
		if !strings.HasPrefix(node.Value, `"`) {
			return nil, false
		}
		text, err := literal.Unquote(node.Value)
		return text, err == nil
	}
	return nil, false
}

// clonePlain copies the structs, fields and lists of file, which applyStrategies modifies.
func clonePlain(file *ast.File) *ast.File {
	return &ast.File{Decls: cloneFields(file.Decls)}
}

func cloneFields(declarations []ast.Decl) []ast.Decl {
	cloned := make([]ast.Decl, len(declarations))
	for i, declaration := range declarations {
		cloned[i] = declaration
		if field, ok := declaration.(*ast.Field); ok {
			cloned[i] = &ast.Field{Label: field.Label, Constraint: field.Constraint, Value: cloneExpression(field.Value)}
		}
	}
	return cloned
}

func cloneExpression(expression ast.Expr) ast.Expr {
	switch expression := expression.(type) {
	case *ast.StructLit:
		return &ast.StructLit{Elts: cloneFields(expression.Elts)}
	case *ast.ListLit:
		items := make([]ast.Expr, len(expression.Elts))
		for i, item := range expression.Elts {
			items[i] = cloneExpression(item)
		}
		return &ast.ListLit{Elts: items}
	case *ast.CallExpr:
		arguments := make([]ast.Expr, len(expression.Args))
		for i, argument := range expression.Args {
			arguments[i] = cloneExpression(argument)
		}
		return &ast.CallExpr{Fun: expression.Fun, Args: arguments}
	}
	return expression
}

// openLists adds an ellipsis to list-valued fields, as KubeVela's engine does before patching.
func openLists(file *ast.File) {
	ast.Walk(file, func(node ast.Node) bool {
		if field, ok := node.(*ast.Field); ok {
			if list, ok := field.Value.(*ast.ListLit); ok {
				if _, open, ok := itemsOf(list); ok && !open {
					list.Elts = append(list.Elts, &ast.Ellipsis{})
				}
			}
		}
		return true
	}, nil)
}
