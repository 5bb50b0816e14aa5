package view

import (
	"fmt"
	"strings"

	"wheelwright.dev/wheelwright/internal/preview"
)

// The limits of a page. The command line shows everything.
const maxHighlights, maxDiffLines = 50, 5000

// Diff is what a ChangeOrder would change on its clusters.
type Diff struct {
	// Problem explains why the diff is unavailable.
	Problem    string
	Highlights []Highlight
	Groups     []DiffGroup
}

// Highlight is a list of findings, such as deletions.
type Highlight struct {
	Title string
	Lines []string
}

// DiffGroup is a diff that several clusters share.
type DiffGroup struct {
	Title string
	// Open is set in the stage that is to be approved next.
	Open  bool
	Lines []Line
}

// NewDiff converts a preview report, and expands the groups of the stage named next.
func NewDiff(report *preview.Report, next string) *Diff {
	diff := &Diff{}
	for _, section := range report.Highlights() {
		if more := len(section.Lines) - maxHighlights; more > 0 {
			section.Lines = append(section.Lines[:maxHighlights], fmt.Sprintf("and %d more", more))
		}
		diff.Highlights = append(diff.Highlights, Highlight(section))
	}
	linesLeft := maxDiffLines
	for _, group := range report.Groups {
		lines := Lines(group.Diffs())
		for i := range lines {
			if strings.HasPrefix(lines[i].Text, "#") {
				lines[i].Kind = "heading"
			}
		}
		if more := len(lines) - linesLeft; more > 0 {
			lines = append(lines[:linesLeft], Line{"heading", fmt.Sprintf("%d more lines: run wheel diff changeorder to see them", more)})
		}
		linesLeft = max(linesLeft-len(lines), 0)
		diff.Groups = append(diff.Groups, DiffGroup{group.Title() + ": " + group.Summary(), group.Stage == next, lines})
	}
	return diff
}
