package function

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/filters/fsslice"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

// setString makes a node a string. Unlike kyaml's setters, it keeps the comments and the anchor.
func setString(node *yaml.Node, text string) {
	if node.Kind == yaml.ScalarNode && node.Value == text && node.ShortTag() == yaml.NodeTagString {
		return
	}
	if node.Kind != yaml.ScalarNode || node.Style&yaml.TaggedStyle != 0 {
		node.Style = 0
	}
	node.Kind, node.Tag, node.Value, node.Alias, node.Content = yaml.ScalarNode, yaml.NodeTagString, text, nil, nil
	if node.Style == 0 && isAmbiguous(text) {
		node.Style = yaml.DoubleQuotedStyle
	}
}

// isAmbiguous reports whether a YAML 1.1 parser, such as kubectl's, would read the text as a boolean or a number.
// kyaml's check is slow, so a cheap filter runs first.
func isAmbiguous(text string) bool {
	const longestWord = len("false")
	return text != "" && (text[0] <= '9' || len(text) <= longestWord && strings.Contains("ynotf~", strings.ToLower(text[:1]))) && yaml.IsValueNonString(text)
}

// entry returns the value of a key of a mapping, or nil.
func entry(mapping *yaml.Node, key string) *yaml.Node {
	if mapping == nil {
		return nil
	}
	mapping = cmp.Or(mapping.Alias, mapping)
	for i := 0; mapping.Kind == yaml.MappingNode && i+1 < len(mapping.Content); i += 2 {
		if mapping.Content[i].Value == key {
			return mapping.Content[i+1]
		}
	}
	return nil
}

// entryText returns the text of the value of a key of a mapping, or "".
func entryText(mapping *yaml.Node, key string) string {
	if value := entry(mapping, key); value != nil {
		return cmp.Or(value.Alias, value).Value
	}
	return ""
}

// setEntry sets a key of a mapping to a string.
func setEntry(mapping *yaml.Node, key, text string) error {
	if mapping = cmp.Or(mapping.Alias, mapping); mapping.Kind != yaml.MappingNode {
		return fmt.Errorf("cannot set %s in a value that is not a mapping", key)
	}
	value := entry(mapping, key)
	if value == nil {
		value = &yaml.Node{}
		mapping.Content = append(mapping.Content, stringNode(key), value)
	}
	if value.Alias == nil || value.Alias.Value != text {
		setString(value, text)
	}
	return nil
}

func stringNode(text string) *yaml.Node {
	node := &yaml.Node{}
	setString(node, text)
	return node
}

// visitFields calls visit for each field of the object that the specs match. Created fields have the given node kind.
func visitFields(item *content.Resource, specs types.FsSlice, kind yaml.Kind, visit func(*yaml.Node) error) error {
	filter := fsslice.Filter{FsSlice: specs, CreateKind: kind, SetValue: func(field *yaml.RNode) error {
		if field.IsTaggedNull() {
			return nil
		}
		return visit(field.YNode())
	}}
	if kind == yaml.MappingNode {
		filter.CreateTag = yaml.NodeTagMap
	}
	if _, err := filter.Filter(item.RNode); err != nil {
		return fmt.Errorf("%s: %w", item.Place(), err)
	}
	return nil
}

// additionalFields returns the fields that a configuration adds, under their current name or the deprecated fieldSpecs.
func additionalFields(current, deprecated types.FsSlice) (types.FsSlice, error) {
	all := slices.Concat(current, deprecated)
	switch {
	case len(current) > 0 && len(deprecated) > 0:
		return nil, errors.New("fieldSpecs is the deprecated name of the additional fields: use only one of the two")
	case slices.ContainsFunc(all, func(spec types.FieldSpec) bool { return spec.Path == "" }):
		return nil, errors.New("every additional field needs a path")
	}
	return all, nil
}

// keepFormatting snapshots the scalars, and returns a function that repairs them after kustomize's filters have run.
// The filters drop comments and anchors, and keep stale tags, as in "!!int http".
func keepFormatting(items []*content.Resource) (repair func()) {
	type saved struct {
		node     *yaml.Node
		original yaml.Node
	}
	var all []saved
	var save func(node *yaml.Node)
	save = func(node *yaml.Node) {
		if node.Kind == yaml.ScalarNode && (node.Tag != yaml.NodeTagString || node.Anchor+node.HeadComment+node.LineComment+node.FootComment != "") {
			all = append(all, saved{node, *node})
		}
		for _, part := range node.Content {
			save(part)
		}
	}
	for _, item := range items {
		save(item.YNode())
	}
	return func() {
		for _, snapshot := range all {
			node, original := snapshot.node, snapshot.original
			node.Anchor, node.HeadComment, node.LineComment, node.FootComment = original.Anchor, original.HeadComment, original.LineComment, original.FootComment
			if node.Value != original.Value && original.Tag != yaml.NodeTagString {
				node.Tag = ""
			}
		}
	}
}
