package cue

import (
	"fmt"
	"slices"
	"strings"

	"cuelang.org/go/cue/ast"
)

// chain describes which live objects a definition's outputs read. These dependencies order the outputs (KEP-2.10).
type chain struct {
	// reads lists the outputs that are read. all is set if an output name is computed.
	reads []string
	all   bool
	// byPosition indexes each reference by the positions of its selectors.
	byPosition map[string]Reference
	// grouped is set if each entry of outputs is wrapped in its own list. Otherwise one unresolved conditional entry
	// would make the whole list incomplete.
	grouped bool
	// names holds the literal entry names if outputs is a list literal.
	names []string
}

// Reads returns the names of the outputs whose live objects affect rendering; all is true if any output may be read. A
// definition that reads none renders independently of live state.
func (t *Template) Reads() (names []string, all bool) {
	return t.source.chain.reads, t.source.chain.all
}

func readChain(forms []Form) chain {
	references := NewReferences(forms)
	c := chain{byPosition: map[string]Reference{}}
	var lists []*ast.ListLit
	for _, form := range forms {
		field := fieldNamed(form.Syntax, "outputs")
		if field == nil {
			continue
		}
		list, _ := field.Value.(*ast.ListLit)
		lists = append(lists, list)
		for _, ref := range references.In(field.Value) {
			c.all = c.all || ref.Output == ""
			c.reads = append(c.reads, ref.Output)
			for _, pos := range ref.positions {
				position := FormatPosition(pos)
				if known, ok := c.byPosition[position]; !ok || len(known.Path) < len(ref.Path) {
					c.byPosition[position] = ref.Reference
				}
			}
		}
	}
	slices.Sort(c.reads)
	c.reads = slices.DeleteFunc(slices.Compact(c.reads), func(name string) bool { return name == "" })
	if len(lists) == 1 && lists[0] != nil && c.hasReferences() {
		c.readList(forms, lists[0])
	}
	return c
}

func (c *chain) readList(forms []Form, list *ast.ListLit) {
	for _, entry := range list.Elts {
		_, conditional := entry.(*ast.Comprehension)
		c.grouped = c.grouped || conditional
		c.names = append(c.names, NameOfEntry(entry))
		if _, open := entry.(*ast.Ellipsis); open {
			c.grouped, c.names = false, nil
			return
		}
	}
	for _, form := range forms {
		// Expressions that refer to outputs expect the ungrouped list.
		c.grouped = c.grouped && !mentions(form.Syntax, "outputs")
	}
}

// hasReferences reports whether any output reads a live object.
func (c *chain) hasReferences() bool { return c.all || len(c.reads) > 0 }

// complete initializes context.outputs and context.status, so that a lookup fails on the missing output and not on the
// whole map.
func (c *chain) complete(context Context) Context {
	if !c.hasReferences() {
		return context
	}
	if context.Outputs == nil {
		context.Outputs = map[string]map[string]any{}
	}
	if context.Status == nil {
		context.Status = map[string]map[string]any{}
	}
	return context
}

// NameOfEntry returns the literal name of an entry of outputs, or "".
func NameOfEntry(entry ast.Expr) string {
	if conditional, ok := entry.(*ast.Comprehension); ok {
		entry, _ = conditional.Value.(*ast.StructLit)
	}
	lit, ok := entry.(*ast.StructLit)
	if !ok || lit == nil {
		return ""
	}
	if len(lit.Elts) == 1 { // if condition {{name: ...}}
		if embedded, ok := lit.Elts[0].(*ast.EmbedDecl); ok {
			return NameOfEntry(embedded.Expr)
		}
	}
	if field := fieldNamed(&ast.File{Decls: lit.Elts}, "name"); field != nil {
		return textOf(field.Value)
	}
	return ""
}

// group wraps each entry of outputs in its own list.
func group(file *ast.File) {
	field := fieldNamed(file, "outputs")
	if field == nil {
		return
	}
	list, ok := field.Value.(*ast.ListLit)
	if !ok {
		return
	}
	for i, entry := range list.Elts {
		list.Elts[i] = &ast.ListLit{Lbrack: entry.Pos(), Elts: []ast.Expr{entry}, Rbrack: entry.End()}
	}
}

// checkCycles reports outputs that wait for each other and so can never be rendered.
func checkCycles(entries []outputEntry) []Problem {
	waits := map[string][]string{}
	for _, entry := range entries {
		for _, reference := range entry.Waits {
			waits[entry.Name] = append(waits[entry.Name], reference.Output)
		}
	}
	cycle := FindCycle(waits)
	if cycle == nil {
		return nil
	}
	problem := Problem{Path: cycle[0], Message: CycleMessage(cycle)}
	for _, entry := range entries {
		if entry.Name == cycle[0] {
			problem.Position = FormatPosition(entry.value.Pos())
		}
	}
	return []Problem{problem}
}

// CycleMessage describes a dependency cycle between outputs.
func CycleMessage(cycle []string) string {
	if len(cycle) == 1 {
		return fmt.Sprintf("output %s reads its own live object and cannot be rendered before that exists: "+
			"give a default, as in *context.outputs... | \"\"", cycle[0])
	}
	return fmt.Sprintf("outputs read each other's live objects and none can be rendered first: %s",
		strings.Join(append(slices.Clone(cycle), cycle[0]), " reads "))
}

// FindCycle returns the nodes of a cycle in the graph, or nil.
func FindCycle(edges map[string][]string) []string {
	done := map[string]bool{}
	var path []string
	var visit func(name string) []string
	visit = func(name string) []string {
		if i := slices.Index(path, name); i >= 0 {
			return slices.Clone(path[i:])
		}
		if done[name] {
			return nil
		}
		done[name] = true
		path = append(path, name)
		for _, next := range edges[name] {
			if cycle := visit(next); cycle != nil {
				return cycle
			}
		}
		path = path[:len(path)-1]
		return nil
	}
	for _, name := range sortedKeys(edges) {
		if cycle := visit(name); cycle != nil {
			return cycle
		}
	}
	return nil
}

// CircleMessage is the former name of CycleMessage.
//
// Deprecated: use CycleMessage.
func CircleMessage(cycle []string) string { return CycleMessage(cycle) }

// FindCircle is the former name of FindCycle.
//
// Deprecated: use FindCycle.
func FindCircle(edges map[string][]string) []string { return FindCycle(edges) }
