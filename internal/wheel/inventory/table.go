package inventory

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/overview"
)

// Format chooses the optional columns of a table.
type Format struct {
	Namespaces, Wide bool
	// Now is the reference time for ages.
	Now time.Time
}

// column is shown if isShown is set. An empty cell is a dash, except in the last column.
type column[T any] struct {
	name    string
	isShown bool
	cell    func(T) string
}

func cellsOf[T any](items []T, columns []column[T]) [][]string {
	columns = slices.DeleteFunc(columns, func(c column[T]) bool { return !c.isShown })
	table := make([][]string, len(items)+1)
	for index, c := range columns {
		table[0] = append(table[0], c.name)
		for i, item := range items {
			text := c.cell(item)
			if text == "" && index < len(columns)-1 {
				text = "-"
			}
			table[i+1] = append(table[i+1], text)
		}
	}
	return table
}

// untruncated hides that a writer is a terminal, so that long rows wrap instead of being truncated.
type untruncated struct{ io.Writer }

// PrintRows writes the table of wheel list.
func PrintRows(out io.Writer, rows []overview.Row, format Format) error {
	type row = overview.Row
	hasStages := slices.ContainsFunc(rows, func(r row) bool { return r.Stage != "" })
	return terminal.Table(untruncated{out}, cellsOf(rows, []column[row]{
		{"NAMESPACE", format.Namespaces, func(r row) string { return r.Namespace }},
		{"NAME", true, func(r row) string { return r.Name }},
		{"STAGE", hasStages, func(r row) string { return stage(rows, r) }},
		{"REVISION", true, revision},
		{"VERSION", true, func(r row) string { return r.Label() }},
		{"HEALTHY", true, healthy},
		{"STATUS", true, func(r row) string { return string(r.State) }},
		{"UPDATED", true, func(r row) string { return terminal.Age(r.Updated, format.Now) }},
		{"OBJECT", format.Wide, func(r row) string { return strings.ToLower(r.Kind) + "/" + cmp.Or(r.Space, r.Name) }},
		{"HASH", format.Wide, func(r row) string { return fmt.Sprintf("%.12s", r.Hash) }},
		{"IMAGES", format.Wide, images},
		{"MESSAGE", true, func(r row) string { return r.Message }},
	}))
}

// stage names the Space too if its stage has several.
func stage(rows []overview.Row, row overview.Row) string {
	if slices.ContainsFunc(rows, func(other overview.Row) bool {
		return other.Name == row.Name && other.Stage == row.Stage && other.Namespace == row.Namespace && other.Kind == row.Kind && other.Space != row.Space
	}) {
		return row.Stage + "/" + row.Space
	}
	return row.Stage
}

func revision(row overview.Row) string {
	if row.Revision == 0 {
		return ""
	}
	return fmt.Sprint(row.Revision)
}

func healthy(row overview.Row) string {
	switch {
	case row.Hub:
		return "hub"
	case row.Clusters.Desired == 0 && row.Revision == 0:
		return ""
	}
	return fmt.Sprintf("%d/%d", row.Clusters.Healthy, row.Clusters.Desired)
}

// images ends with a question mark if there may be others.
func images(row overview.Row) string {
	if row.Incomplete != "" {
		return strings.Join(append(slices.Clone(row.Images), "?"), ",")
	}
	return strings.Join(row.Images, ",")
}
