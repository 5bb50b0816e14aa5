package yamltext

import (
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

// PatchJSON is Patch for a JSON document.
func PatchJSON(text string, old, want *yaml.Node) string {
	s := &scanner{text: text, json: true}
	s.skip("")
	before, value := text[:s.pos], s.value(old.Content[0], want.Content[0])
	return before + value + text[s.pos:]
}

// scanner reads the text of scalars and flow collections, guided by their parsed nodes.
type scanner struct {
	text   string
	pos    int
	json   bool
	failed bool
	// depth counts the open brackets. Inside them, more scalars need quotes.
	depth int
}

// skip consumes whitespace, comments and at most one of the delimiters.
func (s *scanner) skip(delimiters string) {
	for s.pos < len(s.text) {
		switch c := s.text[s.pos]; {
		case c == '#':
			s.until("\n")
			continue
		case strings.IndexByte(delimiters, c) >= 0:
			delimiters = ""
		case !strings.ContainsRune(" \t\n", rune(c)):
			return
		}
		s.pos++
	}
}

func (s *scanner) until(stops string) {
	for s.pos < len(s.text) && strings.IndexByte(stops, s.text[s.pos]) < 0 {
		s.pos++
	}
}

func (s *scanner) take(prefix string) bool {
	found := strings.HasPrefix(s.text[s.pos:], prefix)
	if found {
		s.pos += len(prefix)
	}
	return found
}

// value consumes the text of old, and returns the text for want.
func (s *scanner) value(old, want *yaml.Node) string {
	start := s.pos
	for s.take("&") || s.take("!") {
		s.until(" \t\n")
		s.skip("")
	}
	same := old.Kind == want.Kind && old.Anchor == want.Anchor
	switch {
	case old.Kind == yaml.AliasNode:
		s.failed, same = s.failed || !s.take("*"+old.Value), same && old.Value == want.Value
	case old.Kind == yaml.ScalarNode:
		s.scalar(old)
		same = same && sameScalar(old, want)
	case same && len(old.Content) > 0 && len(want.Content) > 0:
		properties := s.text[start:s.pos]
		return properties + s.collection(old, want)
	default:
		s.collection(old, old)
		same = same && len(old.Content) == len(want.Content)
	}
	if same {
		return s.text[start:s.pos]
	}
	return s.encode(want, "")
}

func (s *scanner) scalar(node *yaml.Node) {
	switch {
	case s.take(`"`):
		for s.until(`"\`); s.take(`\`); s.until(`"\`) {
			s.pos = min(s.pos+1, len(s.text))
		}
		s.take(`"`)
	case s.take("'"):
		for s.until("'"); s.take("''"); s.until("'") {
		}
		s.take("'")
	default:
		s.failed = s.failed || !s.take(node.Value)
	}
}

// collection patches a flow mapping or list. Entries keep the separators before them.
func (s *scanner) collection(old, want *yaml.Node) string {
	start := s.pos
	if !s.take("{") && !s.take("[") {
		s.failed = true
		return ""
	}
	s.depth++
	defer func() { s.depth-- }()
	entries := entriesOf(old)
	steps, wanted := align(entries, want), make([]*yaml.Node, len(entries))
	for _, step := range steps {
		if step.from >= 0 {
			wanted[step.from] = step.value
		}
	}
	gaps, texts := make([]string, len(entries)), make([]string, len(entries))
	for i, entry := range entries {
		end := s.pos
		s.skip(",")
		from := s.pos
		if entry.key != noKey {
			s.value(entry.key, entry.key)
			s.skip(":")
		}
		if wanted[i] == nil {
			wanted[i] = entry.value
		}
		gaps[i], texts[i] = s.text[end:from], s.text[from:s.pos]
		texts[i] += s.value(entry.value, wanted[i])
	}
	end := s.pos
	if s.skip(","); !s.take("}") && !s.take("]") {
		s.failed = true
	}
	if len(entries) == 0 {
		return s.text[start:s.pos]
	}
	var out strings.Builder
	out.WriteString(s.text[start:start+1] + gaps[0])
	separator, margin := ", ", ""
	if pos := strings.LastIndexByte(gaps[len(gaps)-1], '\n'); pos >= 0 {
		margin = gaps[len(gaps)-1][pos+1:]
		separator = ",\n" + margin
	}
	for i, step := range steps {
		if i > 0 && step.from > 0 {
			out.WriteString(gaps[step.from])
		} else if i > 0 {
			out.WriteString(separator)
		}
		switch {
		case step.from >= 0:
			out.WriteString(texts[step.from])
		case step.key != noKey && s.json:
			out.WriteString(quote(step.key.Value) + ": " + s.encode(step.value, margin))
		case step.key != noKey:
			out.WriteString(s.encode(step.key, "") + ": " + s.encode(step.value, ""))
		default:
			out.WriteString(s.encode(step.value, margin))
		}
	}
	return out.String() + s.text[end:s.pos]
}

// encode writes a value without its own comments. JSON with a margin takes several lines.
func (s *scanner) encode(node *yaml.Node, margin string) string {
	if s.json {
		text, err := EncodeJSON(node, margin, margin[:min(len(margin), 2)])
		s.failed = s.failed || err != nil
		return text
	}
	bare := *node
	bare.HeadComment, bare.LineComment, bare.FootComment = "", "", ""
	list, before, after := &yaml.Node{Kind: yaml.SequenceNode, Style: yaml.FlowStyle, Content: []*yaml.Node{&bare}}, "[", "]\n"
	if s.depth == 0 && bare.Kind == yaml.ScalarNode {
		list.Style, before, after = 0, "- ", "\n"
	}
	text, err := Encode(list, yaml.CompactSequenceStyle)
	s.failed = s.failed || err != nil
	return strings.TrimSuffix(strings.TrimPrefix(text, before), after)
}
