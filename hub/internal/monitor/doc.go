// Package monitor records the Events, log lines and metrics of the hub's objects. It watches stored statuses instead of being called by
// their controllers, so that a failed write announces nothing, and a new leader repeats nothing.
//
// Start at Setup. announcer.go handles state changes, and gauges.go computes the gauges on each scrape.
package monitor
