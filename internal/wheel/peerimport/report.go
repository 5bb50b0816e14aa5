package peerimport

import (
	"fmt"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/internal/packages/manifestset"
)

// Counts holds the totals of input objects and resulting Spaces.
type Counts struct{ Converted, Partly, NotConverted, Skipped, Spaces, Paused int }

func (c Counts) String() string {
	return fmt.Sprintf("Objects: %d converted, %d partly converted, %d not converted, %d skipped. Spaces: %d, of which %d are paused.",
		c.Converted, c.Partly, c.NotConverted, c.Skipped, c.Spaces, c.Paused)
}

// hasSpaces reports whether an object or any of its descendants has a delivery.
func (o *origin) hasSpaces() bool {
	return len(o.deliveries) > 0 || slices.ContainsFunc(o.children, (*origin).hasSpaces)
}

// Report returns the conversion result of each object, and the totals.
func (r *Result) Report() (lines []string, counts Counts) {
	spacesOf, clusters := map[*origin][]string{}, map[string]bool{}
	for _, s := range r.spaces {
		if counts.Spaces++; s.object.Spec.Paused {
			counts.Paused++
		}
		for _, d := range s.deliveries {
			spacesOf[d.origin], clusters[d.origin.cluster] = appendNew(spacesOf[d.origin], s.String()), true
		}
	}
	var notes []string
	objectsByNote := map[string][]string{}
	for _, o := range r.origins {
		name, status, gaps := o.String(), "converted", o.allGaps()
		switch {
		case len(gaps) > 0 && o.hasSpaces():
			counts.Partly, status = counts.Partly+1, "partly converted"
		case len(gaps) > 0:
			counts.NotConverted, status = counts.NotConverted+1, "not converted"
		case o.skipped != "":
			counts.Skipped, status = counts.Skipped+1, "skipped: "+o.skipped
		default:
			counts.Converted++
		}
		if spaces := spacesOf[o]; len(spaces) > 0 {
			if status += " to Space " + strings.Join(spaces, ", "); len(gaps) > 0 {
				status += ", which is paused"
			} else if o.isSuspended {
				status += ", which is paused as it was"
			}
		}
		if len(clusters) > 1 && o.cluster != "" {
			status = "on " + o.cluster + ", " + status
		}
		lines = append(lines, name+": "+status)
		if len(o.gaps) == 0 && len(gaps) > 0 {
			lines = append(lines, "  see "+o.parent.String())
		}
		for _, gap := range o.gaps {
			lines = append(lines, "  not converted: "+gap)
		}
		for _, note := range o.notes {
			if objectsByNote[note] == nil {
				notes = append(notes, note)
			}
			objectsByNote[note] = appendNew(objectsByNote[note], name)
		}
	}
	for _, gap := range r.Gaps {
		lines = append(lines, "not converted: "+gap)
	}
	if len(notes)+len(r.Notes) > 0 {
		lines = append(lines, "", "Differences:")
	}
	for _, note := range notes {
		lines = append(lines, "  "+note, "    in "+manifestset.Enumerate(objectsByNote[note]))
	}
	for _, note := range r.Notes {
		lines = append(lines, "  "+readable(note))
	}
	for i := range lines {
		lines[i] = oneLine(lines[i])
	}
	return lines, counts
}
