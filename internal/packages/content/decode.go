package content

import (
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/internal/packages/yamltext"
	"wheelwright.dev/wheelwright/internal/platform/bytecache"
)

// entryBytes is the approximate overhead of a cache entry.
const entryBytes = 200

// document is a part of a file.
type document struct {
	// text is empty if the file can only be parsed as a whole, and node is nil if the text has only comments.
	text string
	node *yaml.Node
}

func (d document) isEmpty() bool {
	return d.node == nil || d.node.Content[0].Kind == yaml.ScalarNode && d.node.Content[0].Tag == yaml.NodeTagNull
}

// decoded caches recently parsed documents by their text. Rendering, merging, validating and releasing all read the same documents, and
// unpacking is much faster than parsing.
var decoded = bytecache.New[string, yamltext.Packed](128 << 20)

// decode returns the documents of a YAML or JSON file. The caller may change them.
func decode(file, text string) ([]document, error) {
	var documents []document
	lines := 0
	for _, part := range split(strings.TrimPrefix(text, yamltext.BOM)) {
		node, ok := decodeDocument(part, lines)
		if !ok {
			return decodeWhole(file, text)
		}
		documents = append(documents, document{part, node})
		lines += strings.Count(part, "\n")
	}
	return documents, nil
}

// split returns the text of each document. Parsed together, documents would get each other's comments.
func split(text string) []string {
	if !startsAsJSON(text) {
		return yamltext.Split(text)
	}
	var parts []string
	for rest := text; rest != ""; {
		decoder := json.NewDecoder(strings.NewReader(rest))
		if decoder.Decode(new(json.RawMessage)) != nil {
			return yamltext.Split(text)
		}
		end := len(rest) - len(strings.TrimLeft(rest[decoder.InputOffset():], " \t\r\n"))
		parts, rest = append(parts, rest[:end]), rest[end:]
	}
	return parts
}

// decodeDocument parses one document, offsetting its line numbers by lines.
func decodeDocument(text string, lines int) (node *yaml.Node, ok bool) {
	if found, ok := decoded.Get(text); ok {
		return found.Unpack(lines), true
	}
	parse := decodeYAML
	if isJSONText(text) {
		parse = decodeJSON
	}
	if IsBinary(text) {
		return nil, false
	}
	nodes, err := parse("", yamltext.WithLineEnds(text, false)) // with CRLF, the parser adds an empty line to each comment
	if err != nil || len(nodes) != 1 {
		return nil, err == nil && len(nodes) == 0
	}
	yamltext.FixAnchorComments(nodes[0], text)
	parsed := yamltext.Pack(nodes[0], len(text))
	decoded.Add(strings.Clone(text), parsed, entryBytes+len(text)+len(parsed.Data))
	shiftLines(nodes[0], lines)
	return nodes[0], true
}

func shiftLines(node *yaml.Node, lines int) {
	node.Line += lines
	for _, child := range node.Content {
		shiftLines(child, lines)
	}
}

// decodeWhole parses files that cannot be split, such as UTF-16 or files with aliases across documents. It also locates
// syntax errors.
func decodeWhole(file, text string) ([]document, error) {
	if !IsBinary(text) {
		text = yamltext.WithLineEnds(text, false)
	}
	nodes, err := decodeText(file, text)
	documents := make([]document, len(nodes))
	for i, node := range nodes {
		documents[i].node = node
	}
	return documents, err
}

// decodeText accepts either format under either extension, as kubectl does. Errors refer to the format that the name suggests.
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
