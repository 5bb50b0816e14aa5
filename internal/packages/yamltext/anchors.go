package yamltext

import (
	"regexp"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

var anchorComment = regexp.MustCompile(`:\s+&\S+\s+(#.*?)\s*$`)

// FixAnchorComments attaches the comment of a line such as "labels: &shared # why" to its key. The parser attaches it
// to a later line.
func FixAnchorComments(document *yaml.Node, text string) {
	if !strings.Contains(text, " &") {
		return
	}
	lines := strings.Split(text, "\n")
	var visit func(node *yaml.Node)
	visit = func(node *yaml.Node) {
		for _, e := range entriesOf(node) {
			if e.key != noKey && e.value.Anchor != "" && isBlock(e.value) && e.key.Line <= len(lines) {
				if found := anchorComment.FindStringSubmatch(lines[e.key.Line-1]); found != nil && takeComment(e.value, found[1]) {
					e.key.LineComment = found[1]
				}
			}
			visit(e.value)
		}
	}
	visit(document)
}

// takeComment removes a comment from the first line of a value, and reports whether it was there.
func takeComment(node *yaml.Node, comment string) bool {
	if first, rest, _ := strings.Cut(node.LineComment, "\n"); strings.TrimSpace(first) == comment {
		node.LineComment = rest
		return true
	}
	for _, child := range node.Content[:min(len(node.Content), 2)] {
		if takeComment(child, comment) {
			return true
		}
	}
	return false
}
