package process

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"

	"wheelwright.dev/wheelwright/internal/platform/posix"
)

const (
	// defaultGrace is the default for Spec.Grace.
	defaultGrace = 10 * time.Second
	// killWait is how long to wait for an exit after SIGKILL. Only a process stuck in the kernel takes longer.
	killWait = 10 * time.Second
)

// Spec describes a process to start.
type Spec struct {
	// Name identifies the process in errors.
	Name string
	// Path is the path of the executable.
	Path string
	// Args are the arguments, excluding the program name.
	Args []string
	// Env is the complete environment as KEY=value pairs. If nil, it is inherited.
	Env []string
	// Dir is the working directory. If empty, it is inherited.
	Dir string
	// LogFile is the file that stdout and stderr are appended to. If empty, they are discarded.
	LogFile string
	// Grace is how long Stop waits after SIGTERM. Defaults to 10 seconds.
	Grace time.Duration
}

// Process is a running or exited child process. Its methods may be called in any order and are safe for concurrent use.
type Process struct {
	spec      Spec
	pid       int
	logOffset int64 // where this run's output starts in the log file
	done      chan struct{}

	mu      sync.Mutex
	stopped bool // termination was requested
	reaped  bool // the PID may have been reused
	err     error
}

// Start starts a process in its own process group. It is killed when ctx is done or the parent exits.
func Start(ctx context.Context, spec Spec) (*Process, error) {
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("start %s: %w", spec.Name, err)
	}
	if spec.Grace == 0 {
		spec.Grace = defaultGrace
	}
	cmd := exec.Command(spec.Path, spec.Args...)
	cmd.Env = spec.Env
	cmd.Dir = spec.Dir
	cmd.SysProcAttr = ownedByParent()
	p := &Process{spec: spec, done: make(chan struct{})}
	if spec.LogFile != "" {
		log, err := os.OpenFile(spec.LogFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
		if err != nil {
			return nil, fmt.Errorf("start %s: open its log: %w", spec.Name, err)
		}
		defer log.Close() // the child has a descriptor of its own
		if p.logOffset, err = log.Seek(0, 2); err != nil {
			return nil, fmt.Errorf("start %s: open its log: %w", spec.Name, err)
		}
		cmd.Stdout, cmd.Stderr = log, log
	}
	if err := fork(cmd); err != nil {
		return nil, fmt.Errorf("start %s: %w", spec.Name, err)
	}
	p.pid = cmd.Process.Pid
	unregister := context.AfterFunc(ctx, func() { p.signalGroup(syscall.SIGKILL) })
	go func() {
		defer close(p.done)
		defer unregister()
		p.wait(cmd)
	}()
	return p, nil
}

// Name returns Spec.Name.
func (p *Process) Name() string { return p.spec.Name }

// Pid returns the process ID, which is also the process group ID. It is invalid once Done is closed.
func (p *Process) Pid() int { return p.pid }

// Done returns a channel that is closed once the process has exited and its group has been killed.
func (p *Process) Done() <-chan struct{} { return p.done }

// Err returns an *ExitError if the process exited unexpectedly, even with code 0. It returns nil while the process runs
// and after Stop, Kill or context cancellation.
func (p *Process) Err() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.err
}

// Stop sends SIGTERM and waits for the process to exit. It falls back to Kill when the grace period expires or ctx is
// done.
func (p *Process) Stop(ctx context.Context) error {
	p.signalLeader(syscall.SIGTERM)
	grace := time.NewTimer(p.spec.Grace)
	defer grace.Stop()
	select {
	case <-p.done:
		return nil
	case <-grace.C:
	case <-ctx.Done():
	}
	return p.Kill()
}

// Kill sends SIGKILL to the process group and waits for the process to exit. It fails only if the process is stuck in
// the kernel.
func (p *Process) Kill() error {
	p.signalGroup(syscall.SIGKILL)
	timeout := time.NewTimer(killWait)
	defer timeout.Stop()
	select {
	case <-p.done:
		return nil
	case <-timeout.C:
		return fmt.Errorf("%s (pid %d) is still there %s after SIGKILL: look at its state with `ps -o stat,wchan -p %d`",
			p.spec.Name, p.pid, killWait, p.pid)
	}
}

func (p *Process) signalLeader(signal syscall.Signal) { p.signal(p.pid, signal) }

func (p *Process) signalGroup(signal syscall.Signal) { p.signal(-p.pid, signal) }

// signal marks the exit as requested and sends the signal. It does nothing once the process is reaped, because the PID
// may have been reused.
func (p *Process) signal(target int, signal syscall.Signal) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.reaped {
		return
	}
	p.stopped = true
	_ = posix.Kill(target, signal) // fails only if the process is already gone
}

// wait reaps the process and records an unexpected exit.
func (p *Process) wait(cmd *exec.Cmd) {
	err := reap(cmd, &p.mu)
	defer p.mu.Unlock()
	p.reaped = true
	if p.stopped {
		return
	}
	if exit := (*exec.ExitError)(nil); err != nil && !errors.As(err, &exit) {
		p.err = fmt.Errorf("wait for %s: %w", p.spec.Name, err)
		return
	}
	p.err = p.exitError(cmd.ProcessState)
}
