package undo

import (
	"crypto/sha256"
	"errors"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/yamltext"
)

// digest identifies a value. It is zero for a missing value.
type digest [sha256.Size]byte

// node is a value in a file: a document, a field, a list item or a line.
type node struct {
	digest digest
	// children is nil for a scalar.
	children map[string]*node
	// isRenamable is set if an ordinary update can replace a child by one with another key, as with lines or versioned object names.
	isRenamable bool
}

func digestOf(n *node) digest {
	if n == nil {
		return digest{}
	}
	return n.digest
}

func scalar(value string) *node { return &node{digest: sha256.Sum256([]byte(value))} }

// collection builds a node from its children.
type collection struct {
	keys     []string
	children map[string]*node
	repeats  map[string]int
}

func newCollection() *collection {
	return &collection{children: map[string]*node{}, repeats: map[string]int{}}
}

func (c *collection) add(key string, child *node) {
	if c.repeats[key]++; c.repeats[key] > 1 {
		key += "\x00" + strconv.Itoa(c.repeats[key])
	}
	c.keys, c.children[key] = append(c.keys, key), child
}

func (c *collection) node(isRenamable bool) *node {
	hash := sha256.New()
	for _, key := range c.keys {
		hash.Write([]byte(key))
		hash.Write(c.children[key].digest[:])
	}
	return &node{digest: digest(hash.Sum(nil)), children: c.children, isRenamable: isRenamable}
}

// parseFile parses YAML and JSON structurally, to ignore formatting, and other text line by line.
func parseFile(name, text string) *node {
	switch {
	case content.IsBinary(text):
		return scalar(text)
	case !content.IsManifestName(name):
		return parseLines(text)
	}
	documents, decoder := newCollection(), yaml.NewDecoder(strings.NewReader(text))
	for {
		var document yaml.Node
		switch err := decoder.Decode(&document); {
		case errors.Is(err, io.EOF):
			return documents.node(true)
		case err != nil: // such as a template of a chart
			return parseLines(text)
		}
		for _, value := range document.Content {
			metadata := field(value, "metadata")
			documents.add(textOf(value, "kind")+" "+textOf(metadata, "namespace")+"/"+textOf(metadata, "name"), parseValue(value))
		}
	}
}

func parseLines(text string) *node {
	lines := newCollection()
	for line := range strings.Lines(text) {
		if line = strings.TrimRight(line, "\r\n"); line != "" {
			lines.add(line, scalar(line))
		}
	}
	return lines.node(true)
}

// parseValue does not expand aliases: a change shows at their anchor.
func parseValue(value *yaml.Node) *node {
	switch {
	case value.Kind == yaml.MappingNode:
		fields := newCollection()
		for i := 0; i+1 < len(value.Content); i += 2 {
			fields.add(value.Content[i].Value, parseValue(value.Content[i+1]))
		}
		slices.Sort(fields.keys)
		return fields.node(false)
	case value.Kind == yaml.SequenceNode:
		return parseList(value.Content)
	case strings.Contains(value.Value, "\n"):
		return parseLines(value.Value)
	}
	return scalar(value.ShortTag() + " " + value.Value)
}

// parseList identifies scalars by their value, and other items by their name or else their position.
func parseList(values []*yaml.Node) *node {
	items, hasScalars := newCollection(), false
	for _, value := range values {
		key := textOf(value, "name")
		if value.Kind == yaml.ScalarNode {
			key, hasScalars = value.Value, true
		}
		items.add(key, parseValue(value))
	}
	return items.node(hasScalars)
}

func field(mapping *yaml.Node, name string) *yaml.Node {
	if mapping == nil || mapping.Kind != yaml.MappingNode {
		return nil
	}
	_, value := yamltext.Lookup(mapping, name)
	return value
}

func textOf(mapping *yaml.Node, name string) string {
	if value := field(mapping, name); value != nil {
		return value.Value
	}
	return ""
}

// edit is one value that differs between two revisions.
type edit struct {
	// path starts with the file.
	path          []string
	before, after digest
	// isReplacement is set for a new value that may only be the next version of a removed one.
	isReplacement bool
}

// compare returns the edits below a path.
func compare(path []string, before, after *node) []edit {
	if digestOf(before) == digestOf(after) {
		return nil
	}
	whole := []edit{{path: slices.Clone(path), before: digestOf(before), after: digestOf(after)}}
	if before == nil || after == nil || before.children == nil || after.children == nil {
		return whole
	}
	var edits []edit
	for _, key := range keysOf(before.children, after.children) {
		found := compare(append(path, key), before.children[key], after.children[key])
		if before.children[key] == nil {
			found[0].isReplacement = after.isRenamable && len(after.children) <= len(before.children)
		}
		edits = append(edits, found...)
	}
	if edits == nil { // only the order differs
		return whole
	}
	return edits
}

func keysOf[V any](a, b map[string]V) []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(keys)
	return slices.Compact(keys)
}
