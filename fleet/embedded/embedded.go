package embedded

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"k8s.io/client-go/kubernetes"

	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/process"
)

// adminUser is the base name of the admin kubeconfig.
const adminUser = "admin"

// startTimeout is many times what a startup needs on a slow machine.
const startTimeout = 3 * time.Minute

// startAttempts bounds the retries after another process takes a chosen port.
const startAttempts = 5

// errExited marks an unexpected exit of a control plane.
var errExited = errors.New("control plane has ended")

// Options describe a control plane.
type Options struct {
	// Name identifies the control plane in kubeconfigs and errors. It must be a DNS label.
	Name string
	// Dir holds certificates, kubeconfigs, logs and data. It is created if missing, must not hold another control
	// plane, and is kept after Stop for the logs.
	Dir string
	// Assets are the programs to run, from build.ControlPlane.
	Assets build.Assets
	// APIServerPort is the port of the API server; 0 picks a free one.
	APIServerPort int
	// NoScheduler leaves out the scheduler: pods stay Pending.
	NoScheduler bool
	// NoNodes leaves out kwok and the node: pods stay Pending.
	NoNodes bool
	// APIServerOnly starts just etcd and the API server, which is faster. Nothing collects garbage, empties deleted namespaces,
	// aggregates ClusterRoles or creates the default ServiceAccounts.
	APIServerOnly bool
}

// ControlPlane is a running control plane. Its methods may be called from several goroutines.
type ControlPlane struct {
	name    string
	options Options
	ports   ports
	pki     *pki
	admin   keyPair
	client  kubernetes.Interface

	// runCtx is canceled, with the cause, when the control plane stops. All processes are bound to it.
	runCtx context.Context
	cancel context.CancelCauseFunc

	mu        sync.Mutex
	processes map[string]*process.Process
}

// Start starts a control plane and returns when it is ready for use: the API server serves, the
// controllers have created the default objects, and the node accepts pods. ctx bounds the start
// only. A failed or cancelled start leaves no process behind.
func Start(ctx context.Context, options Options) (*ControlPlane, error) {
	var err error
	for range startAttempts {
		var c *ControlPlane
		if c, err = startOnce(ctx, options); err == nil {
			return c, nil
		}
		if !lostPort(err) {
			break
		}
	}
	return nil, fmt.Errorf("start control plane %q: %w", options.Name, err)
}

func startOnce(ctx context.Context, options Options) (*ControlPlane, error) {
	c, err := prepare(options)
	if err != nil {
		return nil, err
	}
	return c.start(ctx)
}

// start launches a prepared control plane, and cleans up if that fails.
func (c *ControlPlane) start(ctx context.Context) (_ *ControlPlane, err error) {
	defer func() {
		if err != nil {
			if cause := c.Err(); cause != nil {
				err = cause // report the root cause
			}
			err = errors.Join(err, c.Stop(context.WithoutCancel(ctx)), os.RemoveAll(c.dataDir()))
		}
	}()
	ctx, cancel := c.whileAlive(ctx)
	defer cancel()
	ctx, cancelLimit := context.WithTimeoutCause(ctx, startTimeout, fmt.Errorf("it took longer than %s", startTimeout))
	defer cancelLimit()
	return c, c.launch(ctx)
}

// whileAlive returns a context that is also canceled when the control plane stops, with the same cause.
func (c *ControlPlane) whileAlive(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(c.runCtx, func() { cancel(context.Cause(c.runCtx)) })
	return ctx, func() {
		stop()
		cancel(nil)
	}
}

// prepare creates the directories, certificates and kubeconfigs, and picks the ports.
func prepare(options Options) (*ControlPlane, error) {
	if options.Assets.Programs == "" {
		return nil, errors.New("no programs to run: fill Options.Assets from build.ControlPlane")
	}
	dir, err := filepath.Abs(options.Dir)
	if err != nil {
		return nil, err
	}
	options.Dir = dir
	if err := os.MkdirAll(filepath.Join(dir, "logs"), 0o700); err != nil {
		return nil, err
	}
	c := &ControlPlane{name: options.Name, options: options, processes: map[string]*process.Process{}}
	// A retry finds its own certificates and logs here, but never data.
	if _, err := os.Stat(c.dataDir()); !os.IsNotExist(err) {
		return nil, fmt.Errorf("%s holds the data of another control plane: remove it or choose another folder", dir)
	}
	c.runCtx, c.cancel = context.WithCancelCause(context.Background())
	if c.ports, err = pickPorts(options.APIServerPort); err != nil {
		return nil, err
	}
	if c.pki, err = newPKI(); err != nil {
		return nil, err
	}
	if err := c.pki.write(c.pkiFile("")); err != nil {
		return nil, err
	}
	if err := c.writeUsers(); err != nil {
		return nil, err
	}
	if c.client, err = kubernetes.NewForConfig(c.RESTConfig()); err != nil {
		return nil, err
	}
	return c, nil
}

// launch starts the processes in dependency order and waits until the control plane is ready.
func (c *ControlPlane) launch(ctx context.Context) error {
	// An API server that finds no etcd goes to sleep for a second before it tries again.
	if err := c.run(etcd); err != nil {
		return err
	}
	if err := await(ctx, "etcd", c.etcdReady); err != nil {
		return err
	}
	if err := c.run(apiServer); err != nil {
		return err
	}
	if err := await(ctx, "the API server", c.apiServerReady); err != nil {
		return err
	}
	if c.options.APIServerOnly {
		return nil
	}
	for _, program := range c.clients() {
		if err := c.run(program); err != nil {
			return err
		}
	}
	if !c.options.NoNodes {
		if err := c.createNode(ctx); err != nil {
			return err
		}
	}
	if err := await(ctx, "the controllers", c.controllersReady); err != nil {
		return err
	}
	if c.options.NoNodes {
		return nil
	}
	return await(ctx, "the node", c.nodeReady)
}

// clients are the programs that use the API server.
func (c *ControlPlane) clients() []string {
	if c.options.APIServerOnly {
		return nil
	}
	programs := []string{controllerManager}
	if !c.options.NoScheduler {
		programs = append(programs, scheduler)
	}
	if !c.options.NoNodes {
		programs = append(programs, kwok)
	}
	return programs
}

// run starts a program. If it exits unexpectedly, the control plane stops.
func (c *ControlPlane) run(program string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	p, err := process.Start(c.runCtx, c.spec(program))
	if err != nil {
		return err
	}
	c.processes[program] = p
	go func() {
		<-p.Done()
		if err := p.Err(); err != nil {
			c.cancel(fmt.Errorf("%w: %w", errExited, err))
		}
	}()
	return nil
}
