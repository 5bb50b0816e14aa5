package cue

import (
	"strings"

	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/token"
)

// SelectorChain is a selector chain rooted at an identifier. For context.status.workload, Name is context and Path is status,
// workload.
type SelectorChain struct {
	Name string
	// Path holds the leading literal selectors. It is empty for a bare identifier.
	Path     []string
	Position token.Pos
	// Hidden is set if an enclosing field or variable shadows the top-level name.
	Hidden bool
	// Always is set if the value is rendered unconditionally.
	Always bool

	expression ast.Expr
	// positions holds the positions of all selectors, literal or not.
	positions []token.Pos
	// optional is set if the expression has a fallback: it is in a disjunction, or compared with _|_.
	optional bool
	// alias is set if the expression is the entire value of a field or let.
	alias bool
}

// SelectorChains returns all selector chains in nodes.
func SelectorChains(nodes ...ast.Node) []SelectorChain {
	v := &selectorVisitor{names: map[string]int{}}
	v.walk(nodes...)
	return v.readings
}

// SelectorChainsOf returns the selector chains in nodes that are rooted at the given top-level name.
func SelectorChainsOf(name string, nodes ...ast.Node) []SelectorChain {
	var readings []SelectorChain
	for _, read := range SelectorChains(nodes...) {
		if read.Name == name && !read.Hidden {
			readings = append(readings, read)
		}
	}
	return readings
}

// mentions reports whether node refers to name.
func mentions(node ast.Node, name string) bool {
	for _, read := range SelectorChains(node) {
		if read.Name == name {
			return true
		}
	}
	return false
}

// SelectedFrom returns the fields that file selects as name.field. all is true if file declares name, or uses it
// without a literal selector.
func SelectedFrom(file *ast.File, name string) (fields map[string]bool, all bool) {
	fields, all = map[string]bool{}, fieldNamed(file, name) != nil
	for _, read := range SelectorChains(file) {
		switch {
		case read.Name != name:
		case len(read.Path) == 0:
			all = true
		default:
			fields[read.Path[0]] = true
		}
	}
	return fields, all
}

// selectorVisitor collects selector chains from an AST.
type selectorVisitor struct {
	readings []SelectorChain
	// names counts the enclosing structs and comprehensions that declare each name.
	names map[string]int
	// optional counts the enclosing expressions that have a fallback.
	optional int
	// conditional counts the enclosing nodes that may discard all or part of a value: comprehensions, conjunctions,
	// embeddings, selectors, calls such as len, and unrendered declarations.
	conditional int
}

func (v *selectorVisitor) walk(nodes ...ast.Node) {
	for _, node := range nodes {
		ast.Walk(node, v.enter, v.leave)
	}
}

func (v *selectorVisitor) enter(node ast.Node) bool {
	v.scope(node, 1)
	switch node := node.(type) {
	case *ast.Package, *ast.ImportDecl:
		return false
	case *ast.Field:
		switch node.Label.(type) {
		case *ast.Ident, *ast.BasicLit:
		default:
			v.walk(node.Label)
		}
		if node.Value != nil {
			v.declare(node.Value, isRendered(node))
		}
		return false
	case *ast.LetClause:
		v.declare(node.Expr, false)
		return false
	case *ast.ForClause:
		v.walk(node.Source)
		return false
	case *ast.Ident, *ast.SelectorExpr, *ast.IndexExpr:
		v.record(node.(ast.Expr), false)
		return false
	}
	return true
}

func (v *selectorVisitor) leave(node ast.Node) { v.scope(node, -1) }

// scope adjusts the counters on entering (delta 1) or leaving (delta -1) node.
func (v *selectorVisitor) scope(node ast.Node, delta int) {
	switch node := node.(type) {
	case *ast.BinaryExpr:
		if hasFallback(node) {
			v.optional += delta
		}
		if node.Op == token.AND { // the other operand may supply the value
			v.conditional += delta
		}
	case *ast.CallExpr:
		if acceptsIncomplete(node.Fun) {
			v.conditional += delta
		}
	case *ast.EmbedDecl: // the enclosing struct may supply the value
		v.conditional += delta
	case *ast.StructLit:
		for _, decl := range node.Elts {
			switch decl := decl.(type) {
			case *ast.Field:
				if label, ok := decl.Label.(*ast.Ident); ok { // a quoted label declares no identifier
					v.names[label.Name] += delta
				}
			case *ast.LetClause:
				v.names[decl.Ident.Name] += delta
			}
		}
	case *ast.Comprehension:
		v.conditional += delta
		for _, clause := range node.Clauses {
			switch clause := clause.(type) {
			case *ast.ForClause:
				for _, variable := range []*ast.Ident{clause.Key, clause.Value} {
					if variable != nil {
						v.names[variable.Name] += delta
					}
				}
			case *ast.LetClause:
				v.names[clause.Ident.Name] += delta
			}
		}
	}
}

// declare visits the value of a field or let.
func (v *selectorVisitor) declare(value ast.Expr, rendered bool) {
	if !rendered {
		v.conditional++
		defer func() { v.conditional-- }()
	}
	v.record(value, true)
}

// isRendered reports whether field is a regular field, which appears in the output.
func isRendered(field *ast.Field) bool {
	name, isIdentifier, err := ast.LabelName(field.Label)
	return err == nil && field.Constraint == token.ILLEGAL && !(isIdentifier && (strings.HasPrefix(name, "_") || strings.HasPrefix(name, "#")))
}

// record adds a selector chain, and visits its computed subexpressions.
func (v *selectorVisitor) record(expression ast.Expr, alias bool) {
	read, computed := parseSelectors(expression)
	if isSelection(expression) {
		v.conditional++
	}
	v.walk(computed...)
	if isSelection(expression) {
		v.conditional--
	}
	if read.Name == "" {
		return
	}
	read.Hidden, read.optional, read.alias = v.names[read.Name] > 0, v.optional > 0, alias
	read.Always = v.optional == 0 && v.conditional == 0 && read.isLiteral()
	v.readings = append(v.readings, read)
}

// isSelection reports whether expression is a selector or index expression.
func isSelection(expression ast.Expr) bool {
	switch expression.(type) {
	case *ast.SelectorExpr, *ast.IndexExpr:
		return true
	}
	return false
}

// acceptsIncomplete reports whether a function may ignore parts of its arguments, as builtins and the list and struct
// packages do.
func acceptsIncomplete(function ast.Expr) bool {
	selector, isImported := function.(*ast.SelectorExpr)
	if !isImported {
		return true
	}
	from, ok := selector.X.(*ast.Ident)
	return ok && (from.Name == "list" || from.Name == "struct")
}

// parseSelectors splits a chain such as context.outputs["db"].status. Name is empty if the root is not an identifier.
// computed holds the subexpressions that are neither identifiers nor literals.
func parseSelectors(expression ast.Expr) (read SelectorChain, computed []ast.Node) {
	switch node := expression.(type) {
	case *ast.Ident:
		read.Name, read.Position = node.Name, node.Pos()
	case *ast.ParenExpr:
		return parseSelectors(node.X)
	case *ast.SelectorExpr:
		read, computed = parseSelectors(node.X)
		label, _, err := ast.LabelName(node.Sel)
		read.addSelector(label, err == nil, node.Sel.Pos())
	case *ast.IndexExpr:
		read, computed = parseSelectors(node.X)
		label, literal := LiteralText(node.Index)
		if !literal {
			computed = append(computed, node.Index)
		}
		read.addSelector(label, literal, node.Index.Pos())
	default:
		computed = []ast.Node{expression}
	}
	read.expression = expression
	return read, computed
}

func (r *SelectorChain) addSelector(label string, literal bool, pos token.Pos) {
	if literal && r.isLiteral() {
		r.Path = append(r.Path, label)
	}
	r.positions = append(r.positions, pos)
}

// isLiteral reports whether all selectors are literal.
func (r *SelectorChain) isLiteral() bool { return len(r.Path) == len(r.positions) }

// hasFallback reports whether an expression tolerates a missing operand.
func hasFallback(binary *ast.BinaryExpr) bool {
	switch binary.Op {
	case token.OR:
		return true
	case token.EQL, token.NEQ:
		_, left := binary.X.(*ast.BottomLit)
		_, right := binary.Y.(*ast.BottomLit)
		return left || right
	}
	return false
}

// Reading is the former name of SelectorChain.
//
// Deprecated: use SelectorChain.
type Reading = SelectorChain

// Readings is the former name of SelectorChains.
//
// Deprecated: use SelectorChains.
func Readings(nodes ...ast.Node) []Reading { return SelectorChains(nodes...) }

// ReadingsOf is the former name of SelectorChainsOf.
//
// Deprecated: use SelectorChainsOf.
func ReadingsOf(name string, nodes ...ast.Node) []Reading { return SelectorChainsOf(name, nodes...) }
