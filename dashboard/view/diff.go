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
	// Problem says why nothing else is shown.
	Problem    string
	Highlights []Highlight
	Groups     []DiffGroup
}

// Highlight is a list of findings, such as deletions.
type Highlight struct {
	Title string
	Lines []string
}

// DiffGroup is the diff of clusters that have the same.
type DiffGroup struct {
	Title string
	// Open is set in the stage that is to be approved next.
	Open  bool
	Lines []Line
}

// NewDiff shows a report.
func NewDiff(report *preview.Report, next string) *Diff {
	made := &Diff{}
	for _, section := range report.Highlights() {
		if more := len(section.Lines) - maxHighlights; more > 0 {
			section.Lines = append(section.Lines[:maxHighlights], fmt.Sprintf("and %d more", more))
		}
		made.Highlights = append(made.Highlights, Highlight(section))
	}
	room := maxDiffLines
	for _, group := range report.Groups {
		lines := Lines(group.Diffs())
		for i := range lines {
			if strings.HasPrefix(lines[i].Text, "#") {
				lines[i].Kind = "heading"
			}
		}
		if more := len(lines) - room; more > 0 {
			lines = append(lines[:room], Line{"heading", fmt.Sprintf("%d more lines: run wheel diff changeorder to see them", more)})
		}
		room = max(room-len(lines), 0)
		made.Groups = append(made.Groups, DiffGroup{group.Title() + ": " + group.Summary(), group.Stage == next, lines})
	}
	return made
}
