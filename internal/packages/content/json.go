package content

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path"
	"strconv"
	"strings"
	"unicode/utf8"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/internal/packages/yamltext"
)

func isJSON(file string) bool { return path.Ext(file) == ".json" }

func startsAsJSON(text string) bool {
	text = strings.TrimLeft(text, " \t\r\n")
	return text != "" && (text[0] == '{' || text[0] == '[')
}

// isJSONText reports whether a document is JSON, whatever its file is called.
func isJSONText(text string) bool { return startsAsJSON(text) && json.Valid([]byte(text)) }

// decodeJSON reads a stream of JSON values. The YAML parser refuses streams, and escapes such as surrogate pairs.
func decodeJSON(file, text string) ([]*yaml.Node, error) {
	if !utf8.ValidString(text) {
		return nil, fmt.Errorf("%s is not valid UTF-8", file)
	}
	text = strings.TrimPrefix(text, yamltext.BOM)
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	var documents, open []*yaml.Node
	line, offset := 1, int64(0)
	for {
		token, err := decoder.Token()
		line += strings.Count(text[offset:decoder.InputOffset()], "\n")
		offset = decoder.InputOffset()
		switch {
		case errors.Is(err, io.EOF) && len(open) == 0:
			return documents, nil
		case err != nil:
			return nil, fmt.Errorf("%s:%d: invalid JSON: %w", file, line, err)
		case len(open) > MaxPath:
			return nil, fmt.Errorf("%s:%d: the value is too deep", file, line)
		case token == json.Delim('}') || token == json.Delim(']'):
			open = open[:len(open)-1]
			continue
		}
		node := nodeOf(token)
		node.Line = line
		if len(open) == 0 {
			documents = append(documents, &yaml.Node{Kind: yaml.DocumentNode, Content: []*yaml.Node{node}})
		} else {
			parent := open[len(open)-1]
			parent.Content = append(parent.Content, node)
		}
		if node.Kind != yaml.ScalarNode {
			open = append(open, node)
		}
	}
}

func nodeOf(token json.Token) *yaml.Node {
	switch value := token.(type) {
	case json.Delim:
		if value == '{' {
			return &yaml.Node{Kind: yaml.MappingNode, Tag: yaml.NodeTagMap}
		}
		return &yaml.Node{Kind: yaml.SequenceNode, Tag: yaml.NodeTagSeq}
	case string:
		return &yaml.Node{Kind: yaml.ScalarNode, Tag: yaml.NodeTagString, Style: yaml.DoubleQuotedStyle, Value: value}
	case json.Number:
		node := &yaml.Node{Kind: yaml.ScalarNode, Value: value.String()}
		node.Tag = node.ShortTag()
		return node
	case bool:
		return &yaml.Node{Kind: yaml.ScalarNode, Tag: yaml.NodeTagBool, Value: strconv.FormatBool(value)}
	}
	return &yaml.Node{Kind: yaml.ScalarNode, Tag: yaml.NodeTagNull, Value: "null"}
}
