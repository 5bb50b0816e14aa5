package cue

import (
	"slices"
	"strconv"
	"strings"

	"cuelang.org/go/cue/ast"
	"cuelang.org/go/cue/token"
)

// Reference is a value that an output reads from another output's live object.
type Reference struct {
	// Output is the name of the referenced output, or "" if it is computed.
	Output string
	// Path of the value as written, such as context.outputs.db.status.exports.host.
	Path string
}

// Sighting is an occurrence of a Reference in a definition.
type Sighting struct {
	Reference
	Position string
	// Optional is set if the reference has a fallback: it is in a disjunction, or compared with _|_.
	Optional bool

	// positions holds the positions of the selectors that can fail.
	positions []token.Pos
}

// References finds a definition's direct and indirect references to live objects.
type References struct {
	// the declared parameters are the fields and lets at the top level of all files.
	declared map[string][]ast.Node
	// aliases maps names to the context paths that they refer to.
	aliases map[string][]string
}

// contextName is the field that holds the injected context.
const contextName = "context"

// NewReferences indexes the declarations of a definition's files.
func NewReferences(forms []Form) *References {
	r := &References{declared: map[string][]ast.Node{}, aliases: map[string][]string{contextName: {}}}
	named := map[string]ast.Expr{}
	for _, form := range forms {
		for _, decl := range form.Syntax.Decls {
			switch decl := decl.(type) {
			case *ast.Field:
				if label, ok := decl.Label.(*ast.Ident); ok {
					r.declared[label.Name] = append(r.declared[label.Name], decl)
					named[label.Name] = decl.Value
				}
			case *ast.LetClause:
				r.declared[decl.Ident.Name] = append(r.declared[decl.Ident.Name], decl)
			}
		}
		ast.Walk(form.Syntax, func(node ast.Node) bool {
			if let, ok := node.(*ast.LetClause); ok {
				named[let.Ident.Name] = let.Expr
			}
			return true
		}, nil)
	}
	for before := 0; before < len(r.aliases); { // aliases can refer to other aliases
		before = len(r.aliases)
		for name, expression := range named {
			read, _ := parseSelectors(expression)
			if prefix, ok := r.aliases[read.Name]; ok && read.isLiteral() && name != contextName {
				r.aliases[name] = slices.Concat(prefix, read.Path)
			}
		}
	}
	return r
}

// In returns the references in nodes and, transitively, in the declarations that they use.
func (r *References) In(nodes ...ast.Node) []Sighting {
	search := &referenceSearch{References: r, visited: map[string]bool{}}
	search.visit(false, nodes...)
	return search.found
}

// referenceSearch holds the state of one call of In.
type referenceSearch struct {
	*References
	found   []Sighting
	visited map[string]bool
}

// visit searches nodes. optional is set if they were reached through an expression with a fallback.
func (s *referenceSearch) visit(optional bool, nodes ...ast.Node) {
	for _, read := range SelectorChains(nodes...) {
		prefix, isContext := s.aliases[read.Name]
		path := slices.Concat(prefix, read.Path)
		if isContext && read.alias && read.isLiteral() && len(path) < 2 {
			continue // an alias for all outputs reads none of them
		}
		read.optional = read.optional || optional
		if !s.visited[read.Name] {
			s.visited[read.Name] = true
			s.visit(read.optional, s.declared[read.Name]...)
		}
		if !isContext || len(path) == 0 || path[0] != "outputs" && path[0] != "status" {
			continue
		}
		ref := Sighting{Position: FormatPosition(read.Position), Optional: read.optional, positions: read.positions}
		if len(prefix) == 0 {
			ref.positions = read.positions[1:] // context.outputs itself always exists
		}
		ref.Path = contextPath(prefix) + strings.TrimPrefix(FormatLine(read.expression), read.Name)
		if len(path) > 1 {
			ref.Output = path[1]
		}
		s.found = append(s.found, ref)
	}
}

// contextPath formats a context path as a CUE expression.
func contextPath(path []string) string {
	text := contextName
	for _, label := range path {
		if ast.IsValidIdent(label) {
			text += "." + label
		} else {
			text += "[" + strconv.Quote(label) + "]"
		}
	}
	return text
}
