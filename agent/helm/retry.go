package helm

import (
	"context"
	"errors"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/lru"
	ctrl "sigs.k8s.io/controller-runtime"

	"wheelwright.dev/wheelwright/agent/workflow"
)

const (
	minRetryDelay = time.Second
	maxRetryDelay = 5 * time.Minute
	// retryJitter keeps the clusters of a fleet from hitting a registry simultaneously.
	retryJitter = 0.25
	// maxDisruptions bounds the attempts with hooks that do not count toward a step's retries.
	maxDisruptions = 10
	// A cause is checked from firstProbe to lastProbe after a change, because discovery and authorization lag behind the watch.
	firstProbe, lastProbe = 500 * time.Millisecond, 8 * time.Second
	maxPostponed          = 1024
)

// postponed is a step in backoff. It is kept in memory, so a restarted agent retries immediately.
type postponed struct {
	*obstacle
	// waits counts the delays since the cause last changed, and disruptions counts all disruptive attempts.
	waits, disruptions int
	// delay ends at its deadline, or with errCauseGone.
	delay  context.Context
	cancel context.CancelCauseFunc
}

var errCauseGone = errors.New("the cause of the failure is gone")

func newPostponed() *lru.Cache {
	return lru.NewWithEvictionFunc(maxPostponed, func(_ lru.Key, step any) { step.(*postponed).cancel(nil) })
}

// retryDelay doubles with each wait, and is never shorter than a server asked for.
func retryDelay(waits int, retryAfter time.Duration) time.Duration {
	return wait.Jitter(max(min(minRetryDelay<<min(waits, 16), maxRetryDelay), retryAfter), retryJitter)
}

// advancePaced calls advance, unless the step is backing off after an obstacle.
func (h *Helm) advancePaced(request workflow.Request, advance func() (workflow.Outcome, error)) (workflow.Outcome, error) {
	key := request.Identity.Hash() + request.Config.Impersonate.UserName // another account may have the permission
	var step postponed
	if remembered, ok := h.postponed.Get(key); ok {
		step = *remembered.(*postponed)
		switch cause := context.Cause(step.delay); {
		case cause == nil:
			return workflow.Outcome{}, step.retryError()
		case errors.Is(cause, errCauseGone):
			if step.isGone != nil {
				step.waits = 0
			}
		case step.disruptive:
			return workflow.Outcome{}, h.postpone(key, step, request)
		}
	}
	outcome, err := advance()
	if !errors.As(err, &step.obstacle) {
		if outcome.Done && err == nil {
			h.postponed.Remove(key)
		}
		return outcome, err
	}
	if step.disruptive {
		if step.disruptions++; step.disruptions > maxDisruptions {
			return outcome, err
		}
	}
	return workflow.Outcome{}, h.postpone(key, step, request)
}

// postpone starts the next delay of a step. Nothing outlives the delay, so an abandoned step needs no cleanup.
func (h *Helm) postpone(key string, step postponed, request workflow.Request) error {
	delay, release := context.WithTimeout(context.Background(), h.retryDelay(step.waits, step.retryAfter))
	step.delay, step.cancel = context.WithCancelCause(delay)
	step.waits++
	h.postponed.Add(key, &step)
	go func() {
		defer release()
		if h.awaitCause(step.delay, step.obstacle) {
			step.cancel(errCauseGone)
			h.monitor.recordsChanged(request.Identity.Component)
		}
	}()
	return step.retryError()
}

func (p postponed) retryError() error {
	deadline, _ := p.delay.Deadline()
	return &workflow.RetryError{Err: p.obstacle.error, After: max(time.Until(deadline), time.Millisecond)}
}

// awaitCause returns true when the cause of an obstacle has gone, or may have, and false when ctx ends.
func (h *Helm) awaitCause(ctx context.Context, cause *obstacle) bool {
	changed := make(chan struct{}, 1)
	notify := func() {
		select {
		case changed <- struct{}{}:
		default:
		}
	}
	for _, resource := range cause.watched {
		if h.monitor == nil {
			break
		}
		watch, err := h.monitor.watcher.SubscribeAll(ctx, resource, notify)
		if err != nil { // the delay still ends
			ctrl.Log.WithName("helm").V(1).Info("Cannot watch for the cause of a failed step", "resource", resource.Resource, "error", err.Error())
		}
		defer watch.Cancel()
	}
	var probe <-chan time.Time
	var pause time.Duration
	if cause.isGone != nil { // it may have gone before the watches started
		probe, pause = time.After(firstProbe), lastProbe
	}
	for {
		select {
		case <-ctx.Done():
			return false
		case <-changed:
			if probe == nil || pause > firstProbe && pause < lastProbe {
				probe = time.After(firstProbe)
			}
			pause = firstProbe
		case <-probe:
			if cause.isGone == nil || cause.isGone(ctx) {
				return true
			}
			if probe, pause = nil, 2*pause; pause < lastProbe {
				probe = time.After(pause)
			}
		}
	}
}
