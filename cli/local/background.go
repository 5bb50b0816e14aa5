package local

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync/atomic"
	"syscall"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/internal/platform/posix"
)

// message is one JSON line from a background fleet to its parent process.
type message struct {
	// Begin and End name a step.
	Begin string `json:"begin,omitempty"`
	End   string `json:"end,omitempty"`
	// Failed is set if the ended step failed.
	Failed bool `json:"failed,omitempty"`
	// Ready is set once the fleet is up.
	Ready bool `json:"ready,omitempty"`
	// Error is set if startup failed.
	Error string `json:"error,omitempty"`
}

// Background starts a fleet in a child process, shows its steps, and returns once it is up. If ctx is canceled first,
// it terminates the child and waits for it. args must make this executable run the fleet and call Report.
func Background(ctx context.Context, folder Folder, steps *terminal.Steps, args ...string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	if folder.Running() {
		state, _ := folder.State() // the fleet may not have written it yet
		return &RunningError{Folder: folder.Path(), State: state}
	}
	if err := os.MkdirAll(folder.Path(), 0o700); err != nil {
		return err
	}
	reports, writer, err := os.Pipe()
	if err != nil {
		return err
	}
	defer reports.Close()
	// Should this process be killed before the fleet is up, the kernel closes alive, and the fleet's process sees it.
	starter, alive, err := os.Pipe()
	if err != nil {
		return errors.Join(err, writer.Close())
	}
	defer alive.Close()
	command := exec.Command(self, args...)
	command.ExtraFiles = []*os.File{writer, starter}
	command.SysProcAttr = posix.NewSession() // detach from the terminal's Ctrl-C
	err = command.Start()
	if err := errors.Join(err, writer.Close(), starter.Close()); err != nil {
		return fmt.Errorf("starting the fleet's process: %w", err)
	}
	stop := context.AfterFunc(ctx, func() { _ = command.Process.Signal(syscall.SIGTERM) }) // it may have ended
	defer stop()
	if err := show(reports, steps); err != nil {
		return errors.Join(ctx.Err(), err, ignoreExitError(command.Wait()))
	}
	return command.Process.Release()
}

// show relays the fleet's steps until it is ready, or has ended.
func show(reports io.Reader, steps *terminal.Steps) error {
	running := map[string]func(error){}
	lines := bufio.NewScanner(reports)
	for lines.Scan() {
		var m message
		if err := json.Unmarshal(lines.Bytes(), &m); err != nil {
			return fmt.Errorf("reading the fleet's report: %w", err)
		}
		switch {
		case m.Begin != "":
			running[m.Begin] = steps.Begin(m.Begin)
		case m.End != "":
			var err error
			if m.Failed {
				err = errors.New("failed")
			}
			running[m.End](err)
		case m.Ready:
			return nil
		case m.Error != "":
			return errors.New(m.Error)
		}
	}
	return errors.Join(errors.New("the fleet's process ended before the fleet was up"), lines.Err())
}

// ignoreExitError drops a nonzero exit status, since the child has already reported the cause.
func ignoreExitError(err error) error {
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		return nil
	}
	return err
}

// Reporter is the other end of Background's pipes.
type Reporter struct {
	out   io.WriteCloser
	ready atomic.Bool
}

// Report takes over the pipes that Background passed as file descriptors 3 and 4. The returned context is also canceled
// if the parent exits before Ready.
func Report(ctx context.Context) (*Reporter, context.Context, error) {
	out, starter := os.NewFile(3, "reports"), os.NewFile(4, "starter")
	for _, pipe := range []*os.File{out, starter} {
		if _, err := pipe.Stat(); err != nil {
			return nil, nil, errors.New("this command is for 'wheel up' to run: use that")
		}
	}
	r := &Reporter{out: out}
	ctx, cancel := context.WithCancelCause(ctx)
	go func() { // returns when the parent exits, soon after Ready
		_, _ = starter.Read(make([]byte, 1)) // nothing is ever written: it returns when the other end closes
		if !r.ready.Load() {
			cancel(errors.New("the process that started this fleet has exited"))
		}
	}()
	return r, ctx, nil
}

// Progress reports a step. Its signature matches fleet.Options.
func (r *Reporter) Progress(step string) (done func(error)) {
	r.send(message{Begin: step})
	return func(err error) { r.send(message{End: step, Failed: err != nil}) }
}

// Ready reports that the fleet is up, and closes the pipe.
func (r *Reporter) Ready() error {
	r.ready.Store(true)
	r.send(message{Ready: true})
	return r.out.Close()
}

// Failed reports a startup error.
func (r *Reporter) Failed(err error) { r.send(message{Error: err.Error()}) }

// send writes one line. A write error is ignored, because the parent is then gone and this process is about to stop.
func (r *Reporter) send(m message) {
	line, err := json.Marshal(m)
	if err != nil {
		return
	}
	_, _ = r.out.Write(append(line, '\n'))
}
