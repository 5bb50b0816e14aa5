package pods

import (
	"context"
	"errors"
	"fmt"
)

// crashLoopThreshold is the number of consecutive failed runs after which AwaitReady gives up.
const crashLoopThreshold = 5

// Pod is the state of one pod.
type Pod struct {
	Name string
	// Pid is the process id, 0 while no process runs.
	Pid int
	// Ready is true if the readiness probe succeeds.
	Ready bool
	// Restarts counts process exits and failed starts.
	Restarts int
	// LastExit is the cause of the last restart.
	LastExit error
	// LogFile is the path of the pod's log.
	LogFile string
	// MetricsAddress is the host:port of the metrics endpoint, if the process is running and serves one.
	MetricsAddress string
}

// Pods returns the state of all pods.
func (d *Deployment) Pods() []Pod {
	d.mu.Lock()
	defer d.mu.Unlock()
	states := make([]Pod, 0, len(d.pods))
	for _, p := range d.pods {
		states = append(states, p.state())
	}
	return states
}

func (p *pod) state() Pod {
	p.mu.Lock()
	defer p.mu.Unlock()
	state := Pod{Name: p.name, Restarts: p.restarts, LastExit: p.lastExit, LogFile: p.logFile()}
	if p.process == nil {
		return state
	}
	select {
	case <-p.process.Done(): // exited, but not yet recorded
	default:
		state.Pid, state.Ready, state.MetricsAddress = p.process.Pid(), p.ready, p.metrics
	}
	return state
}

func (p *pod) consecutiveFailures() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.failures
}

// AwaitReady blocks until the Deployment exists and all its pods are ready. It fails early if a pod is unsupported or
// crash looping.
func (d *Deployment) AwaitReady(ctx context.Context) error {
	for {
		changed := d.changes.next()
		reason, permanent := d.checkReady()
		switch {
		case reason == nil:
			return nil
		case permanent:
			return fmt.Errorf("Deployment %s/%s: %w", d.namespace, d.name, reason)
		}
		select {
		case <-changed:
		case <-d.runCtx.Done():
		case <-ctx.Done():
			return fmt.Errorf("wait for Deployment %s/%s: %w: %w", d.namespace, d.name, context.Cause(ctx), reason)
		}
	}
}

// checkReady returns nil if all pods are ready, or else the reason and whether it is permanent.
func (d *Deployment) checkReady() (reason error, permanent bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case d.runCtx.Err() != nil:
		return errors.New("its pods were stopped"), true
	case d.object == nil:
		return errors.New("it is not in the cluster"), false
	case d.paused:
		return errors.New("its pods are paused"), false
	case len(d.pods) != d.desiredReplicas():
		return fmt.Errorf("it has %d pods of %d", len(d.pods), d.desiredReplicas()), false
	}
	for _, p := range d.pods {
		if !p.matchesTemplate(d.object) {
			reason = fmt.Errorf("pod %s is of an earlier template", p.name)
			continue
		}
		state, failures := p.state(), p.consecutiveFailures()
		switch {
		case state.Ready:
			continue
		case state.LastExit == nil:
			reason = fmt.Errorf("pod %s is not ready: see %s", p.name, state.LogFile)
		case errors.Is(state.LastExit, errUnsupported):
			return fmt.Errorf("pod %s: %w", p.name, state.LastExit), true
		case failures >= crashLoopThreshold:
			return fmt.Errorf("pod %s has failed %d times: %w", p.name, failures, state.LastExit), true
		default:
			reason = fmt.Errorf("pod %s failed: %w", p.name, state.LastExit)
		}
	}
	return reason, false
}

// Stop terminates all pods gracefully, stops watching the Deployment and waits for the processes to exit. Canceling ctx
// cuts the grace period short.
func (d *Deployment) Stop(ctx context.Context) error {
	err := d.Pause(ctx)
	d.cancel()
	d.group.Wait()
	return err
}

// Pause terminates all pods gracefully until Resume is called.
func (d *Deployment) Pause(ctx context.Context) error { return d.setPaused(ctx, true) }

// Resume starts pods from the current Deployment after Pause.
func (d *Deployment) Resume() { _ = d.setPaused(d.runCtx, false) }

// Restart restarts all pods and waits until they are ready.
func (d *Deployment) Restart(ctx context.Context) error {
	if err := d.Pause(ctx); err != nil {
		return err
	}
	d.Resume()
	return d.AwaitReady(ctx)
}

func (d *Deployment) setPaused(ctx context.Context, paused bool) error {
	d.syncMu.Lock()
	defer d.syncMu.Unlock()
	d.mu.Lock()
	d.paused = paused
	d.mu.Unlock()
	return d.syncPods(ctx)
}

// Kill kills every pod's process to simulate a crash. The pods restart after their backoff; use AwaitReady to wait for
// them.
func (d *Deployment) Kill() error {
	d.mu.Lock()
	pods := d.pods
	d.mu.Unlock()
	var errs []error
	for _, p := range pods {
		errs = append(errs, p.kill())
	}
	return errors.Join(errs...)
}
