package yamltext

import (
	"slices"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

// entry is a field of a mapping, or an element of a list.
type entry struct{ key, value *yaml.Node }

// noKey is the key of list elements.
var noKey = &yaml.Node{}

func entriesOf(node *yaml.Node) []entry {
	entries := make([]entry, 0, len(node.Content))
	for i, value := range node.Content {
		if node.Kind != yaml.MappingNode {
			entries = append(entries, entry{noKey, value})
		} else if i%2 == 1 {
			entries = append(entries, entry{node.Content[i-1], value})
		}
	}
	return entries
}

// name returns the key that matches an entry across a change.
func (e entry) name() string {
	if e.key != noKey {
		return e.key.Value
	}
	fields := e.value
	if _, metadata := Lookup(fields, "metadata"); metadata != nil {
		fields = metadata
	}
	if _, name := Lookup(fields, "name"); name != nil {
		return name.Value
	}
	if len(fields.Content) > 1 {
		return fields.Content[1].Value
	}
	return fields.Value
}

// step is an entry to write, and the position of the old entry whose text it gets, or -1.
type step struct {
	entry
	from int
}

// align returns the wanted entries in the order to write them. Fields keep their old order, and new ones follow their predecessors.
func align(old []entry, want *yaml.Node) []step {
	wanted := entriesOf(want)
	steps := make([]step, 0, len(wanted))
	if len(wanted) >= len(old) && slices.EqualFunc(old, wanted[:len(old)], func(a, b entry) bool { return a.name() == b.name() }) {
		for i, entry := range wanted { // the usual case, which needs no index
			if i >= len(old) {
				i = -1
			}
			steps = append(steps, step{entry, i})
		}
		return steps
	}
	positions := make(map[string][]int, len(old))
	for i, entry := range old {
		positions[entry.name()] = append(positions[entry.name()], i)
	}
	used := make([]bool, len(old))
	for _, entry := range wanted {
		from := -1
		if found := positions[entry.name()]; len(found) > 0 {
			from, positions[entry.name()], used[found[0]] = found[0], found[1:], true
		}
		steps = append(steps, step{entry, from})
	}
	if want.Kind != yaml.MappingNode {
		for i := range min(len(steps), len(old)) {
			if steps[i].from < 0 && !used[i] {
				steps[i].from = i
			}
		}
		return steps
	}
	groups, last := make([][]step, len(old)+1), 0
	for _, step := range steps {
		if step.from >= 0 {
			last = step.from + 1
		}
		groups[last] = append(groups[last], step)
	}
	return slices.Concat(groups...)
}
