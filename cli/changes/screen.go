package changes

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"time"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// Screen displays an order's progress. It redraws in place on a terminal, and otherwise prints a line per new message.
type Screen struct {
	out   io.Writer
	width int
	start time.Time
	lines int
	last  string
}

// NewScreen returns a Screen that writes to out.
func NewScreen(out io.Writer) *Screen {
	return &Screen{out: out, width: terminal.Width(out), start: time.Now()}
}

// Show displays the current state of the order.
func (s *Screen) Show(order *v1alpha1.ChangeOrder) error {
	if s.width == 0 && !order.Status.Phase.HasEnded() {
		if message := terminal.Clean(Message(order)); message != s.last {
			s.last = message
			_, err := fmt.Fprintf(s.out, "%6s  %s\n", time.Since(s.start).Round(time.Second), message)
			return err
		}
		return nil
	}
	var view bytes.Buffer
	if err := (View{Width: s.width, Now: time.Now()}).Print(&view, order); err != nil {
		return err
	}
	if s.lines > 0 {
		fmt.Fprintf(s.out, "\033[%dA\033[J", s.lines)
	}
	s.lines = strings.Count(view.String(), "\n")
	_, err := s.out.Write(view.Bytes())
	return err
}
