package render

import (
	"fmt"
	"strconv"
	"strings"
)

// generator derives CUE from fuzzer bytes. Its objects are small and similar, so that patches often match.
type generator struct {
	choices []byte
	// comments, if any, are emitted before fields.
	comments []string
	// plain restricts the output to JSON values.
	plain bool
}

var (
	fuzzKeys     = []string{"a", "b", "name", "list", "spec", "with-dash", "#hash", "if"}
	fuzzScalars  = []string{"1", "2", `"x"`, `"y"`, "true", "null"}
	fuzzDefaults = []string{"*1 | int", `*"x" | string`, "*true | bool", "[...]", "[...{a: 1}]", "{...}", "int", "context.name"}
	fuzzComments = []string{"", "", "", "// +patchKey=name", "// +patchKey=a.b,name", "// +patchKey=", "// +patchStrategy=retainKeys", "// +patchStrategy=replace",
		"// +patchStrategy=jsonMergePatch", "// +patchStrategy=jsonPatch", "// +patchStrategy=open", "// +patchKey=name\n// +patchStrategy=replace"}
)

func (g *generator) pick(from []string) string { return from[g.next(len(from))] }

func (g *generator) next(n int) int {
	if len(g.choices) == 0 {
		return 0
	}
	choice := int(g.choices[0])
	g.choices = g.choices[1:]
	return choice % n
}

func (g *generator) value(depth int) string {
	switch kind := g.next(8); {
	case kind < 2 && depth > 0:
		return g.object(depth)
	case kind < 4 && depth > 0:
		return g.list(depth)
	case kind == 4 && !g.plain:
		return g.pick(fuzzDefaults)
	}
	return g.pick(fuzzScalars)
}

func (g *generator) object(depth int) string {
	var text strings.Builder
	text.WriteString("{\n")
	taken := map[string]bool{}
	for range g.next(4) + 1 {
		key := g.pick(fuzzKeys)
		if taken[key] {
			continue
		}
		taken[key] = true
		if len(g.comments) > 0 {
			text.WriteString(g.pick(g.comments) + "\n")
		}
		fmt.Fprintf(&text, "%s: %s\n", strconv.Quote(key), g.value(depth-1))
	}
	text.WriteString("}")
	return text.String()
}

// list often generates named objects, like most Kubernetes lists.
func (g *generator) list(depth int) string {
	var items []string
	named := g.next(2) == 0
	for range g.next(4) {
		if named {
			items = append(items, fmt.Sprintf("{name: %s, v: %s}", g.pick([]string{`"x"`, `"y"`, `"z"`, `"w"`}), g.value(depth-2)))
			continue
		}
		items = append(items, g.value(depth-1))
	}
	return "[" + strings.Join(items, ", ") + "]"
}
