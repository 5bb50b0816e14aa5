package yamltext

import (
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

// Patch edits the text of a YAML document so that it parses as want. The text must have LF line endings and parse as
// old. The parser does not report where values end or comments are, so the result is best effort: callers must parse it
// and compare.
func Patch(text string, old, want *yaml.Node) string {
	p := &patcher{text: text, lines: slices.AppendSeq(make([]string, 0, strings.Count(text, "\n")+1), strings.Lines(strings.TrimSuffix(text, "\n")+"\n"))}
	root, wanted := old.Content[0], want.Content[0]
	from, to := root.Line-1, len(p.lines)
	if isBlock(root) {
		from = p.start(entriesOf(root)[0], 0)
	}
	head := rewrite(p.lines[:from], commentLines(old.HeadComment, root.HeadComment), commentLines(want.HeadComment, wanted.HeadComment), 0, true)
	var body []string
	if isBlock(root) {
		body = p.collection(root, wanted, from, to)
	} else {
		body = p.inline(entry{noKey, root}, entry{noKey, wanted}, from, to)
	}
	end := len(body)
	for end > 0 && isGap(body[end-1]) && indentOf(body[end-1]) == 0 {
		end--
	}
	foot := rewrite(body[end:], commentLines(root.FootComment, old.FootComment), commentLines(wanted.FootComment, want.FootComment), 0, false)
	patched := strings.Join(slices.Concat(head, body[:end], foot), "")
	if !strings.HasSuffix(text, "\n") {
		return strings.TrimSuffix(patched, "\n")
	}
	return patched
}

// patcher has the lines of a document. Its methods return the new lines for a range of them.
type patcher struct {
	text  string
	lines []string
}

func (e entry) head() []string { return commentLines(e.key.HeadComment, e.value.HeadComment) }
func (e entry) foot() []string { return commentLines(e.value.FootComment, e.key.FootComment) }

// line returns the line of the key or the dash.
func (p *patcher) line(e entry) int {
	if e.key != noKey {
		return e.key.Line - 1
	}
	at := min(e.value.Line, len(p.lines)) - 1
	for at > 0 && !strings.HasPrefix(strings.TrimSpace(p.lines[at]), "-") {
		at--
	}
	return at
}

// start returns the first line of an entry with the comments above it.
func (p *patcher) start(e entry, limit int) int {
	at := p.line(e)
	for left := len(e.head()); left > 0 && at > limit && isGap(p.lines[at-1]); {
		if at--; strings.TrimSpace(p.lines[at]) != "" {
			left--
		}
	}
	return max(at, limit)
}

// span locates an entry. Its head comments begin at start and its content at line. Trailing lines run from tail to end.
type span struct{ start, line, tail, end int }

// collection patches a block mapping or list.
func (p *patcher) collection(old, want *yaml.Node, from, to int) []string {
	entries := entriesOf(old)
	indent, spans := indentOf(p.lines[p.line(entries[0])]), make([]span, len(entries))
	for i := len(entries) - 1; i >= 0; i-- {
		at := span{start: p.start(entries[i], from), line: p.line(entries[i]), tail: to, end: to}
		if at.line < from || at.line >= to {
			return nil
		}
		for at.tail > at.line+1 && isGap(p.lines[at.tail-1]) && indentOf(p.lines[at.tail-1]) <= indent {
			at.tail--
		}
		spans[i], to = at, at.start
	}
	out := append(make([]string, 0, spans[len(spans)-1].end-from+4), p.lines[from:to]...)
	last, kept := len(entries)-1, make([]bool, len(entries))
	var trailer []string // what follows the last entry stays last
	for _, step := range align(entries, want) {
		if step.from < 0 {
			out = append(out, rewrite(nil, nil, step.head(), indent, true)...)
			out = append(out, p.encode(step.entry, indent)...)
			out = append(out, rewrite(nil, nil, step.foot(), indent, false)...)
			continue
		}
		before, at := entries[step.from], spans[step.from]
		out = append(out, rewrite(p.lines[at.start:at.line], before.head(), step.head(), indent, true)...)
		body := p.entry(before, step.entry, at.line, at.tail)
		if body == nil {
			body = p.encode(step.entry, indent)
		}
		out, kept[step.from] = append(out, body...), true
		if tail := rewrite(p.lines[at.tail:at.end], before.foot(), step.foot(), indent, false); step.from == last {
			trailer = tail
		} else {
			out = append(out, tail...)
		}
	}
	if !kept[last] {
		trailer = rewrite(p.lines[spans[last].tail:spans[last].end], entries[last].foot(), nil, indent, false)
	}
	return append(out, trailer...)
}

// entry patches one entry without the comments above and below it. It returns nil if the entry has to be re-encoded.
func (p *patcher) entry(old, want entry, from, to int) []string {
	switch {
	case Identical(old.value, want.value) && old.key.LineComment == want.key.LineComment:
		return p.lines[from:to]
	case old.value.Kind != want.value.Kind || old.value.Anchor != want.value.Anchor:
		return nil
	case !isBlock(old.value):
		return p.inline(old, want, from, to)
	case len(want.value.Content) == 0:
		return nil
	}
	line := p.lines[from]
	if p.line(entriesOf(old.value)[0]) > from {
		line = withComment(line, lineComment(old.key, old.value), lineComment(want.key, want.value))
		return append([]string{line}, p.collection(old.value, want.value, from+1, to)...)
	}
	// The first entry is on the line of the dash, which goes to whichever entry is first afterwards.
	dash := len(line) - len(strings.TrimLeft(line[indentOf(line)+1:], " "))
	p.lines[from] = strings.Repeat(" ", dash) + line[dash:]
	out := p.collection(old.value, want.value, from, to)
	p.lines[from] = line
	first := slices.IndexFunc(out, func(line string) bool { return !isGap(line) })
	if first < 0 || indentOf(out[first]) < dash {
		return nil
	}
	out[first] = line[:dash] + out[first][dash:]
	return out
}

// inline patches an entry whose value is a scalar, an alias or a flow collection.
func (p *patcher) inline(old, want entry, from, to int) []string {
	if old.value.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0 || strings.Contains(want.value.Value, "\n") ||
		old.value.Kind == yaml.ScalarNode && old.value.Style == 0 && old.value.Value == "" ||
		!slices.Equal(Comments(old.value.Content...), Comments(want.value.Content...)) {
		return nil
	}
	s := &scanner{text: strings.Join(p.lines[from:to], "")}
	s.skip("")
	if old.key != noKey {
		s.value(old.key, old.key)
		s.skip(":")
	} else {
		s.skip("-")
	}
	before, value := s.text[:s.pos], s.value(old.value, want.value)
	if s.failed {
		return nil
	}
	rest, below, _ := strings.Cut(s.text[s.pos:], "\n")
	rest = withComment(rest+"\n", lineComment(old.key, old.value), lineComment(want.key, want.value))
	return slices.Collect(strings.Lines(before + value + rest + below))
}

// encode writes an entry without the comments above and below it.
func (p *patcher) encode(e entry, indent int) []string {
	key, value := *e.key, *e.value
	key.HeadComment, key.FootComment, value.HeadComment, value.FootComment = "", "", "", ""
	parent, lists := &yaml.Node{Kind: yaml.MappingNode, Content: []*yaml.Node{&key, &value}}, yaml.CompactSequenceStyle
	if e.key == noKey {
		parent.Kind, parent.Content = yaml.SequenceNode, parent.Content[1:]
	}
	if hasList(&value) {
		lists = yaml.SequenceIndentStyle(yaml.DeriveSeqIndentStyle(p.text))
	}
	text, _ := Encode(parent, lists) // the caller notices the missing entry, and gets the error when it encodes the document
	var lines []string
	for line := range strings.Lines(text) {
		if line != "\n" {
			line = strings.Repeat(" ", indent) + line
		}
		lines = append(lines, line)
	}
	return lines
}

func hasList(node *yaml.Node) bool {
	return node.Kind == yaml.SequenceNode || slices.ContainsFunc(node.Content, hasList)
}

// withComment replaces the comment at the end of a line.
func withComment(line, old, want string) string {
	if old == want {
		return line
	}
	line = strings.TrimRight(line, " \t\n")
	if start, found := strings.CutSuffix(line, old); found && old != "" && want != "" {
		return start + want + "\n"
	}
	return strings.TrimRight(strings.TrimRight(strings.TrimSuffix(line, old), " \t")+" "+want, " ") + "\n"
}

// rewrite replaces comment lines in the gap above or below an entry.
func rewrite(gap, old, want []string, indent int, above bool) []string {
	if slices.Equal(old, want) {
		return gap
	}
	var out []string
	at := -1
	for _, line := range gap {
		if len(old) == 0 || strings.TrimSpace(line) != old[0] {
			out = append(out, line)
			continue
		}
		if old = old[1:]; at < 0 {
			at = len(out)
		}
	}
	if at < 0 && above {
		at = len(out)
	}
	lines := make([]string, len(want))
	for i, comment := range want {
		lines[i] = strings.Repeat(" ", indent) + comment + "\n"
	}
	return slices.Insert(out, max(at, 0), lines...)
}

func indentOf(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }
