package main

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/expfmt"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"wheelwright.dev/wheelwright/fleet/pods"
)

// restartWrites counts the writes from an agent restart until it is idle. The baseline is the same period without a
// restart.
func (b *bench) restartWrites(ctx context.Context) (record, error) {
	agent, config := b.fleet.Pods(b.spoke), b.fleet.Spokes()[0].Config
	if err := awaitIdle(ctx, agent); err != nil {
		return record{}, err
	}
	took, writes, err := measureRestart(ctx, agent, config)
	if err != nil {
		return record{}, err
	}
	floor, err := idleWrites(ctx, config, took)
	return measured("restart-3000-writes", writes.sum(), "writes").
		withBaseline(floor, "the same time without a restart").atMost(0).withNote(writes.String()), err
}

// measureRestart restarts pods, and returns the time until they are idle and the API writes in that time.
func measureRestart(ctx context.Context, running *pods.Deployment, config *rest.Config) (took time.Duration, writes requests, err error) {
	before, err := served(ctx, config, isWrite)
	if err != nil {
		return 0, nil, err
	}
	start := time.Now()
	if err := running.Restart(ctx); err != nil {
		return 0, nil, err
	}
	if err := awaitIdle(ctx, running); err != nil {
		return 0, nil, err
	}
	took = time.Since(start)
	after, err := served(ctx, config, isWrite)
	return took, after.since(before), err
}

// idleWrites counts the writes that an API server serves during period.
func idleWrites(ctx context.Context, config *rest.Config, period time.Duration) (float64, error) {
	before, err := served(ctx, config, isWrite)
	if err != nil {
		return 0, err
	}
	select {
	case <-time.After(period):
	case <-ctx.Done():
		return 0, ctx.Err()
	}
	after, err := served(ctx, config, isWrite)
	return after.since(before).sum(), err
}

// requests counts API requests by verb and resource.
type requests map[string]float64

func (r requests) since(before requests) requests {
	delta := requests{}
	for key, n := range r {
		if n > before[key] {
			delta[key] = n - before[key]
		}
	}
	return delta
}

func (r requests) sum() (sum float64) {
	for _, n := range r {
		sum += n
	}
	return sum
}

func (r requests) String() string {
	var parts []string
	for key, n := range r {
		parts = append(parts, fmt.Sprintf("%g %s", n, key))
	}
	slices.Sort(parts)
	return cmp.Or(strings.Join(parts, ", "), "none")
}

// served returns the API server's request counts for the metric labels that match.
func served(ctx context.Context, config *rest.Config, match func(labels map[string]string) bool) (requests, error) {
	server, err := kubernetes.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	content, err := server.RESTClient().Get().AbsPath("/metrics").DoRaw(ctx)
	if err != nil {
		return nil, fmt.Errorf("reading the API server's metrics: %w", err)
	}
	var parser expfmt.TextParser
	families, err := parser.TextToMetricFamilies(bytes.NewReader(content))
	if err != nil {
		return nil, fmt.Errorf("reading the API server's metrics: %w", err)
	}
	totals := requests{}
	for _, metric := range families["apiserver_request_total"].GetMetric() {
		labels := map[string]string{}
		for _, label := range metric.GetLabel() {
			labels[label.GetName()] = label.GetValue()
		}
		if match(labels) {
			totals[labels["verb"]+" "+path.Join(labels["resource"], labels["subresource"])] += metric.GetCounter().GetValue()
		}
	}
	return totals, nil
}

// isRequest matches all requests except for leases, and watches, which are only counted when they end.
func isRequest(labels map[string]string) bool {
	return labels["verb"] != "WATCH" && labels["resource"] != "leases"
}

// isWrite matches writes. It excludes leases and node heartbeats, which never stop, and token and access reviews, which
// store nothing.
func isWrite(labels map[string]string) bool {
	switch labels["verb"] {
	case "POST", "PUT", "PATCH", "APPLY", "DELETE", "DELETECOLLECTION":
	default:
		return false
	}
	switch labels["resource"] {
	case "leases", "nodes", "tokenreviews", "subjectaccessreviews", "selfsubjectaccessreviews":
		return false
	}
	return labels["subresource"] != "token"
}

// awaitIdle waits until the first pod has used almost no CPU for idlePeriod.
func awaitIdle(ctx context.Context, running *pods.Deployment) error {
	return awaitProcessIdle(ctx, func() int { return running.Pods()[0].Pid })
}

func awaitProcessIdle(ctx context.Context, pid func() int) error {
	const step = 500 * time.Millisecond
	ticker := time.NewTicker(step)
	defer ticker.Stop()
	last, idle := -1.0, time.Duration(0)
	for idle < idlePeriod() {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return fmt.Errorf("waiting for a pod to become idle: %w", ctx.Err())
		}
		used, err := processorTime(pid())
		if err != nil {
			return err
		}
		if last >= 0 && used-last < 0.05*step.Seconds() {
			idle += step
		} else {
			idle = 0
		}
		last = used
	}
	return nil
}

// processorTime returns the CPU time of a process, in seconds.
func processorTime(pid int) (float64, error) {
	content, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, err
	}
	_, fields, _ := strings.Cut(string(content), ") ")
	var user, system float64
	columns := strings.Fields(fields)
	if len(columns) < 13 {
		return 0, fmt.Errorf("process %d has no times", pid)
	}
	if _, err := fmt.Sscan(columns[11], &user); err != nil {
		return 0, err
	}
	if _, err := fmt.Sscan(columns[12], &system); err != nil {
		return 0, err
	}
	const ticksPerSecond = 100 // USER_HZ, which is independent of the kernel's tick rate
	return (user + system) / ticksPerSecond, nil
}
