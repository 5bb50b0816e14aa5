package terminal

import (
	"bytes"
	"io"
	"os"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/term"
)

// Clean returns text on one line, without control characters. Text from definitions, properties and pods may contain
// escape sequences or bidirectional overrides.
func Clean(text string) string {
	return strings.Join(strings.Fields(strings.Map(printable, text)), " ")
}

func printable(r rune) rune {
	switch {
	case unicode.IsPrint(r), r == '\n', r == '\t':
		return r
	case unicode.IsSpace(r):
		return ' '
	}
	return utf8.RuneError
}

// Printable wraps a terminal to replace control characters other than newlines and tabs. Any other writer is returned
// unchanged.
func Printable(out io.Writer) io.Writer {
	if Width(out) == 0 {
		return out
	}
	return cleaner{out}
}

type cleaner struct{ out io.Writer }

func (c cleaner) Write(text []byte) (int, error) {
	_, err := c.out.Write(bytes.Map(printable, text))
	return len(text), err
}

// Cut truncates text to width columns. A width of 0 or less disables it.
func Cut(text string, width int) string {
	if width <= 0 || utf8.RuneCountInString(text) <= width {
		return text
	}
	return string([]rune(text)[:width-1]) + "…"
}

// Width returns the width of out, or 0 if it is not a terminal.
func Width(out io.Writer) int {
	file, ok := out.(*os.File)
	if !ok || !term.IsTerminal(int(file.Fd())) {
		return 0
	}
	width, _, err := term.GetSize(int(file.Fd()))
	if err != nil {
		return 0
	}
	return width
}
