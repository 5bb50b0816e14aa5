package preview

import (
	"fmt"
	"strings"
	"unicode"
)

// Text is the report for a terminal.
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

// Summary has a line for each group, and for each finding about the change as a whole.
func (r *Report) Summary() string {
	var lines, conflicting []string
	for _, one := range r.Conflicts {
		conflicting = append(conflicting, fmt.Sprintf("stage %s, Space %s: merge conflicts", one.Stage, one.Space))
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
	if len(lines) == 0 {
		return "No cluster is affected.\n"
	}
	summary := "Summary:\n"
	for _, line := range lines {
		summary += "  " + oneLine(line) + "\n"
	}
	return summary
}

// Diffs has the heading and the diff of each object and hook.
func (g *Group) Diffs() string {
	var out strings.Builder
	for _, object := range g.diffs() {
		fmt.Fprintf(&out, "# %s\n%s", oneLine(object.Heading()), object.Diff)
	}
	return out.String()
}

// maxMarkdown lets the report fit into a comment on GitHub, which takes 65,536 characters.
const maxMarkdown = 60_000

// Markdown is the report for a pull request. It leaves out what does not fit into a comment, and says so.
func (r *Report) Markdown() string {
	var out strings.Builder
	omitted := false
	add := func(text string) bool {
		fits := out.Len()+len(text) <= maxMarkdown
		if omitted = omitted || !fits; fits {
			out.WriteString(text)
		}
		return fits
	}
	list := func(title string, lines []string) {
		const most = 100
		add("### " + title + "\n\n")
		for _, line := range lines[:min(len(lines), most)] {
			add("- " + escape(line) + "\n")
		}
		if len(lines) > most {
			add(fmt.Sprintf("- and %d more\n", len(lines)-most))
			omitted = true
		}
		add("\n")
	}
	for _, section := range r.Highlights() {
		list(section.Title, section.Lines)
	}
	var summary []string
	for line := range strings.Lines(strings.TrimPrefix(r.Summary(), "Summary:\n")) {
		summary = append(summary, line)
	}
	list("Summary", summary)
	for _, group := range r.Groups {
		if len(group.diffs()) > 0 {
			add("### " + escape(group.Title()) + "\n\n")
		}
		for _, object := range group.diffs() {
			if object.Diff == "" || !add(details(object)) {
				add(escape(object.Heading()) + "\n\n")
			}
		}
	}
	if omitted {
		out.WriteString("The diff is too long to show in full: run `wheel diff` without `-o markdown`.\n")
	}
	return out.String()
}

func details(object Object) string {
	fence := "```"
	for strings.Contains(object.Diff, fence) {
		fence += "`"
	}
	summary := strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", "@", "&#64;").Replace(oneLine(object.Heading()))
	return fmt.Sprintf("<details><summary>%s</summary>\n\n%sdiff\n%s%s\n\n</details>\n\n", summary, fence, object.Diff, fence)
}

// escape keeps names and messages from being read as Markdown or HTML.
func escape(text string) string {
	var out strings.Builder
	for _, char := range oneLine(text) {
		if strings.ContainsRune("\\`*_[]<>&#|~!@$", char) {
			out.WriteByte('\\')
		}
		out.WriteRune(char)
	}
	return out.String()
}

func oneLine(text string) string { return strings.Join(strings.FieldsFunc(text, unicode.IsSpace), " ") }
