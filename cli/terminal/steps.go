package terminal

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"
)

// Steps displays the progress of possibly concurrent steps. On a terminal, running steps share a status line. Otherwise
// it prints completions, and periodic reminders for slow steps.
type Steps struct {
	out         io.Writer
	interactive bool
	width       func() int

	mu      sync.Mutex
	running []*step
	shown   bool // the status line is visible

	stop chan struct{}
	done sync.WaitGroup
}

type step struct {
	name        string
	status      string
	started     time.Time
	lastPrinted time.Time
}

const (
	refreshInterval  = 200 * time.Millisecond
	reminderInterval = 10 * time.Second
)

// NewSteps starts showing steps on out, until Close.
func NewSteps(out io.Writer) *Steps {
	s := &Steps{out: out, stop: make(chan struct{}), width: func() int { return 80 }}
	if file, ok := out.(*os.File); ok && term.IsTerminal(int(file.Fd())) {
		s.interactive = true
		s.width = func() int {
			if width, _, err := term.GetSize(int(file.Fd())); err == nil {
				return width
			}
			return 80
		}
	}
	s.done.Go(s.tick)
	return s
}

// Close stops the display and discards unfinished steps.
func (s *Steps) Close() {
	close(s.stop)
	s.done.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.clearLine()
}

// Begin starts a step. The returned function ends it.
func (s *Steps) Begin(name string) (done func(error)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	current := &step{name: name, started: now, lastPrinted: now}
	s.running = append(s.running, current)
	return func(err error) { s.end(current, err) }
}

// Follow is Begin with status updates. They replace the step's text on a terminal, and are printed as lines otherwise.
func (s *Steps) Follow(name string) (update func(string), done func(error)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	current := &step{name: name, started: time.Now(), lastPrinted: time.Now()}
	s.running = append(s.running, current)
	update = func(text string) {
		s.mu.Lock()
		defer s.mu.Unlock()
		if text == current.status {
			return
		}
		current.status, current.lastPrinted = text, time.Now()
		if !s.interactive {
			fmt.Fprintf(s.out, "    %6s  %s\n", seconds(time.Since(current.started)), text)
		}
	}
	return update, func(err error) { s.end(current, err) }
}

// Run calls run as a step.
func (s *Steps) Run(name string, run func() error) error {
	done := s.Begin(name)
	err := run()
	done(err)
	return err
}

// Printf prints lines between the steps.
func (s *Steps) Printf(format string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.clearLine()
	fmt.Fprintf(s.out, format, args...)
}

func (s *Steps) end(current *step, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.running = slices.DeleteFunc(s.running, func(other *step) bool { return other == current })
	s.clearLine()
	mark := "✓"
	if err != nil {
		mark = "✗"
	}
	fmt.Fprintf(s.out, "  %s %s (%s)\n", mark, current.name, seconds(time.Since(current.started)))
}

func (s *Steps) tick() {
	ticker := time.NewTicker(refreshInterval)
	defer ticker.Stop()
	for {
		select {
		case <-s.stop:
			return
		case now := <-ticker.C:
			s.show(now)
		}
	}
}

// show redraws the status line on a terminal, and otherwise prints reminders for slow steps.
func (s *Steps) show(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.interactive {
		s.clearLine()
		if line := s.statusLine(now); line != "" {
			fmt.Fprint(s.out, line)
			s.shown = true
		}
		return
	}
	for _, current := range s.running {
		if now.Sub(current.lastPrinted) >= reminderInterval {
			current.lastPrinted = now
			fmt.Fprintf(s.out, "  … %s (%s so far)\n", current.name, seconds(now.Sub(current.started)))
		}
	}
}

func (s *Steps) statusLine(now time.Time) string {
	if len(s.running) == 0 {
		return ""
	}
	names := make([]string, 0, len(s.running))
	for _, current := range s.running {
		if current.status != "" {
			names = append(names, current.name+": "+current.status)
		} else {
			names = append(names, current.name)
		}
	}
	line := []rune(fmt.Sprintf("  … %s (%s)", strings.Join(names, ", "), seconds(now.Sub(s.running[0].started))))
	return string(line[:min(len(line), max(s.width()-1, 20))])
}

// clearLine erases the status line, if it is visible.
func (s *Steps) clearLine() {
	if s.shown {
		fmt.Fprint(s.out, "\r\033[K")
		s.shown = false
	}
}

func seconds(d time.Duration) string {
	if d < 10*time.Second {
		return fmt.Sprintf("%.1fs", d.Seconds())
	}
	return d.Round(time.Second).String()
}
