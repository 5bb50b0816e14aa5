package pods

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"wheelwright.dev/wheelwright/fleet/process"
)

// errKilled is the exit reason of a process terminated by Kill.
var errKilled = errors.New("killed on request")

// refreshInterval is how often mounted ConfigMaps and Secrets are reloaded. The kubelet uses one minute.
const refreshInterval = 5 * time.Second

// pod keeps one process running.
type pod struct {
	deployment *Deployment
	index      int
	name       string
	spec       corev1.PodSpec
	dir        string

	runCtx context.Context
	cancel context.CancelFunc
	done   chan struct{}
	// credentials is created by the first run and accessed only by the current run.
	credentials *identity
	// stopErr is the error from stopping the process. Read it only after done is closed.
	stopErr error

	mu       sync.Mutex
	process  *process.Process
	metrics  string // metrics address
	ready    bool
	restarts int
	failures int // exits since the pod was last ready
	lastExit error
}

// startPod starts a pod from the current template. The caller must hold d.mu.
func (d *Deployment) startPod(index int) *pod {
	name := fmt.Sprintf("%s-%d", d.name, index)
	p := &pod{
		deployment: d,
		index:      index,
		name:       name,
		spec:       *d.object.Spec.Template.Spec.DeepCopy(),
		dir:        filepath.Join(d.options.LogDir, name),
		done:       make(chan struct{}),
	}
	p.runCtx, p.cancel = context.WithCancel(d.runCtx)
	d.group.Go(func() {
		defer close(p.done)
		p.keepRunning()
	})
	return p
}

// matchesTemplate reports whether the pod was created from the Deployment's current template.
func (p *pod) matchesTemplate(object *appsv1.Deployment) bool {
	return equality.Semantic.DeepEqual(p.spec, object.Spec.Template.Spec)
}

// stop terminates the process gracefully and waits for it to exit. Canceling ctx cuts the grace period short. It fails
// if the process is stuck in the kernel.
func (p *pod) stop(ctx context.Context) error {
	p.cancel()
	select {
	case <-p.done:
		return p.stopErr
	case <-ctx.Done():
	}
	err := p.kill()
	<-p.done
	return err
}

// kill kills the pod's process, if any.
func (p *pod) kill() error {
	p.mu.Lock()
	current := p.process
	p.mu.Unlock()
	if current == nil {
		return nil
	}
	return current.Kill()
}

// keepRunning restarts the process until the pod is stopped.
func (p *pod) keepRunning() {
	var restartBackoff backoff
	for {
		started := time.Now()
		err := p.runOnce()
		if p.runCtx.Err() != nil {
			return
		}
		wait := restartBackoff.next(time.Since(started))
		p.updateState(func() {
			p.lastExit, p.process, p.ready = err, nil, false
			p.restarts++
			p.failures++
		})
		if errors.Is(err, errUnsupported) {
			<-p.runCtx.Done()
			return
		}
		select {
		case <-p.runCtx.Done():
			return
		case <-time.After(wait):
		}
	}
}

// runOnce runs the process and returns why it exited or failed to start.
func (p *pod) runOnce() error {
	plan, err := p.prepare()
	if err != nil {
		return err
	}
	// Detach from the pod's context, whose cancellation would kill the process without a grace period.
	running, err := process.Start(context.WithoutCancel(p.runCtx), process.Spec{
		Name:    "pod " + p.name,
		Path:    plan.path,
		Args:    plan.args,
		Env:     append(p.hostEnv(), plan.env...),
		Dir:     p.dir,
		LogFile: p.logFile(),
		Grace:   plan.grace,
	})
	if err != nil {
		return err
	}
	p.updateState(func() { p.process, p.metrics = running, plan.metricsAddress })
	workerCtx, cancel := context.WithCancel(p.runCtx)
	var workers sync.WaitGroup
	workers.Go(func() { p.probe(workerCtx, plan.readyURL) })
	workers.Go(func() { p.refreshLoop(workerCtx, plan) })
	select {
	case <-running.Done():
	case <-p.runCtx.Done():
		p.stopErr = running.Stop(context.WithoutCancel(p.runCtx))
	}
	cancel()
	workers.Wait()
	if err := running.Err(); err != nil {
		return err
	}
	return errKilled
}

// prepare builds the plan and writes the volumes and credentials from current cluster state.
func (p *pod) prepare() (*plan, error) {
	d := p.deployment
	if err := os.MkdirAll(p.dir, 0o700); err != nil {
		return nil, err
	}
	plan, err := newPlan(p.runCtx, p.identity(), p.spec, filepath.Join(p.dir, "volumes"), d.options.Binaries)
	if err != nil {
		return nil, err
	}
	for _, m := range plan.mounts {
		// Reuse the previous contents if the API server is down.
		if err := m.sync(p.runCtx, p.identity().objects); err != nil && !m.exists() {
			return nil, err
		}
	}
	if p.credentials == nil {
		p.credentials, err = newIdentity(d.config, d.client, d.namespace, p.identity().serviceAccount, p.dir)
		if err != nil {
			return nil, err
		}
	}
	// Likewise, reuse the token until it is due for renewal.
	if time.Now().Before(p.credentials.renewAt) {
		return plan, nil
	}
	return plan, p.credentials.renew(p.runCtx)
}

func (p *pod) identity() podIdentity {
	d := p.deployment
	account := p.spec.ServiceAccountName
	if account == "" {
		account = "default"
	}
	return podIdentity{
		namespace: d.namespace, name: p.name, serviceAccount: account,
		objects: clusterObjects{client: d.client, namespace: d.namespace},
	}
}

// hostEnv returns the variables added to the container's environment.
func (p *pod) hostEnv() []string {
	return []string{
		"PATH=" + os.Getenv("PATH"), "HOME=" + p.dir, "TMPDIR=" + os.TempDir(),
		"HOSTNAME=" + p.name, "KUBECONFIG=" + p.credentials.kubeconfig,
	}
}

// refreshLoop renews the token and reloads volumes until ctx is done. On failure the old files stay in place until the
// next attempt.
func (p *pod) refreshLoop(ctx context.Context, plan *plan) {
	volumes := time.NewTicker(refreshInterval)
	defer volumes.Stop()
	token := time.NewTimer(time.Until(p.credentials.renewAt))
	defer token.Stop()
	objects := p.identity().objects
	for {
		select {
		case <-ctx.Done():
			return
		case <-volumes.C:
			for _, m := range plan.mounts {
				_ = m.sync(ctx, objects)
			}
		case <-token.C:
			if err := p.credentials.renew(ctx); err != nil {
				token.Reset(refreshInterval)
			} else {
				token.Reset(time.Until(p.credentials.renewAt))
			}
		}
	}
}

// updateState calls change under the lock and notifies waiters.
func (p *pod) updateState(change func()) {
	p.mu.Lock()
	change()
	p.mu.Unlock()
	p.deployment.changes.notify()
}

func (p *pod) logFile() string {
	return filepath.Join(p.deployment.options.LogDir, p.name+".log")
}
