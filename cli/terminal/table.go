package terminal

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/liggitt/tabwriter"
	"k8s.io/apimachinery/pkg/util/duration"
)

// Table writes rows in columns, with the first as the header. Lines are truncated only on a terminal.
func Table(out io.Writer, rows [][]string) error { return NewColumns(out).Write(rows) }

// Columns writes a table incrementally.
type Columns struct {
	out     io.Writer
	width   int
	buffer  bytes.Buffer
	columns *tabwriter.Writer
	begun   bool
}

// NewColumns returns a Columns that writes to out.
func NewColumns(out io.Writer) *Columns { return newColumns(out, Width(out)) }

func newColumns(out io.Writer, width int) *Columns {
	table := &Columns{out: out, width: width}
	table.columns = tabwriter.NewWriter(&table.buffer, 2, 0, 3, ' ', tabwriter.RememberWidths)
	return table
}

// Begun reports whether anything was written.
func (c *Columns) Begun() bool { return c.begun }

// Write appends rows. Columns never get narrower than in earlier calls.
func (c *Columns) Write(rows [][]string) error {
	c.begun = true
	for _, row := range rows {
		cells := make([]string, len(row))
		for i, text := range row {
			cells[i] = cell(text)
		}
		fmt.Fprintln(c.columns, strings.Join(cells, "\t"))
	}
	if err := c.columns.Flush(); err != nil {
		return err
	}
	defer c.buffer.Reset()
	for line := range strings.Lines(c.buffer.String()) {
		if _, err := fmt.Fprintln(c.out, Cut(strings.TrimRight(line, " \n"), c.width)); err != nil {
			return err
		}
	}
	return nil
}

// cell applies Clean, but preserves a tree-drawing prefix.
func cell(text string) string {
	rest := strings.TrimLeft(text, " │├└─")
	return text[:len(text)-len(rest)] + Clean(rest)
}

// Age formats the elapsed time like kubectl, or returns "-" for the zero time.
func Age(since, now time.Time) string {
	if since.IsZero() {
		return "-"
	}
	return duration.HumanDuration(max(now.Sub(since), 0))
}
