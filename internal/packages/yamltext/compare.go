package yamltext

import (
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

// Identical reports whether the values are equal with their comments and anchors. Style and the order of fields do not count.
func Identical(a, b *yaml.Node) bool { return compare(a, b, true) }

// Equal reports whether the values are semantically equal.
func Equal(a, b *yaml.Node) bool { return compare(a, b, false) }

func compare(a, b *yaml.Node, strict bool) bool {
	if a == nil || b == nil || a == b {
		return a == b
	}
	if !strict {
		a, b = Flatten(Resolve(a)), Flatten(Resolve(b))
	}
	if a.Kind != b.Kind || len(a.Content) != len(b.Content) || strict && !sameCommentsAndAnchor(a, b) {
		return false
	}
	switch a.Kind {
	case yaml.ScalarNode:
		return sameScalar(a, b)
	case yaml.AliasNode:
		return a.Value == b.Value && compare(a.Alias, b.Alias, strict)
	case yaml.MappingNode:
		var inB func(string) (key, value *yaml.Node)
		for i := 0; i+1 < len(a.Content); i += 2 {
			key, value := b.Content[i], b.Content[i+1]
			if key.Value != a.Content[i].Value {
				if inB == nil {
					inB = Fields(b)
				}
				key, value = inB(a.Content[i].Value)
			}
			if key == nil || strict && !sameCommentsAndAnchor(a.Content[i], key) || !compare(a.Content[i+1], value, strict) {
				return false
			}
		}
		return true
	default:
		return slices.EqualFunc(a.Content, b.Content, func(a, b *yaml.Node) bool { return compare(a, b, strict) })
	}
}

func sameCommentsAndAnchor(a, b *yaml.Node) bool {
	return a.Anchor == b.Anchor && a.LineComment == b.LineComment && a.HeadComment == b.HeadComment && a.FootComment == b.FootComment
}

// oldBooleans are strings in YAML 1.2, and booleans for Kubernetes unless they are quoted.
var oldBooleans = []string{"y", "n", "yes", "no", "on", "off"}

func sameScalar(a, b *yaml.Node) bool {
	if a.Value == b.Value && a.Tag == b.Tag && a.Style == b.Style {
		return true
	}
	tag := a.ShortTag()
	switch {
	case tag != b.ShortTag():
		return false
	case a.Value != b.Value:
		return tag == yaml.NodeTagNull || tag == yaml.NodeTagBool && strings.EqualFold(a.Value, b.Value)
	default:
		return (a.Style == 0) == (b.Style == 0) || !slices.Contains(oldBooleans, strings.ToLower(a.Value))
	}
}

// Resolve returns the value that an alias stands for, and any other value as it is.
func Resolve(node *yaml.Node) *yaml.Node {
	if node != nil && node.Alias != nil {
		return node.Alias
	}
	return node
}

func isMergeKey(key *yaml.Node) bool { return key.Value == "<<" && key.ShortTag() == yaml.MergeTag }

// Flatten returns a mapping with the fields that it inherits through "<<" in place of that key.
func Flatten(node *yaml.Node) *yaml.Node {
	if node == nil || node.Kind != yaml.MappingNode {
		return node
	}
	at := slices.IndexFunc(node.Content, isMergeKey)
	if at < 0 || at%2 == 1 {
		return node
	}
	flat, parents := *node, node.Content[at+1:at+2]
	flat.Content = slices.Delete(slices.Clone(node.Content), at, at+2)
	if list := Resolve(parents[0]); list.Kind == yaml.SequenceNode {
		parents = list.Content
	}
	for _, parent := range parents {
		if parent = Flatten(Resolve(parent)); parent.Kind != yaml.MappingNode {
			return node
		}
		present := Fields(&yaml.Node{Content: flat.Content})
		for i := 0; i+1 < len(parent.Content); i += 2 {
			if key, _ := present(parent.Content[i].Value); key == nil {
				flat.Content = append(flat.Content, parent.Content[i], parent.Content[i+1])
			}
		}
	}
	return &flat
}

// Lookup returns the key and the value of a field, or nil if there is none.
func Lookup(mapping *yaml.Node, name string) (key, value *yaml.Node) {
	if mapping == nil {
		return nil, nil
	}
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		if mapping.Content[i].Value == name {
			return mapping.Content[i], mapping.Content[i+1]
		}
	}
	return nil, nil
}

// Fields returns a Lookup function for one mapping. It indexes large mappings for constant-time lookups.
func Fields(mapping *yaml.Node) func(name string) (key, value *yaml.Node) {
	const indexThreshold = 64
	if mapping == nil || len(mapping.Content) < indexThreshold {
		return func(name string) (key, value *yaml.Node) { return Lookup(mapping, name) }
	}
	index := make(map[string]int, len(mapping.Content)/2)
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		index[mapping.Content[i].Value] = i
	}
	return func(name string) (key, value *yaml.Node) {
		i, ok := index[name]
		if !ok {
			return nil, nil
		}
		return mapping.Content[i], mapping.Content[i+1]
	}
}

// Comments returns the comment lines in and around the values, sorted.
func Comments(nodes ...*yaml.Node) []string {
	var lines []string
	var collect func(nodes []*yaml.Node)
	collect = func(nodes []*yaml.Node) {
		for _, node := range nodes {
			if !sameCommentsAndAnchor(node, noKey) {
				lines = append(lines, commentLines(node.HeadComment, node.LineComment, node.FootComment)...)
			}
			collect(node.Content)
		}
	}
	collect(nodes)
	slices.Sort(lines)
	return lines
}

func commentLines(comments ...string) (lines []string) {
	for _, comment := range comments {
		for line := range strings.Lines(comment) {
			if line = strings.TrimSpace(line); line != "" && line[0] != '#' { // the encoder adds the # too
				lines = append(lines, "# "+line)
			} else if line != "" {
				lines = append(lines, line)
			}
		}
	}
	return lines
}
