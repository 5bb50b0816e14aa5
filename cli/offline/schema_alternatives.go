package offline

import (
	cuelang "cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/token"
)

// alternative is one branch of a disjunction.
type alternative struct {
	expression ast.Expr
	// isDefault is set for a branch marked with *.
	isDefault bool
}

// alternativesIn flattens a disjunction. Any other expression is a single alternative.
func alternativesIn(expression ast.Expr, isDefault bool) []alternative {
	switch node := expression.(type) {
	case *ast.ParenExpr:
		return alternativesIn(node.X, isDefault)
	case *ast.UnaryExpr:
		if node.Op == token.MUL {
			return alternativesIn(node.X, true)
		}
	case *ast.BinaryExpr:
		if node.Op == token.OR {
			return append(alternativesIn(node.X, isDefault), alternativesIn(node.Y, isDefault)...)
		}
	}
	return []alternative{{expression: expression, isDefault: isDefault}}
}

// expressionOf returns the syntax of value with references resolved, or nil. It skips comprehensions, because a
// self-referential one would recurse forever.
func expressionOf(value cuelang.Value) ast.Expr {
	if hasComprehension(value) {
		return nil
	}
	switch node := value.Eval().Syntax(cuelang.Docs(true), cuelang.Optional(true)).(type) {
	case ast.Expr:
		return node
	case *ast.File: // the value has imports
		for _, decl := range node.Decls {
			if embedded, ok := decl.(*ast.EmbedDecl); ok {
				return embedded.Expr
			}
		}
	}
	return nil
}

func hasComprehension(value cuelang.Value) bool {
	found := false
	ast.Walk(value.Syntax(cuelang.Raw()), func(node ast.Node) bool {
		_, ok := node.(*ast.Comprehension)
		found = found || ok
		return !found
	}, nil)
	return found
}

// readAlternatives describes a disjunction as an enum or anyOf. It drops a default that another branch subsumes, such
// as 80 in *80 | int.
func (r schemaReader) readAlternatives(schema *Schema, value cuelang.Value, alternatives []alternative) {
	var kept []alternative
	var values []any
	for i, alt := range alternatives {
		if alt.isDefault && subsumed(value.Context(), alt, alternatives, i) {
			continue
		}
		kept = append(kept, alt)
		if encoded := constant(alt.expression); encoded != nil {
			values = append(values, encoded)
		}
	}
	switch {
	case len(values) == len(kept) && len(values) > 1:
		schema.Enum = values
	case len(kept) == 1:
		alt := r.readExpression(value.Context(), kept[0].expression)
		alt.Description = schema.Description
		*schema = *alt
	default:
		for _, alt := range kept {
			schema.AnyOf = append(schema.AnyOf, r.readExpression(value.Context(), alt.expression))
		}
	}
}

// readExpression describes one alternative.
func (r schemaReader) readExpression(context *cuelang.Context, expression ast.Expr) *Schema {
	built := buildAlone(context, expression)
	if built.Err() != nil {
		schema := &Schema{}
		constrain(schema, expression)
		return schema
	}
	return r.read(built, built)
}

// buildAlone builds an expression inside a field, because the CUE evaluator panics on some top-level expressions.
func buildAlone(context *cuelang.Context, expression ast.Expr) cuelang.Value {
	const field = "it"
	root := context.BuildExpr(ast.NewStruct(ast.NewIdent(field), expression))
	return root.LookupPath(cuelang.ParsePath(field))
}

// subsumed reports whether another alternative accepts every value of alt.
func subsumed(context *cuelang.Context, alt alternative, alternatives []alternative, index int) bool {
	value := buildAlone(context, alt.expression)
	for i, other := range alternatives {
		if i == index || other.isDefault && i > index {
			continue
		}
		candidate := buildAlone(context, other.expression)
		if candidate.Err() != nil { // it uses a package that is not imported here
			if constant(alt.expression) != nil && constant(other.expression) == nil {
				return true
			}
			continue
		}
		if candidate.Subsume(value, cuelang.Raw()) == nil {
			return true
		}
	}
	return false
}
