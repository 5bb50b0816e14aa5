// Package metrics declares the Prometheus metrics of the hub (hub.go) and the agent (agent.go). Set.Serve exports them. No label names a
// cluster or a component, so the number of series does not grow with either.
package metrics
