package offline

import (
	"encoding/json"
	"strings"

	cuelang "cuelang.org/go/cue"
	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/token"

	"wheelwright.dev/wheelwright/shared/cue"
)

// maxSchemaDepth stops the recursion for self-referential definitions.
const maxSchemaDepth = 12

// schemaReader describes CUE values as JSON Schema.
type schemaReader struct {
	// closed is set if undeclared fields are rejected.
	closed bool
	depth  int
}

// read describes a value. resolved is the same value, evaluated with sampleContext.
func (r schemaReader) read(value, resolved cuelang.Value) *Schema {
	r.depth++
	schema := &Schema{Description: describe(value)}
	if r.depth > maxSchemaDepth {
		return schema
	}
	expression := expressionOf(value)
	if alternatives := alternativesIn(expression, false); len(alternatives) > 1 {
		r.readAlternatives(schema, value, alternatives)
		r.readDefault(schema, value, resolved)
		if schema.Type == nil && schema.AnyOf == nil {
			schema.Type = typeOf(value.IncompleteKind())
		}
		return schema
	}
	schema.Type = typeOf(value.IncompleteKind())
	if operator, parts := value.Eval().Expr(); operator == cuelang.OrOp { // a disjunction of structs, which expressionOf does not expose
		for _, part := range parts {
			schema.AnyOf = append(schema.AnyOf, r.read(part, part))
		}
		return schema
	}
	constrain(schema, expression)
	// Use the whole struct or list, since a conjunct has only its own fields.
	switch value.IncompleteKind() {
	case cuelang.StructKind:
		r.readFields(schema, value, resolved)
	case cuelang.ListKind:
		r.readItems(schema, value, resolved)
	}
	if value.IncompleteKind()&(cuelang.StructKind|cuelang.ListKind) == 0 { // skip the implicit default of an open list
		r.readDefault(schema, value, resolved)
	}
	return schema
}

func (r schemaReader) readFields(schema *Schema, value, resolved cuelang.Value) {
	fields, err := value.Fields(cuelang.Optional(true))
	if err != nil {
		return
	}
	for fields.Next() {
		selector := fields.Selector()
		name := selector.Unquoted()
		concrete := resolved.LookupPath(cuelang.MakePath(selector))
		if schema.Properties == nil {
			schema.Properties = map[string]*Schema{}
		}
		schema.Properties[name] = r.read(fields.Value(), concrete)
		schema.order = append(schema.order, name)
		if constraint := selector.ConstraintType(); constraint == cuelang.RequiredConstraint ||
			constraint != cuelang.OptionalConstraint && concrete.Validate(cuelang.Concrete(true)) != nil {
			schema.Required = append(schema.Required, name)
		}
	}
	others := cuelang.MakePath(cuelang.AnyString)
	switch rest := value.LookupPath(others); {
	case rest.Exists() && rest.IncompleteKind() != cuelang.TopKind:
		schema.AdditionalProperties = r.read(rest, resolved.LookupPath(others))
	case r.closed && !value.Allows(cuelang.AnyString):
		schema.AdditionalProperties = false
	}
}

func (r schemaReader) readItems(schema *Schema, value, resolved cuelang.Value) {
	if items, err := value.List(); err == nil {
		for items.Next() {
			schema.PrefixItems = append(schema.PrefixItems, r.read(items.Value(), items.Value()))
		}
	}
	each := cuelang.MakePath(cuelang.AnyIndex)
	if item := value.LookupPath(each); item.Exists() && item.IncompleteKind() != cuelang.TopKind {
		schema.Items = r.read(item, resolved.LookupPath(each))
	}
}

// readDefault records the default of a disjunction.
func (r schemaReader) readDefault(schema *Schema, value, resolved cuelang.Value) {
	if decided, ok := value.Default(); ok && decided.IsConcrete() && schema.Const == nil {
		if encoded, err := decided.MarshalJSON(); err == nil {
			schema.Default, schema.defaultText = json.RawMessage(encoded), string(encoded)
			return
		}
	}
	if concrete, ok := resolved.Default(); ok && concrete.IsConcrete() {
		schema.defaultText = defaultSource(value)
	}
}

// defaultSource returns the source text of the default alternative.
func defaultSource(value cuelang.Value) string {
	text := ""
	ast.Walk(value.Syntax(cuelang.Raw()), func(node ast.Node) bool {
		if unary, ok := node.(*ast.UnaryExpr); ok && unary.Op == token.MUL && text == "" {
			text = cue.FormatLine(unary.X)
		}
		return text == ""
	}, nil)
	return text
}

// describe returns the comment of a field on one line. It unwraps KubeVela's +usage= marker and drops other markers.
func describe(value cuelang.Value) string {
	var lines []string
	for _, group := range value.Doc() {
		for _, line := range strings.Split(group.Text(), "\n") {
			line = strings.TrimPrefix(strings.TrimSpace(line), "+usage=")
			if line != "" && !strings.HasPrefix(line, "+") {
				lines = append(lines, line)
			}
		}
	}
	return strings.Join(lines, " ")
}
