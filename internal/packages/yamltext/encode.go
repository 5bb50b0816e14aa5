package yamltext

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

// Encode writes a value as YAML.
func Encode(node *yaml.Node, lists yaml.SequenceIndentStyle) (string, error) {
	if text, ok := appendSimple(nil, node, ""); ok {
		return string(text), nil
	}
	text, err := yaml.MarshalWithOptions(forEncoder(node, false), &yaml.EncoderOptions{SeqIndent: lists})
	return string(text), err
}

// appendSimple is a fast path for the values that functions usually set: mappings of plain words, or a one-element
// list.
func appendSimple(text []byte, node *yaml.Node, indent string) ([]byte, bool) {
	switch {
	case !isBare(node) || len(node.Content) == 0:
		return nil, false
	case node.Kind == yaml.SequenceNode && indent == "" && len(node.Content) == 1 && isWord(node.Content[0]):
		return append(text, "- "+node.Content[0].Value+"\n"...), true
	}
	ok := node.Kind == yaml.MappingNode
	for i := 0; ok && i < len(node.Content); i += 2 {
		key, value := node.Content[i], node.Content[i+1]
		if text = append(text, indent+key.Value+":"...); !isWord(key) {
			return nil, false
		}
		if isWord(value) {
			text = append(text, " "+value.Value+"\n"...)
		} else {
			text, ok = appendSimple(append(text, '\n'), value, indent+"  ")
		}
	}
	return text, ok
}

func isBare(node *yaml.Node) bool { return node.Style == 0 && sameCommentsAndAnchor(node, noKey) }

var word = regexp.MustCompile(`^\w[\w./:-]{0,99}$`)

func isWord(node *yaml.Node) bool {
	return node.Kind == yaml.ScalarNode && isBare(node) && word.MatchString(node.Value) && !strings.HasSuffix(node.Value, ":") &&
		node.ShortTag() == (&yaml.Node{Kind: yaml.ScalarNode, Value: node.Value}).ShortTag()
}

// forEncoder works around the encoder, which writes "!!merge <<", turns an empty value in brackets into a string, adds lines to
// folded text, and moves the comment of a key to the next one if the value is in brackets.
func forEncoder(node *yaml.Node, inFlow bool) *yaml.Node {
	copied := *node
	if isMergeKey(node) {
		copied.Tag = ""
	}
	if node.Style&yaml.FoldedStyle != 0 && strings.Contains(strings.TrimSuffix(node.Value, "\n"), "\n") {
		copied.Style ^= yaml.FoldedStyle | yaml.LiteralStyle
	}
	if inFlow && node.Kind == yaml.ScalarNode && node.Value == "" && node.ShortTag() == yaml.NodeTagNull {
		copied.Value = "null"
	}
	copied.Content = make([]*yaml.Node, len(node.Content))
	for i, child := range node.Content {
		value := forEncoder(child, inFlow || node.Style&yaml.FlowStyle != 0)
		if copied.Content[i] = value; node.Kind != yaml.MappingNode || i%2 == 0 {
			continue
		}
		key := copied.Content[i-1]
		comment := lineComment(key, value)
		switch key.LineComment, value.LineComment = "", ""; {
		case !isBlock(value):
			value.LineComment = comment
		case value.Anchor == "":
			key.LineComment = comment
		case comment != "": // it would come between the key and the anchor
			first := value.Content[min(1, len(value.Content)-1)]
			if isBlock(first) || value.Kind != yaml.MappingNode {
				key.HeadComment = strings.TrimSpace(key.HeadComment + "\n" + comment)
			} else {
				first.LineComment = strings.TrimSpace(first.LineComment + " " + comment)
			}
		}
	}
	return &copied
}

// isBlock reports whether the value is a mapping or list with an entry per line.
func isBlock(node *yaml.Node) bool { return len(node.Content) > 0 && node.Style&yaml.FlowStyle == 0 }

// lineComment returns the comment on the line of a field, which the parser attaches to the key or to the value.
func lineComment(key, value *yaml.Node) string {
	if key.LineComment == value.LineComment {
		return strings.Join(commentLines(key.LineComment), " ")
	}
	return strings.Join(commentLines(key.LineComment, value.LineComment), " ")
}

// EncodeJSON writes a value as JSON, with its fields in order and its numbers as they are written. Without indent it takes one line.
func EncodeJSON(node *yaml.Node, prefix, indent string) (string, error) {
	node = Flatten(Resolve(node))
	if node.Kind == yaml.ScalarNode {
		return scalarJSON(node)
	}
	brackets, parts := "[]", []string(nil)
	if node.Kind == yaml.MappingNode {
		brackets = "{}"
	}
	for _, entry := range entriesOf(node) {
		part, err := EncodeJSON(entry.value, prefix+indent, indent)
		if err != nil {
			return "", err
		}
		if entry.key != noKey {
			part = quote(entry.key.Value) + ": " + part
		}
		parts = append(parts, part)
	}
	if indent == "" || len(parts) == 0 {
		return brackets[:1] + strings.Join(parts, ", ") + brackets[1:], nil
	}
	line := "\n" + prefix + indent
	return brackets[:1] + line + strings.Join(parts, ","+line) + "\n" + prefix + brackets[1:], nil
}

func scalarJSON(node *yaml.Node) (string, error) {
	switch node.ShortTag() {
	case yaml.NodeTagNull:
		return "null", nil
	case yaml.NodeTagBool:
		return strings.ToLower(node.Value), nil
	case yaml.NodeTagInt, yaml.NodeTagFloat:
		if json.Valid([]byte(node.Value)) {
			return node.Value, nil
		}
		var number float64
		if err := node.Decode(&number); err != nil {
			return "", fmt.Errorf("%s is not a number: %w", node.Value, err)
		}
		text, err := json.Marshal(number)
		return string(text), err
	default:
		return quote(node.Value), nil
	}
}

func quote(text string) string {
	var quoted strings.Builder
	encoder := json.NewEncoder(&quoted)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(text) // every string can be encoded
	return strings.TrimSuffix(quoted.String(), "\n")
}
