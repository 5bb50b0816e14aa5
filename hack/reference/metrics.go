package main

import (
	"strings"

	"wheelwright.dev/wheelwright/internal/platform/metrics"
)

func metricsPage() (*page, error) {
	p := newPage("Metrics")
	p.text("The Prometheus metrics of the hub and the agent. Both also serve those of controller-runtime and Go. See [monitoring](../monitoring.md).")
	for _, program := range []struct {
		name        string
		definitions []metrics.Definition
	}{{"Hub", metrics.Hub.Definitions()}, {"Agent", metrics.Agent.Definitions()}} {
		var rows [][]string
		for _, metric := range program.definitions {
			rows = append(rows, []string{quoted(metric.Name), string(metric.Type), strings.Join(metric.Labels, ", "), cell(metric.Help)})
		}
		p.heading(program.name)
		p.table([]string{"metric", "type", "labels", "description"}, rows)
	}
	return p, nil
}
