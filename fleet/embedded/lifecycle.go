package embedded

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"wheelwright.dev/wheelwright/fleet/process"
)

// errStopped is the cancellation cause set by Stop.
var errStopped = errors.New("control plane was stopped")

// stopOrder stops clients before the servers that they use.
var stopOrder = []string{kwok, scheduler, controllerManager, apiServer, etcd}

// Name is the name from the Options.
func (c *ControlPlane) Name() string { return c.name }

// Dir is the absolute path of the folder of its files.
func (c *ControlPlane) Dir() string { return c.options.Dir }

// LogFile is the file with the output of one of its programs: etcd, kube-apiserver,
// kube-controller-manager, kube-scheduler or kwok.
func (c *ControlPlane) LogFile(program string) string {
	return filepath.Join(c.options.Dir, "logs", program+".log")
}

// Pids returns the process ids of the running programs by name.
func (c *ControlPlane) Pids() map[string]int {
	c.mu.Lock()
	defer c.mu.Unlock()
	pids := map[string]int{}
	for name, p := range c.processes {
		select {
		case <-p.Done():
		default:
			pids[name] = p.Pid()
		}
	}
	return pids
}

// Done returns a channel that is closed after Stop, or when a process exits unexpectedly, which stops the others.
func (c *ControlPlane) Done() <-chan struct{} { return c.runCtx.Done() }

// Err returns the failure that stopped the control plane. It is nil while it runs, and after Stop.
func (c *ControlPlane) Err() error {
	if cause := context.Cause(c.runCtx); cause != nil && !errors.Is(cause, errStopped) {
		return cause
	}
	return nil
}

// Stop kills all processes and waits for them to exit. There is no graceful shutdown: the data is disposable, and
// kube-apiserver would wait a minute for its watchers. Stop is idempotent.
func (c *ControlPlane) Stop(context.Context) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	var errs []error
	for _, name := range stopOrder {
		if p := c.processes[name]; p != nil {
			errs = append(errs, p.Kill())
		}
	}
	c.cancel(errStopped)
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("stop control plane %q: %w", c.name, err)
	}
	return nil
}

// StopAPIServer kills the API server to simulate an outage. The other programs keep running.
func (c *ControlPlane) StopAPIServer(context.Context) error {
	return c.process(apiServer).Kill()
}

// StartAPIServer restarts the API server after StopAPIServer, with the same port and data, and waits until it is ready.
// It also restarts the programs that use it, which could otherwise take a minute to reconnect.
func (c *ControlPlane) StartAPIServer(ctx context.Context) error {
	select {
	case <-c.process(apiServer).Done():
	default:
		return fmt.Errorf("the API server of %q is running already", c.name)
	}
	if err := c.run(apiServer); err != nil {
		return err
	}
	ctx, cancel := c.whileAlive(ctx)
	defer cancel()
	if err := await(ctx, "the API server", c.apiServerReady); err != nil {
		return err
	}
	for _, program := range c.clients() {
		if err := c.process(program).Kill(); err != nil {
			return err
		}
		if err := c.run(program); err != nil {
			return err
		}
	}
	return nil
}

func (c *ControlPlane) process(name string) *process.Process {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.processes[name]
}
