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

// prober runs the queries of checks outside of reconciles, and wakes an order when an answer is there.
type prober struct {
	servers *promquery.Servers
	// ctx ends with the controller. It and wake are set before the first reconcile.
	ctx  context.Context
	wake func(reconcile.Request)

	mutex  sync.Mutex
	orders map[types.UID]*queries
}

// queries are those of one order.
type queries struct {
	turns   chan struct{}
	cancels map[gate.Probe]context.CancelFunc
	answers map[gate.Probe]gate.Sample
}

// Start implements source.Source.
func (p *prober) Start(ctx context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	p.ctx, p.wake = ctx, queue.Add
	return nil
}

// String names the source in the controller's log.
func (p *prober) String() string { return "Prometheus queries" }

// ask starts the probes that are new, drops those that are not due any more, and returns the answers so far. An answer stays until its
// probe is no longer due, which is when the status has it.
func (p *prober) ask(order client.Object, due []gate.Probe) map[gate.Probe]gate.Sample {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	own := p.orders[order.GetUID()]
	if own == nil {
		own = &queries{turns: make(chan struct{}, queriesPerOrder), cancels: map[gate.Probe]context.CancelFunc{}, answers: map[gate.Probe]gate.Sample{}}
	}
	for probe, cancel := range own.cancels {
		if !slices.Contains(due, probe) {
			cancel()
			delete(own.cancels, probe)
			delete(own.answers, probe)
		}
	}
	if len(due) == 0 {
		delete(p.orders, order.GetUID())
		return nil
	}
	p.orders[order.GetUID()] = own
	answers := map[gate.Probe]gate.Sample{}
	for _, probe := range due {
		if sample, isAnswered := own.answers[probe]; isAnswered {
			answers[probe] = sample
		} else if own.cancels[probe] == nil {
			ctx, cancel := context.WithCancel(p.ctx)
			own.cancels[probe] = cancel
			go p.run(ctx, client.ObjectKeyFromObject(order), own, probe)
		}
	}
	return answers
}

func (p *prober) run(ctx context.Context, order client.ObjectKey, own *queries, probe gate.Probe) {
	select {
	case own.turns <- struct{}{}:
		defer func() { <-own.turns }()
	case <-ctx.Done():
		return
	}
	values, err := p.servers.Query(ctx, probe.Server, probe.Query)
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if ctx.Err() == nil {
		own.answers[probe] = gate.Sample{Values: values, Err: err}
		p.wake(reconcile.Request{NamespacedName: order})
	}
}
