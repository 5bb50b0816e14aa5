package content

import (
	"cmp"
	"errors"
	"io"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/internal/bytecache"
)

const (
	// nodeBytes is about how much memory a node takes, without its text.
	nodeBytes = 170
	// minCached is the size of the smallest file that is worth caching.
	minCached = 4 << 10
)

type source struct{ file, text string }

// decoded has recently parsed files. Rendering, validating and releasing all read the same files, and copying is much faster than parsing.
var decoded = bytecache.New[source, []*yaml.Node](128 << 20)

// decode returns the documents of a YAML or JSON file. The caller may change them.
func decode(file, text string) ([]*yaml.Node, error) {
	documents, cached := decoded.Get(source{file, text})
	if !cached {
		var err error
		if documents, err = decodeText(file, text); err != nil {
			return nil, err
		}
		if len(text) < minCached || !decoded.Add(source{file, text}, documents, 2*len(text)+nodeBytes*countNodes(documents)) {
			return documents, nil
		}
	}
	return copyNodes(documents, map[*yaml.Node]*yaml.Node{}), nil
}

// decodeText accepts either format under either extension, as kubectl does. The error is that of the format that the name suggests.
func decodeText(file, text string) ([]*yaml.Node, error) {
	expected, other := decodeYAML, decodeJSON
	if isJSON(file) {
		expected, other = other, expected
	}
	documents, err := expected(file, text)
	if err != nil {
		if documents, err := other(file, text); err == nil {
			return documents, nil
		}
	}
	return documents, err
}

func decodeYAML(file, text string) ([]*yaml.Node, error) {
	var documents []*yaml.Node
	decoder := yaml.NewDecoder(strings.NewReader(text))
	for {
		document := &yaml.Node{}
		err := decoder.Decode(document)
		if errors.Is(err, io.EOF) {
			return documents, nil
		}
		if err != nil {
			return nil, syntaxError(file, err)
		}
		documents = append(documents, document)
	}
}

// dropOverridden keeps the last value of each repeated key, as kubectl does. It returns the line of the first key that it drops, or 0.
func dropOverridden(node *yaml.Node) (line int) {
	if node.Kind == yaml.MappingNode {
		last, kept := map[string]int{}, node.Content[:0]
		for i := 0; i < len(node.Content); i += 2 {
			last[node.Content[i].Value] = i
		}
		for i := 0; i < len(node.Content); i += 2 {
			if key := node.Content[i]; last[key.Value] == i || key.Kind != yaml.ScalarNode || key.Tag == yaml.MergeTag {
				kept = append(kept, key, node.Content[i+1])
			} else {
				line = cmp.Or(line, key.Line)
			}
		}
		node.Content = kept
	}
	for _, child := range node.Content {
		line = cmp.Or(line, dropOverridden(child))
	}
	return line
}

func countNodes(nodes []*yaml.Node) int {
	count := len(nodes)
	for _, node := range nodes {
		count += countNodes(node.Content)
	}
	return count
}

// copyNodes makes a deep copy. An alias of a value outside the copied nodes is replaced by that value.
func copyNodes(nodes []*yaml.Node, anchors map[*yaml.Node]*yaml.Node) []*yaml.Node {
	if len(nodes) == 0 {
		return nil
	}
	copies, pointers := make([]yaml.Node, len(nodes)), make([]*yaml.Node, len(nodes))
	for i, node := range nodes {
		if node.Alias != nil && anchors[node.Alias] == nil {
			node = node.Alias
		}
		copies[i], pointers[i] = *node, &copies[i]
		if node.Anchor != "" {
			anchors[node] = pointers[i]
		}
		copies[i].Alias, copies[i].Content = anchors[node.Alias], copyNodes(node.Content, anchors)
	}
	return pointers
}
