package metrics

import (
	"context"
	"errors"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

// scrapingRegistry scrapes as soon as a collector is registered, and then ends the leadership.
type scrapingRegistry struct {
	*prometheus.Registry
	resign   context.CancelFunc
	families int
	err      error
}

func (r *scrapingRegistry) Register(collector prometheus.Collector) error {
	defer r.resign()
	if err := r.Registry.Register(collector); err != nil {
		return err
	}
	families, err := r.Gather()
	r.families, r.err = len(families), err
	return nil
}

func TestOnlyLeaderExportsMetrics(t *testing.T) {
	for _, failure := range []error{nil, errors.New("the cache is not filled")} {
		ctx, resign := context.WithCancel(t.Context())
		registry := &scrapingRegistry{Registry: prometheus.NewRegistry(), resign: resign}
		err := Agent.Serve(ctx, registry, func(report Report) error {
			report(AgentLeader, 1, "v1")
			report(Components, 0, "Ready")
			return failure
		})
		if err != nil || registry.families != len(Agent.Definitions()) || (registry.err == nil) != (failure == nil) {
			t.Errorf("with failure %v: %v; the scrape has %d metrics and error %v", failure, err, registry.families, registry.err)
		}
		if left, err := registry.Gather(); err != nil || len(left) > 0 {
			t.Errorf("%d metrics remain: %v", len(left), err)
		}
	}
}
