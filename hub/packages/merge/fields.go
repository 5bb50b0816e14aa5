package merge

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/kustomize/kyaml/openapi"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/internal/origin"
	"wheelwright.dev/wheelwright/hub/packages/schema"
	"wheelwright.dev/wheelwright/internal/packages/mask"
	"wheelwright.dev/wheelwright/internal/packages/yamltext"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// merger merges the three states of one object. Values that a side does not have are nil.
type merger struct {
	*decisions
	// file and resource name the object in conflicts.
	file, resource string
	// secrets returns the values of the object that conflicts must not show. It may be nil.
	secrets func() mask.Values
	// keysAt replaces schema.ListKeys for objects without a schema. It may be nil.
	keysAt func(path string) [][]string
}

// lazySchema returns the schema of a value, or nil. Loading schemas is slow, and only lists that both sides changed need them.
type lazySchema func() *openapi.ResourceSchema

// document merges an object, and the comments before and after it, such as a licence. Base may be nil.
func (m merger) document(base, ours, theirs *content.Resource, getSchema lazySchema) *yaml.RNode {
	var baseNode, baseDocument *yaml.Node
	if base != nil {
		baseNode, baseDocument = base.YNode(), base.Document()
	}
	m.secrets = sync.OnceValue(func() mask.Values { return mask.ValuesOf(cmp.Or(baseNode, ours.YNode()), ours.YNode(), theirs.YNode()) })
	node := relink(m.value("", baseNode, ours.YNode(), theirs.YNode(), getSchema), map[string]*yaml.Node{})
	document := yaml.Node{}
	if ours.Document().Kind == yaml.DocumentNode && theirs.Document().Kind == yaml.DocumentNode && (base == nil || baseDocument != baseNode) {
		document = *m.withComments("", ours.Document(), baseDocument, ours.Document(), theirs.Document())
	} else if ours.Document().Kind == yaml.DocumentNode { // items of Lists have no document
		document = *ours.Document()
	}
	document.Kind, document.Content = yaml.DocumentNode, []*yaml.Node{node}
	return yaml.NewRNode(&document)
}

func (m merger) text(value *yaml.Node) string {
	if m.secrets == nil {
		return text(value, nil)
	}
	return text(value, m.secrets())
}

// value merges the values at a path.
func (m merger) value(path string, base, ours, theirs *yaml.Node, getSchema lazySchema) *yaml.Node {
	switch {
	case yamltext.Identical(base, theirs) || yamltext.Identical(ours, theirs):
		return ours
	case yamltext.Identical(base, ours):
		return theirs
	case isKind(yaml.AliasNode, base) || isKind(yaml.AliasNode, ours) || isKind(yaml.AliasNode, theirs):
		return m.alias(path, base, ours, theirs, getSchema)
	case isKind(yaml.MappingNode, ours, theirs) && (base == nil || base.Kind == yaml.MappingNode):
		return m.mapping(path, base, ours, theirs, getSchema)
	case m.purpose == unrender && isKind(yaml.MappingNode, base, ours) && theirs == nil: // the pipeline created the mapping, and we added to it
		if left := m.mapping(path, base, ours, &yaml.Node{}, getSchema); len(left.Content) > 0 {
			return left
		}
		return nil
	case isKind(yaml.SequenceNode, ours, theirs) && (base == nil || base.Kind == yaml.SequenceNode):
		if merged := m.list(path, base, ours, theirs, getSchema); merged != nil {
			return merged
		}
	}
	chosen := ours
	switch {
	case yamltext.Equal(base, theirs) || yamltext.Equal(ours, theirs):
	case yamltext.Equal(base, ours):
		chosen = theirs
	case m.takesTheirs(v1alpha1.Conflict{File: m.file, Resource: m.resource, Path: path, Base: m.text(base), Ours: m.text(ours), Theirs: m.text(theirs)}):
		chosen = theirs
	}
	if chosen == nil && ours != nil && base != nil && len(addedComments(base, ours)) > 0 {
		m.warn(m.file, m.resource, path, "upstream removed the value, and your comment went with it")
	}
	return m.withComments(path, chosen, base, ours, theirs)
}

func isKind(kind yaml.Kind, nodes ...*yaml.Node) bool {
	return !slices.ContainsFunc(nodes, func(node *yaml.Node) bool { return node == nil || node.Kind != kind })
}

// alias merges the expanded values of aliases. relink decides whether the result can remain an alias.
func (m merger) alias(path string, base, ours, theirs *yaml.Node, getSchema lazySchema) *yaml.Node {
	sides := []*yaml.Node{base, ours, theirs}
	for i, side := range sides {
		if isKind(yaml.AliasNode, side) {
			sides[i] = expand(side)
		}
	}
	merged := m.value(path, sides[0], sides[1], sides[2], getSchema)
	form := ours
	if base != nil && ours != nil && base.Kind == ours.Kind && base.Value == ours.Value {
		form = theirs
	}
	if merged == nil || !isKind(yaml.AliasNode, form) {
		return merged
	}
	return m.withComments(path, &yaml.Node{Kind: yaml.AliasNode, Value: form.Value, Alias: merged}, base, ours, theirs)
}

// mapping merges field by field.
func (m merger) mapping(path string, base, ours, theirs *yaml.Node, getSchema lazySchema) *yaml.Node {
	if inherits(base) || inherits(ours) || inherits(theirs) {
		return m.inheriting(path, base, ours, theirs, getSchema)
	}
	merged := *m.withComments(path, ours, base, ours, theirs)
	merged.Content = nil
	inBase, inOurs, inTheirs := yamltext.Fields(base), yamltext.Fields(ours), yamltext.Fields(theirs)
	for _, name := range mergeOrder(fieldNames(base), fieldNames(ours), fieldNames(theirs)) {
		baseKey, baseValue := inBase(name)
		oursKey, oursValue := inOurs(name)
		theirsKey, theirsValue := inTheirs(name)
		fieldPath := join(path, name)
		if value := m.value(fieldPath, baseValue, oursValue, theirsValue, func() *openapi.ResourceSchema { return schema.Field(getSchema(), name) }); value != nil {
			merged.Content = append(merged.Content, m.withComments(fieldPath, cmp.Or(oursKey, theirsKey), baseKey, oursKey, theirsKey), value)
		}
	}
	return &merged
}

func inherits(mapping *yaml.Node) bool { return yamltext.Flatten(mapping) != mapping }

// inheriting merges mappings that use "<<" by expanding the inherited fields. It keeps the merge key if the result is
// equivalent.
func (m merger) inheriting(path string, base, ours, theirs *yaml.Node, getSchema lazySchema) *yaml.Node {
	flatten := func(mapping *yaml.Node) *yaml.Node {
		flat := yamltext.Flatten(mapping)
		for i := 0; flat != mapping && i < len(flat.Content); i++ {
			if i >= len(mapping.Content)-2 { // the inherited fields come last
				flat.Content[i] = expand(flat.Content[i])
			}
		}
		return flat
	}
	flat := m.mapping(path, flatten(base), flatten(ours), flatten(theirs), getSchema)
	_, inBase := yamltext.Lookup(base, "<<")
	key, inOurs := yamltext.Lookup(ours, "<<")
	_, inTheirs := yamltext.Lookup(theirs, "<<")
	quiet := merger{decisions: &decisions{action: m.action}}
	parent := quiet.value(path, inBase, inOurs, inTheirs, getSchema)
	if key == nil || parent == nil {
		return flat
	}
	short := *flat
	short.Content = []*yaml.Node{key, parent}
	for i := 0; i < len(flat.Content); i += 2 {
		ownOurs, _ := yamltext.Lookup(ours, flat.Content[i].Value)
		ownTheirs, _ := yamltext.Lookup(theirs, flat.Content[i].Value)
		if ownOurs != nil || ownTheirs != nil {
			short.Content = append(short.Content, flat.Content[i:i+2]...)
		}
	}
	if yamltext.Equal(&short, flat) {
		return &short
	}
	return flat
}

// list merges element by element. It returns nil if the elements have no unique keys or all three sides order them
// differently. The caller then treats the list as atomic.
func (m merger) list(path string, base, ours, theirs *yaml.Node, getSchema lazySchema) *yaml.Node {
	choices := schema.ListKeys(getSchema())
	if m.keysAt != nil {
		choices = m.keysAt(path)
	}
	var indexes [3]map[string]*yaml.Node
	var orders [3][]string
	chosen := slices.IndexFunc(choices, func(keys []string) bool {
		for i, side := range []*yaml.Node{base, ours, theirs} {
			indexes[i], orders[i] = indexElements(side, keys)
			if indexes[i] == nil {
				return false
			}
		}
		return true
	})
	if chosen < 0 || !sameOrder(orders[0], orders[1]) && !sameOrder(orders[0], orders[2]) && !sameOrder(orders[1], orders[2]) {
		return nil
	}
	merged := *m.withComments(path, ours, base, ours, theirs)
	merged.Content = nil
	for _, id := range mergeOrder(orders[0], orders[1], orders[2]) {
		label := elementID(cmp.Or(indexes[1][id], indexes[0][id], indexes[2][id]), choices[chosen], true)
		value := m.value(path+"["+label+"]", indexes[0][id], indexes[1][id], indexes[2][id], func() *openapi.ResourceSchema { return schema.Elements(getSchema()) })
		if value != nil {
			merged.Content = append(merged.Content, value)
		}
	}
	return &merged
}

// indexElements indexes the elements of a list by key. It returns nil if a key is missing or duplicated.
func indexElements(list *yaml.Node, keys []string) (map[string]*yaml.Node, []string) {
	index := map[string]*yaml.Node{}
	var order []string
	if list == nil {
		return index, nil
	}
	for _, element := range list.Content {
		id := elementID(element, keys, false)
		if _, ok := index[id]; ok || id == "" {
			return nil, nil
		}
		index[id] = element
		order = append(order, id)
	}
	return index, order
}

// elementID formats the keys of an element, as in name=web. If label is set, the ID is for display in a path and
// includes a function's full image.
func elementID(element *yaml.Node, keys []string, label bool) string {
	if element = yamltext.Flatten(yamltext.Resolve(element)); element.Kind != yaml.MappingNode {
		return ""
	}
	var parts []string
	for _, key := range keys {
		field := strings.TrimSuffix(key, anyVersion)
		if _, value := yamltext.Lookup(element, field); value != nil && field != key && !label {
			parts = append(parts, field+"="+functionName(yamltext.Resolve(value).Value))
		} else if value != nil {
			parts = append(parts, field+"="+yamltext.Resolve(value).Value)
		}
	}
	return strings.Join(parts, ",")
}

// withComments returns the node with the comments and anchor of the side that changed them. Ours wins if both did.
func (m merger) withComments(path string, node, base, ours, theirs *yaml.Node) *yaml.Node {
	if node == nil || ours == nil || theirs == nil {
		return node
	}
	base = cmp.Or(base, &yaml.Node{})
	comment := func(base, ours, theirs string) string {
		if ours == base {
			return theirs
		}
		if theirs != base && theirs != ours && origin.Strip(theirs) != "" && origin.Strip(theirs) != origin.Strip(base) {
			m.warn(m.file, m.resource, path, "both changed a comment, and yours stays instead of "+theirs)
		}
		return ours
	}
	merged := *node
	merged.HeadComment = comment(base.HeadComment, ours.HeadComment, theirs.HeadComment)
	merged.LineComment = comment(base.LineComment, ours.LineComment, theirs.LineComment)
	merged.FootComment = comment(base.FootComment, ours.FootComment, theirs.FootComment)
	if merged.Kind != yaml.AliasNode {
		if merged.Anchor = ours.Anchor; ours.Anchor == base.Anchor {
			merged.Anchor = theirs.Anchor
		}
	}
	return &merged
}

// addedComments returns the comment lines that are in after but not in before, ignoring origins.
func addedComments(before, after *yaml.Node) []string {
	known := sets.New("")
	for _, line := range yamltext.Comments(before) {
		known.Insert(origin.Strip(line))
	}
	var added []string
	for _, line := range yamltext.Comments(after) {
		if line = origin.Strip(line); !known.Has(line) {
			added = append(added, line)
		}
	}
	return added
}

// mergeOrder returns the names of both sides in their order, or in ours if we reordered them. A name that only the
// other side has is inserted after its predecessor on that side.
func mergeOrder(base, ours, theirs []string) []string {
	if slices.Equal(ours, theirs) {
		return ours
	}
	first, second := ours, theirs
	if sameOrder(ours, base) && !sameOrder(theirs, base) {
		first, second = theirs, ours
	}
	positions := make(map[string]int, len(first))
	for i, name := range first {
		positions[name] = i + 1
	}
	followers, after := make([][]string, len(first)+1), 0 // indexed by the predecessor's position, or 0 if there is none
	for _, name := range second {
		if position, known := positions[name]; known {
			after = position
		} else {
			followers[after] = append(followers[after], name)
		}
	}
	merged := followers[0]
	for i, name := range first {
		merged = append(append(merged, name), followers[i+1]...)
	}
	return merged
}

// sameOrder reports whether the names common to a and b are in the same order.
func sameOrder(a, b []string) bool {
	return slices.Equal(a, b) || slices.Equal(common(a, b), common(b, a))
}

// common returns the names that are also in others.
func common(names, others []string) []string {
	known := sets.New(others...)
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !known.Has(name) })
}
