package metrics

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/prometheus/client_golang/prometheus"
)

// Definition describes a metric.
type Definition struct {
	Name string
	// Type is gauge, counter or histogram.
	Type   string
	Labels []string
	Help   string
}

// Set has the metrics of one program.
type Set struct {
	definitions []Definition
	// recorded are the counters and histograms. Gauges have no stored value.
	recorded []prometheus.Collector
	gauges   []Gauge
}

// Definitions lists the metrics in the order of their declaration.
func (s *Set) Definitions() []Definition { return slices.Clone(s.definitions) }

// Gauge is computed for each scrape, so that its series end with the objects that they describe.
type Gauge struct{ desc *prometheus.Desc }

// Report adds one series of a gauge to a scrape.
type Report func(gauge Gauge, value float64, labels ...string)

func (s *Set) gauge(name, help string, labels ...string) Gauge {
	gauge := Gauge{prometheus.NewDesc(name, help, labels, nil)}
	s.definitions, s.gauges = append(s.definitions, Definition{name, "gauge", labels, help}), append(s.gauges, gauge)
	return gauge
}

func (s *Set) counter(name, help string, labels ...string) *prometheus.CounterVec {
	counter := prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
	s.definitions, s.recorded = append(s.definitions, Definition{name, "counter", labels, help}), append(s.recorded, counter)
	return counter
}

func (s *Set) histogram(name, help string, buckets []float64, labels ...string) *prometheus.HistogramVec {
	histogram := prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: name, Help: help, Buckets: buckets}, labels)
	s.definitions, s.recorded = append(s.definitions, Definition{name, "histogram", labels, help}), append(s.recorded, histogram)
	return histogram
}

// Collector returns a collector for all metrics of the set. It calls observe for the gauges of each scrape. An error fails the scrape, because missing series would
// resolve alerts.
func (s *Set) Collector(observe func(Report) error) prometheus.Collector {
	return collector{s, observe}
}

// Serve exports the set until ctx is done. Only the leader calls it: other replicas would duplicate series and alerts. If several managers
// share a process, as in tests, the first one is exported.
func (s *Set) Serve(ctx context.Context, registry prometheus.Registerer, observe func(Report) error) error {
	collector := s.Collector(observe)
	switch err := registry.Register(collector); {
	case err == nil:
		defer registry.Unregister(collector)
	case !errors.As(err, &prometheus.AlreadyRegisteredError{}):
		return fmt.Errorf("registering metrics: %w", err)
	}
	<-ctx.Done()
	return nil
}

type collector struct {
	set     *Set
	observe func(Report) error
}

func (c collector) Describe(descs chan<- *prometheus.Desc) {
	for _, gauge := range c.set.gauges {
		descs <- gauge.desc
	}
	for _, recorded := range c.set.recorded {
		recorded.Describe(descs)
	}
}

func (c collector) Collect(series chan<- prometheus.Metric) {
	err := c.observe(func(gauge Gauge, value float64, labels ...string) {
		metric, err := prometheus.NewConstMetric(gauge.desc, prometheus.GaugeValue, value, labels...)
		if err != nil {
			metric = prometheus.NewInvalidMetric(gauge.desc, err)
		}
		series <- metric
	})
	if err != nil {
		series <- prometheus.NewInvalidMetric(c.set.gauges[0].desc, err)
	}
	for _, recorded := range c.set.recorded {
		recorded.Collect(series)
	}
}
