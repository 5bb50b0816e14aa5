package preview

import (
	"fmt"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/shared/condition"
)

const (
	// maxMarkdown keeps the report within GitHub's comment limit of 65,536 characters, with room for a heading that CI
	// adds.
	maxMarkdown = 60_000
	// maxLists is the byte budget that all lists share. maxLine limits one line, in characters.
	maxLists, maxLine = 40_000, 1000
	// minList is reserved for each remaining list, so that no list crowds out another.
	minList = 3000
	// maxFooter is reserved for the note about omitted content.
	maxFooter = 2000
)

// comment builds a Markdown comment.
type comment struct {
	strings.Builder
	// omitted describes what did not fit.
	omitted []string
}

// Markdown formats the report for a pull request, deletions first. Content that does not fit is omitted, and listed in
// a footer.
func (r *Report) Markdown() string {
	c := &comment{}
	sections := append(r.Highlights(), Section{"Summary", slices.Collect(strings.Lines(strings.TrimPrefix(r.Summary(), "Summary:\n")))})
	rank := func(s Section) int {
		return slices.Index([]bool{s.Title == titleDeletions, s.Title == titleLeaving, true}, true)
	}
	slices.SortStableFunc(sections, func(a, b Section) int { return rank(a) - rank(b) })
	for i, section := range sections {
		c.addList(section, maxLists-minList*(len(sections)-1-i))
	}
	c.addDiffs(r.Groups)
	if len(c.omitted) > 0 {
		fmt.Fprintf(c, "The diff is too long to show in full. Left out: %s. To see everything, run `wheel diff` without `-o markdown`.\n", strings.Join(c.omitted, "; "))
	}
	return c.String()
}

// addList adds lines until the comment reaches limit bytes.
func (c *comment) addList(section Section, limit int) {
	c.WriteString("### " + section.Title + "\n\n")
	shortened := 0
	for i, line := range section.Lines {
		line = terminal.Clean(line)
		item := "- " + escape(terminal.Cut(line, maxLine)) + "\n"
		if more := len(section.Lines) - i; c.Len()+len(item) > limit {
			fmt.Fprintf(c, "- and %d more\n", more)
			c.omitted = append(c.omitted, condition.Count(more, "line")+" under "+section.Title)
			break
		}
		if c.WriteString(item); terminal.Cut(line, maxLine) != line {
			shortened++
		}
	}
	if c.WriteString("\n"); shortened > 0 {
		c.omitted = append(c.omitted, "the end of "+condition.Count(shortened, "line")+" under "+section.Title)
	}
}

// addDiffs names as many objects as fit, and gives the remaining room to the shortest diffs, so that one large object hides no others.
func (c *comment) addDiffs(groups []*Group) {
	type entry struct{ title, brief, full string }
	var entries []*entry
	room, unnamed, shortened := maxMarkdown-maxFooter-c.Len(), 0, 0
	for _, group := range groups {
		title := "### " + escape(terminal.Cut(terminal.Clean(group.Title()), maxLine)) + "\n\n"
		for _, object := range group.diffs() {
			heading := terminal.Cut(terminal.Clean(object.Heading()), maxLine)
			next := &entry{title: title, brief: escape(heading) + "\n\n"}
			if next.full = next.brief; object.Diff != "" {
				next.brief, next.full = escape(heading)+" (diff left out)\n\n", details(heading, object.Diff)
			}
			if size := len(next.title) + len(next.brief); unnamed == 0 && size <= room {
				entries, room, title = append(entries, next), room-size, ""
			} else {
				unnamed++
			}
		}
	}
	for _, next := range slices.SortedStableFunc(slices.Values(entries), func(a, b *entry) int { return len(a.full) - len(b.full) }) {
		if more := len(next.full) - len(next.brief); more <= room {
			room -= more
		} else {
			next.full = next.brief
			shortened++
		}
	}
	for _, next := range entries {
		c.WriteString(next.title + next.full)
	}
	if shortened > 0 {
		c.omitted = append(c.omitted, "the diffs of "+condition.Count(shortened, "object"))
	}
	if unnamed > 0 {
		c.omitted = append(c.omitted, "the names and diffs of "+condition.Count(unnamed, "more object"))
	}
}

// noMention follows an at sign. Hosts find mentions after they have rendered the text, so escaping alone would still notify users.
const noMention = "&#8203;"

var htmlText = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", "@", "&#64;"+noMention)

// details puts a diff in a fence that is longer than any run of backticks in it.
func details(heading, diff string) string {
	longest, run := 2, 0
	for _, char := range diff {
		if run++; char != '`' {
			run = 0
		}
		longest = max(longest, run)
	}
	fence := strings.Repeat("`", longest+1)
	return fmt.Sprintf("<details><summary>%s</summary>\n\n%sdiff\n%s\n%s\n\n</details>\n\n", htmlText.Replace(heading), fence, strings.TrimSuffix(diff, "\n"), fence)
}

// escape keeps names and messages from being read as Markdown or HTML.
func escape(text string) string {
	var out strings.Builder
	for _, char := range oneLine(text) {
		if strings.ContainsRune("\\`*_[]<>&#|~!@$", char) {
			out.WriteByte('\\')
		}
		if out.WriteRune(char); char == '@' {
			out.WriteString(noMention)
		}
	}
	return out.String()
}
