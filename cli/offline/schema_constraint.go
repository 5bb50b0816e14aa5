package offline

import (
	"encoding/json"

	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/literal"
	"cuelang.org/go/cue/token"

	"wheelwright.dev/wheelwright/shared/cue"
)

// constrain adds the constraints of an expression without disjunctions to schema.
func constrain(schema *Schema, expression ast.Expr) {
	switch node := expression.(type) {
	case *ast.ParenExpr:
		constrain(schema, node.X)
	case *ast.BinaryExpr:
		if node.Op == token.AND {
			constrain(schema, node.X)
			constrain(schema, node.Y)
			return
		}
		schema.Comment = cue.FormatLine(node)
	case *ast.UnaryExpr:
		constrainBy(schema, node)
	case *ast.CallExpr:
		constrainByCall(schema, node)
	case *ast.Ident:
		constrainBySize(schema, node.Name)
	case *ast.BasicLit:
		schema.Const = constant(node)
	}
}

// constrainBy handles comparisons and signed numbers.
func constrainBy(schema *Schema, node *ast.UnaryExpr) {
	operand := constant(node.X)
	switch node.Op {
	case token.SUB, token.ADD:
		schema.Const = constant(node)
	case token.GEQ:
		schema.Minimum = json.Number(operand)
	case token.GTR:
		schema.ExclusiveMinimum = json.Number(operand)
	case token.LEQ:
		schema.Maximum = json.Number(operand)
	case token.LSS:
		schema.ExclusiveMaximum = json.Number(operand)
	case token.MAT:
		if schema.Pattern != "" {
			schema.AllOf = append(schema.AllOf, &Schema{Pattern: patternOf(node.X)})
			return
		}
		schema.Pattern = patternOf(node.X)
	case token.NMAT:
		schema.Not = &Schema{Pattern: patternOf(node.X)}
	case token.NEQ:
		schema.Not = &Schema{Const: operand}
	default:
		schema.Comment = cue.FormatLine(node)
	}
}

// constrainByCall reads a validator of CUE's standard library, such as strings.MinRunes(1).
func constrainByCall(schema *Schema, call *ast.CallExpr) {
	limits := map[string]*json.Number{
		"strings.MinRunes": &schema.MinLength, "strings.MaxRunes": &schema.MaxLength, "list.MinItems": &schema.MinItems,
		"list.MaxItems": &schema.MaxItems, "math.MultipleOf": &schema.MultipleOf,
	}
	if limit := limits[cue.FormatLine(call.Fun)]; limit != nil && len(call.Args) == 1 {
		*limit = json.Number(constant(call.Args[0]))
		return
	}
	schema.Comment = cue.FormatLine(call)
}

// constrainBySize restores bounds that CUE folds into a type: int & >=1 & <=65535 becomes uint16 & >=1.
func constrainBySize(schema *Schema, name string) {
	// An explicit comparison is tighter, and wins in either order.
	if size, ok := cue.SizedInts[name]; ok {
		if schema.Minimum == "" && schema.ExclusiveMinimum == "" {
			schema.Minimum = json.Number(size.Least)
		}
		if schema.Maximum == "" && schema.ExclusiveMaximum == "" {
			schema.Maximum = json.Number(size.Most)
		}
	}
}

// constant returns a literal as JSON, or nil for any other expression.
func constant(expression ast.Expr) json.RawMessage {
	switch node := expression.(type) {
	case *ast.ParenExpr:
		return constant(node.X)
	case *ast.UnaryExpr:
		if number := constant(node.X); node.Op == token.SUB && number != nil {
			return append(json.RawMessage("-"), number...)
		}
		return constant(node.X)
	case *ast.BasicLit:
		if node.Kind != token.STRING {
			return plainNumber(node)
		}
		text, err := literal.Unquote(node.Value)
		if err != nil {
			return nil
		}
		encoded, err := json.Marshal(text)
		if err != nil {
			return nil
		}
		return encoded
	}
	return nil
}

// plainNumber returns a number, boolean or null literal as JSON.
func plainNumber(node *ast.BasicLit) json.RawMessage {
	if json.Valid([]byte(node.Value)) {
		return json.RawMessage(node.Value)
	}
	var number literal.NumInfo
	if err := literal.ParseNum(node.Value, &number); err != nil {
		return nil
	}
	return json.RawMessage(number.String())
}

func patternOf(expression ast.Expr) string {
	var text string
	if encoded := constant(expression); encoded == nil || json.Unmarshal(encoded, &text) != nil {
		return cue.FormatLine(expression)
	}
	return text
}
