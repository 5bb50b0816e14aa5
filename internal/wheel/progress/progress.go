// Package progress shows the status of an operation that a command waits for. New returns a Display for a terminal or a
// log.
package progress

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"k8s.io/utils/lru"

	"wheelwright.dev/wheelwright/cli/terminal"
)

// Display shows a state that changes.
type Display interface {
	// Update replaces the state. The first line is its summary.
	Update(lines ...string)
	// Close leaves the last state in the output.
	Close()
}

// New returns a Display that updates in place if out is a terminal, and otherwise passes the lines that change to report.
func New(out io.Writer, report func(string)) Display {
	if terminal.Width(out) > 0 {
		return &screen{out: out, width: func() int { return terminal.Width(out) }}
	}
	return &log{report: report, details: lru.New(100)}
}

type log struct {
	report  func(string)
	summary string
	// details remembers the reported lines, because a retrying step alternates between a few messages.
	details *lru.Cache
}

func (l *log) Update(lines ...string) {
	if len(lines) == 0 {
		return
	}
	for _, line := range lines[1:] {
		if _, isKnown := l.details.Get(line); !isKnown {
			l.details.Add(line, true)
			l.report(terminal.Clean(line))
		}
	}
	if lines[0] != l.summary {
		l.summary = lines[0]
		l.report(terminal.Clean(l.summary))
	}
}

func (*log) Close() {}

// maxRows keeps the state within a small terminal, because rows that have scrolled out cannot be erased.
const maxRows = 12

type screen struct {
	out   io.Writer
	width func() int
	lines []string
	rows  int
}

func (s *screen) Update(lines ...string) {
	if len(lines) == 0 || slices.Equal(lines, s.lines) {
		return
	}
	s.lines = lines
	var rows []string
	for _, line := range lines {
		// Wrapped here, so that the number of rows to erase is known.
		for row := range slices.Chunk([]rune(terminal.Clean(line)), max(s.width()-1, 1)) {
			rows = append(rows, string(row))
		}
	}
	if len(rows) > maxRows {
		rows = append(rows[:maxRows-1], "…")
	}
	s.replace(rows)
	s.rows = len(rows)
}

func (s *screen) Close() {
	whole := make([]string, len(s.lines))
	for i, line := range s.lines {
		whole[i] = terminal.Clean(line)
	}
	s.replace(whole)
	s.lines, s.rows = nil, 0
}

func (s *screen) replace(rows []string) {
	var text strings.Builder
	if s.rows > 0 {
		fmt.Fprintf(&text, "\033[%dA\r\033[J", s.rows)
	}
	for _, row := range rows {
		text.WriteString(row + "\n")
	}
	fmt.Fprint(s.out, text.String())
}
