package preview

import (
	"fmt"
	"strings"
	"unicode"
)

// Text formats the report for a terminal.
func (r *Report) Text() string {
	var out strings.Builder
	for _, section := range r.Highlights() {
		fmt.Fprintf(&out, "%s:\n", section.Title)
		for _, line := range section.Lines {
			fmt.Fprintf(&out, "  %s\n", oneLine(line))
		}
		out.WriteString("\n")
	}
	for _, group := range r.Groups {
		if len(group.diffs()) > 0 {
			fmt.Fprintf(&out, "=== %s\n%s\n", group.Title(), group.Diffs())
		}
	}
	return out.String() + r.Summary()
}

// Summary returns a line for each group, and for each finding about the change as a whole.
func (r *Report) Summary() string {
	var lines, conflicting []string
	for _, conflict := range r.Conflicts {
		conflicting = append(conflicting, fmt.Sprintf("stage %s, Space %s: merge conflicts", conflict.Stage, conflict.Space))
	}
	for _, text := range r.Errors {
		lines = append(lines, "refused: "+text)
	}
	lines = append(lines, sorted(conflicting)...)
	for _, text := range r.Unknown {
		lines = append(lines, "unknown: "+text)
	}
	for _, group := range r.Groups {
		lines = append(lines, group.Title()+": "+group.Summary())
	}
	lines = append(lines, r.spaceLines()...)
	if len(lines) == 0 {
		return "No cluster is affected.\n"
	}
	summary := "Summary:\n"
	for _, line := range lines {
		summary += "  " + oneLine(line) + "\n"
	}
	return summary
}

// Diffs returns the heading and the diff of each object and hook.
func (g *Group) Diffs() string {
	var out strings.Builder
	for _, object := range g.diffs() {
		fmt.Fprintf(&out, "# %s\n%s", oneLine(object.Heading()), object.Diff)
	}
	return out.String()
}

func oneLine(text string) string { return strings.Join(strings.FieldsFunc(text, unicode.IsSpace), " ") }
