package merge

import (
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/internal/packages/mask"
	"wheelwright.dev/wheelwright/internal/packages/yamltext"
)

func fieldNames(mapping *yaml.Node) []string {
	if mapping == nil {
		return nil
	}
	names := make([]string, 0, len(mapping.Content)/2)
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		names = append(names, mapping.Content[i].Value)
	}
	return names
}

// relink returns a merged value in which every alias refers to an earlier anchor with the value that the alias should have. Other
// aliases are replaced by that value.
func relink(node *yaml.Node, anchors map[string]*yaml.Node) *yaml.Node {
	if node.Kind == yaml.AliasNode {
		linked := *node
		if anchor := anchors[node.Value]; yamltext.Equal(anchor, node.Alias) {
			linked.Alias = anchor
			return &linked
		}
		linked = *expand(node)
		linked.HeadComment, linked.LineComment, linked.FootComment = node.HeadComment, node.LineComment, node.FootComment
		return &linked
	}
	delete(anchors, node.Anchor)
	linked := node
	for i, child := range node.Content {
		if child = relink(child, anchors); child == node.Content[i] {
			continue
		}
		if linked == node {
			copied := *node
			linked, copied.Content = &copied, slices.Clone(node.Content)
		}
		linked.Content[i] = child
	}
	if node.Anchor != "" {
		anchors[node.Anchor] = linked
	}
	return linked
}

// expand returns a copy of a value without anchors, aliases and comments.
func expand(node *yaml.Node) *yaml.Node {
	node = yamltext.Flatten(yamltext.Resolve(node))
	expanded := &yaml.Node{Kind: node.Kind, Style: node.Style, Tag: node.Tag, Value: node.Value}
	for _, child := range node.Content {
		expanded.Content = append(expanded.Content, expand(child))
	}
	return expanded
}

// join appends a field to a path. Names with dots or brackets are quoted.
func join(path, name string) string {
	if strings.ContainsAny(name, ".[]") {
		return path + `["` + name + `"]`
	}
	if path == "" {
		return name
	}
	return path + "." + name
}

// text formats a value as YAML without comments. It masks Secret data, because conflicts and warnings appear in
// statuses and the dashboard.
func text(node *yaml.Node, secrets mask.Values) string {
	if node == nil {
		return ""
	}
	node = expand(node)
	if secrets.Mask(node); node.Kind == yaml.ScalarNode {
		return node.Value
	}
	written, err := yaml.NewRNode(node).String()
	if err != nil {
		return ""
	}
	return strings.TrimSuffix(written, "\n")
}

func objectText(object *yaml.Node) string { return text(object, mask.ValuesOf(object)) }
