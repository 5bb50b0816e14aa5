package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/agent"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// noopPasses is the number of Components that are reconciled, sequentially.
var noopPasses = rounds(1000, 10)

// noopReconcile measures the time and API calls of reconciling an unchanged Component in an in-process agent. The floor
// reads the Component and its tracker from the cache.
func (b *bench) noopReconcile(ctx context.Context) ([]record, error) {
	resume, err := b.pauseAgent(ctx)
	if err != nil {
		return nil, err
	}
	results, err := b.measureNoop(ctx)
	return results, errors.Join(err, resume())
}

func (b *bench) pauseAgent(ctx context.Context) (resume func() error, err error) {
	pods := b.fleet.Pods(b.spoke)
	if err := pods.Pause(ctx); err != nil {
		return nil, err
	}
	return func() error {
		pods.Resume()
		return pods.AwaitReady(ctx)
	}, nil
}

func (b *bench) measureNoop(ctx context.Context) (results []record, err error) {
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan error, 1)
	inProcess, err := b.startAgent(ctx, done)
	defer func() {
		cancel()
		err = errors.Join(err, <-done)
	}()
	if err != nil {
		done <- nil
		return nil, err
	}
	if err := inProcess.awaitIdle(ctx); err != nil {
		return nil, err
	}
	calls := inProcess.calls.Load()
	var took, floor []time.Duration
	for n := range noopPasses {
		key := types.NamespacedName{Namespace: manyNamespace, Name: nameOf(n)}
		start := time.Now()
		if _, err := inProcess.reconciler.Reconcile(ctx, reconcile.Request{NamespacedName: key}); err != nil {
			return nil, err
		}
		took = append(took, time.Since(start))
		start = time.Now()
		if err := inProcess.read(ctx, key); err != nil {
			return nil, err
		}
		floor = append(floor, time.Since(start))
	}
	newCalls := float64(inProcess.calls.Load() - calls)
	return []record{
		measured("noop-reconcile", 1000*percentile(took, 50), "µs").
			withFloor(1000*percentile(floor, 50), "reading Component and tracker from the cache").atMost(200),
		measured("noop-reconcile-p99", 1000*percentile(took, 99), "µs").
			withFloor(1000*percentile(floor, 99), "reading Component and tracker from the cache"),
		measured("noop-reconcile-calls", newCalls, "calls").atMost(0),
	}, nil
}

// inProcess is an agent within this process.
type inProcess struct {
	cache      client.Client
	reconciler reconcile.Reconciler
	// calls and passes count API calls and reconciles.
	calls, passes atomic.Int64
}

func (b *bench) startAgent(ctx context.Context, done chan<- error) (*inProcess, error) {
	p := &inProcess{}
	config := rest.CopyConfig(b.fleet.Spokes()[0].Config)
	config.QPS, config.Burst = 500, 1000
	config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(request *http.Request) (*http.Response, error) {
			p.calls.Add(1)
			return next.RoundTrip(request)
		})
	})
	scheme, err := agent.NewScheme()
	if err != nil {
		return nil, err
	}
	mgr, err := ctrl.NewManager(config, ctrl.Options{Scheme: scheme, Cache: agent.CacheOptions(), Metrics: metricsserver.Options{BindAddress: "0"}})
	if err != nil {
		return nil, fmt.Errorf("creating the manager: %w", err)
	}
	p.cache = mgr.GetClient()
	err = agent.Setup(ctx, mgr, agent.Options{Wrap: func(inner reconcile.Reconciler) reconcile.Reconciler {
		p.reconciler = inner
		return reconcile.Func(func(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
			defer p.passes.Add(1)
			return inner.Reconcile(ctx, request)
		})
	}})
	if err != nil {
		return nil, err
	}
	go func() { done <- mgr.Start(ctx) }()
	if !mgr.GetCache().WaitForCacheSync(ctx) {
		return p, errors.New("the agent's cache does not sync")
	}
	return p, nil
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(request *http.Request) (*http.Response, error) { return f(request) }

// awaitIdle waits until every Component has been reconciled, and no reconcile has run for three seconds.
func (p *inProcess) awaitIdle(ctx context.Context) error {
	const quietPeriod, step = 3 * time.Second, 500 * time.Millisecond
	ticker := time.NewTicker(step)
	defer ticker.Stop()
	last, idle := int64(0), time.Duration(0)
	for idle < quietPeriod {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return fmt.Errorf("waiting for the agent to become idle: %w", ctx.Err())
		}
		count := p.passes.Load()
		if count >= int64(spokeComponents) && count == last {
			idle += step
		} else {
			idle = 0
		}
		last = count
	}
	return nil
}

func (p *inProcess) read(ctx context.Context, key types.NamespacedName) error {
	return errors.Join(
		p.cache.Get(ctx, key, &corev1alpha1.Component{}),
		p.cache.Get(ctx, types.NamespacedName{Name: key.Namespace + "." + key.Name}, &corev1alpha1.ResourceTracker{}),
	)
}
