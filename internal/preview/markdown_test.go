package preview_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/preview"
)

func TestMarkdownTruncatesEachList(t *testing.T) {
	report, long := &preview.Report{}, strings.Repeat("<", 5000)
	for i := range 2000 {
		report.Errors, report.Notes, report.Unknown = append(report.Errors, long), append(report.Notes, "note"), append(report.Unknown, "unknown")
		report.Groups = append(report.Groups, &preview.Group{Clusters: []string{fmt.Sprint("c", i)}, Leaving: true, Waiting: []string{"window"}, Effect: preview.Effect{
			Objects: []preview.Object{{Action: preview.Delete, Kind: "Service", Name: "web", Diff: "-a\n"}},
		}})
	}
	text := report.Markdown()
	if len(text) > 60_000 || !strings.HasPrefix(text, "### Deletions\n\n- 1 cluster (c0): Service web\n") {
		t.Fatalf("got %d bytes: %.200s", len(text), text)
	}
	for _, title := range []string{"Deletions", "Clusters that leave", "Errors", "Waiting", "Unknown", "Notes", "Summary"} {
		_, rest, _ := strings.Cut(text, "### "+title+"\n\n")
		list, _, _ := strings.Cut(rest, "\n\n")
		shown, total := strings.Count(list, "\n"), 2000
		if title == "Summary" {
			total *= 3
		}
		if want := fmt.Sprintf("%d lines under %s", total-shown, title); shown == 0 || !strings.Contains(text, want) {
			t.Errorf("%s has %d lines, want some, and %q in %s", title, shown, want, text[len(text)-600:])
		}
	}
	if !regexp.MustCompile(`the end of \d+ lines? under Errors.*the names and diffs of \d+ more objects`).MatchString(text) {
		t.Errorf("the comment ends with %s", text[len(text)-600:])
	}
}

func TestMarkdownPrefersSmallDiffs(t *testing.T) {
	text := (&preview.Report{Groups: []*preview.Group{{Clusters: []string{"dev"}, Effect: preview.Effect{Objects: []preview.Object{
		{Action: preview.Change, Kind: "ConfigMap", Name: "large", Diff: "+" + strings.Repeat("`", 1<<20) + "\n"},
		{Action: preview.Change, Kind: "ConfigMap", Name: "small", Diff: "+small\n"},
	}}}}}).Markdown()
	for _, want := range []string{"change ConfigMap large (diff left out)", "```diff\n+small\n```", "Left out: the diffs of 1 object."} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in %.2000s", want, text)
		}
	}
}

func TestMarkdownEscaping(t *testing.T) {
	const text = "a\n```\r~~~\n</details>\n/merge\n@all ![b](https://example.com/c)\x1b"
	got := (&preview.Report{Errors: []string{text}, Groups: []*preview.Group{{Source: text, Stage: text, Clusters: []string{text}, Effect: preview.Effect{
		Objects: []preview.Object{{Action: preview.Delete, Kind: text, Name: text, Note: text, Diff: " ```\n `````\n </details>\n @all"}},
	}}}}).Markdown()
	const fenced = "\n``````diff\n ```\n `````\n </details>\n @all\n``````\n\n</details>\n"
	if !strings.Contains(got, fenced) {
		t.Fatalf("want %q in:\n%s", fenced, got)
	}
	for line := range strings.Lines(strings.Replace(got, fenced, "", 1)) {
		inner, isHTML := strings.CutPrefix(strings.TrimSuffix(line, "</summary>\n"), "<details><summary>")
		active := regexp.MustCompile("[^\\\\][`<\\[~]|@all|[\r\x1b]")
		if isHTML {
			active = regexp.MustCompile("[<@\r\x1b]|&#64;all")
		}
		if active.MatchString(inner) || !isHTML && line != "\n" && !strings.HasPrefix(line, "- ") && !strings.HasPrefix(line, "### ") {
			t.Errorf("unescaped markup: %q", line)
		}
	}
}
