package order

import (
	"context"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/internal/platform/promquery"
)

// queriesPerOrder is how many queries one order has in flight. The limit is not shared, so that a slow query delays no other order.
const queriesPerOrder = 4

// prober runs the queries of checks asynchronously, and enqueues the order when a result arrives.
type prober struct {
	servers *promquery.Servers
	// ctx is cancelled when the controller stops. ctx and wake are set before the first reconcile.
	ctx  context.Context
	wake func(reconcile.Request)

	mutex  sync.Mutex
	orders map[types.UID]*queries
}

// queries holds the running and finished queries of one order.
type queries struct {
	semaphore chan struct{}
	cancels   map[gate.Probe]context.CancelFunc
	answers   map[gate.Probe]gate.Sample
}

// Start implements source.Source.
func (p *prober) Start(ctx context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	p.ctx, p.wake = ctx, queue.Add
	return nil
}

// String names the source in the controller's log.
func (p *prober) String() string { return "Prometheus queries" }

// poll starts new probes, cancels those that are no longer due, and returns the results so far. A result is kept until
// its probe is no longer due, that is, until the status has recorded it.
func (p *prober) poll(order client.Object, due []gate.Probe) map[gate.Probe]gate.Sample {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	state := p.orders[order.GetUID()]
	if state == nil {
		state = &queries{semaphore: make(chan struct{}, queriesPerOrder), cancels: map[gate.Probe]context.CancelFunc{}, answers: map[gate.Probe]gate.Sample{}}
	}
	for probe, cancel := range state.cancels {
		if !slices.Contains(due, probe) {
			cancel()
			delete(state.cancels, probe)
			delete(state.answers, probe)
		}
	}
	if len(due) == 0 {
		delete(p.orders, order.GetUID())
		return nil
	}
	p.orders[order.GetUID()] = state
	answers := map[gate.Probe]gate.Sample{}
	for _, probe := range due {
		if sample, isAnswered := state.answers[probe]; isAnswered {
			answers[probe] = sample
		} else if state.cancels[probe] == nil {
			ctx, cancel := context.WithCancel(p.ctx)
			state.cancels[probe] = cancel
			go p.run(ctx, client.ObjectKeyFromObject(order), state, probe)
		}
	}
	return answers
}

func (p *prober) run(ctx context.Context, order client.ObjectKey, state *queries, probe gate.Probe) {
	select {
	case state.semaphore <- struct{}{}:
		defer func() { <-state.semaphore }()
	case <-ctx.Done():
		return
	}
	values, err := p.servers.Query(ctx, probe.Server, probe.Query)
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if ctx.Err() == nil {
		state.answers[probe] = gate.Sample{Values: values, Err: err}
		p.wake(reconcile.Request{NamespacedName: order})
	}
}
