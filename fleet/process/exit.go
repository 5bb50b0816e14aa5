package process

import (
	"fmt"
	"io"
	"os"
	"strings"
	"syscall"
)

const (
	tailLines = 12
	tailBytes = 16 << 10
	lineBytes = 400
)

// ExitError describes an unexpected process exit.
type ExitError struct {
	Name string
	// Code is the exit code, or -1 if the process was terminated by a signal.
	Code int
	// Signal is the terminating signal, or 0.
	Signal syscall.Signal
	// LogFile is the path of the full log, or empty if output was discarded.
	LogFile string
	// LogTail holds the last lines of output.
	LogTail []string
}

// Error returns the process name, exit status and log tail.
func (e *ExitError) Error() string {
	status := fmt.Sprintf("exited with code %d", e.Code)
	if e.Signal != 0 {
		status = fmt.Sprintf("was ended by signal %d (%s)", e.Signal, e.Signal)
	}
	switch {
	case e.LogFile == "":
		return fmt.Sprintf("%s %s", e.Name, status)
	case len(e.LogTail) == 0:
		return fmt.Sprintf("%s %s with no output in %s", e.Name, status, e.LogFile)
	}
	return fmt.Sprintf("%s %s; the end of %s:\n  %s", e.Name, status, e.LogFile, strings.Join(e.LogTail, "\n  "))
}

func (p *Process) exitError(state *os.ProcessState) *ExitError {
	exit := &ExitError{Name: p.spec.Name, Code: state.ExitCode(), LogFile: p.spec.LogFile, LogTail: p.LogTail()}
	if status, ok := state.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		exit.Signal = status.Signal()
	}
	return exit
}

// LogTail returns the last lines logged by this run, truncating long ones. It returns nil if there is no readable log
// file.
func (p *Process) LogTail() []string {
	if p.spec.LogFile == "" {
		return nil
	}
	file, err := os.Open(p.spec.LogFile)
	if err != nil {
		return nil
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return nil
	}
	start := max(p.logOffset, info.Size()-tailBytes)
	content, err := io.ReadAll(io.NewSectionReader(file, start, info.Size()-start))
	if err != nil {
		return nil
	}
	lines := strings.Split(strings.TrimSpace(string(content)), "\n")
	if len(lines) == 1 && lines[0] == "" {
		return nil
	}
	lines = lines[max(0, len(lines)-tailLines):]
	for i, line := range lines {
		if len(line) > lineBytes {
			lines[i] = strings.ToValidUTF8(line[:lineBytes], "") + "..."
		}
	}
	return lines
}
