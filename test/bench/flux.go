package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/gitserver"
)

var (
	// A sample has sampleServices sets of Deployment, Service and ConfigMap. A commit changes the first changedServices
	// images.
	sampleServices, changedServices = rounds(30, 3), 3
	sampleCommits                   = rounds(5, 1)
	// fluxInterval is Flux's drift repair interval, and the period over which idle requests are counted.
	fluxInterval = time.Duration(rounds(60, 5)) * time.Second
)

// sample is one deployment, with a git repository of its name.
type sample struct {
	name    string
	isChart bool
	url     string
}

func (s sample) object(n int) string { return fmt.Sprintf("%s-%d", s.name, n) }

func sampleImage(version int) string { return fmt.Sprint("web:", version) }

func (s sample) files(version int) map[string]string {
	files, dir := map[string]string{}, "app/"
	if s.isChart {
		files[dir+"Chart.yaml"], dir = "apiVersion: v2\nname: app\nversion: 1.0.0\n", dir+"templates/"
	}
	for n := range sampleServices {
		text := workload + "---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: NAME\ndata:\n  value: good\n"
		if n < changedServices {
			text = strings.ReplaceAll(text, sampleImage(1), sampleImage(version))
		}
		files[dir+s.object(n)+".yaml"] = strings.ReplaceAll(strings.ReplaceAll(text, "replicas: 2", "replicas: 1"), "NAME", s.object(n))
	}
	return files
}

// deliverer is a way to deliver commits.
type deliverer interface {
	follow(context.Context, sample) error
	// fetch triggers an immediate fetch of the commit.
	fetch(ctx context.Context, s sample, commit string, version int) error
	awaitHealthy(ctx context.Context, s sample, commit string) error
}

// deliveryCost has medians per commit. Times are in milliseconds, and requests are those to the cluster's API server.
type deliveryCost struct {
	firstWrite, healthy, drift float64
	requests                   float64
	// last are the requests of the last commit.
	last requests
}

type toolCost struct {
	// samples are a folder and a chart.
	samples [2]deliveryCost
	idle    requests
}

// comparedTools runs each tool in turn on one cluster, because an API server's metrics do not name its clients.
type comparedTools struct {
	*bench
	git *gitserver.Server
}

// compareWithFlux compares Wheelwright with the controllers in $FLUX. Requests are net of those that the workloads' own controllers make,
// which a run with plain server-side apply measures.
func (b *bench) compareWithFlux(ctx context.Context) (results []record, err error) {
	dir, err := os.MkdirTemp("", "wheelwright-flux-")
	if err != nil {
		return nil, err
	}
	c := &comparedTools{bench: b}
	if c.git, err = gitserver.Start(ctx, dir, "", ""); err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	defer func() { err = errors.Join(err, c.git.Stop(), os.RemoveAll(dir)) }()
	plain, err := c.measure(ctx, "plain", plainApply{b.spokeClient}, false)
	if err != nil {
		return nil, fmt.Errorf("without a tool: %w", err)
	}
	peer, peerMemory, err := c.measureFlux(ctx, dir)
	if err != nil {
		return nil, fmt.Errorf("with Flux: %w", err)
	}
	ours, err := c.measure(ctx, "ours", wheelwrightTool{b}, true)
	if err != nil {
		return nil, err
	}
	hubMemory, agentMemory, err := b.resident()
	if err != nil {
		return nil, err
	}
	for i, name := range []string{"flux-folder-", "flux-chart-"} {
		own, other, workloads := ours.samples[i], peer.samples[i], plain.samples[i]
		results = append(results,
			measured(name+"first-write", own.firstWrite, "ms").withBaseline(other.firstWrite, "Flux"),
			measured(name+"healthy", own.healthy, "ms").withBaseline(other.healthy, "Flux").atMostTimes(0.5).
				withNote(fmt.Sprintf("a plain apply of the changed objects is healthy after %.0f ms", workloads.healthy)),
			measured(name+"requests", own.requests-workloads.requests, "requests").withBaseline(other.requests-workloads.requests, "Flux").atMostTimes(0.5).
				withNote(fmt.Sprintf("less %g of the workloads.\n  Wheelwright: %s\n  Flux: %s", workloads.requests, own.last, other.last)),
			measured(name+"drift", own.drift, "ms").withBaseline(other.drift, "Flux, with an interval of "+fluxInterval.String()).atMostTimes(0.5))
	}
	results = append(results,
		measured("flux-idle-requests", ours.idle.sum(), "requests").withBaseline(peer.idle.sum(), "Flux").atMostTimes(0.5).
			withNote(fmt.Sprintf("in %s, and %g without a deployment.\n  Wheelwright: %s\n  Flux: %s", fluxInterval, plain.idle.sum(), ours.idle, peer.idle)),
		measured("flux-cluster-memory", agentMemory, "MiB").withBaseline(peerMemory, "Flux's three controllers").atMostTimes(1).
			withNote("the agent and its workers; OCM is simulated, and its agents are not included"),
		measured("flux-hub-memory", hubMemory, "MiB"))
	promotion, err := c.promote(ctx)
	return append(results, measured("flux-three-stages", promotion, "ms").withBaseline(ours.samples[0].healthy, "one stage without a gate")), err
}

func (c *comparedTools) measure(ctx context.Context, name string, tool deliverer, repairs bool) (cost toolCost, err error) {
	samples := [2]sample{{name: name + "-folder"}, {name: name + "-chart", isChart: true}}
	for i := range samples {
		if cost.samples[i], err = c.deliverAll(ctx, &samples[i], tool); err != nil {
			return cost, fmt.Errorf("delivering %s: %w", samples[i].name, err)
		}
	}
	if cost.idle, err = c.count(ctx, func() error { return pause(ctx, fluxInterval) }); err != nil || !repairs {
		return cost, err
	}
	group, ctx := errgroup.WithContext(ctx)
	for i, s := range samples {
		group.Go(func() (err error) {
			cost.samples[i].drift, err = c.drift(ctx, s)
			return err
		})
	}
	err = group.Wait()
	return cost, err
}

// deliverAll installs a sample, and measures its further commits.
func (c *comparedTools) deliverAll(ctx context.Context, s *sample, tool deliverer) (cost deliveryCost, err error) {
	if s.url, err = c.git.Create(ctx, s.name); err != nil {
		return cost, err
	}
	var firstWrite, healthy []time.Duration
	var counts []float64
	for version := 1; version <= 1+sampleCommits; version++ {
		commit, err := c.git.Commit(ctx, s.name, sampleImage(version), s.files(version))
		if err != nil {
			return cost, err
		}
		if version == 1 {
			if err := errors.Join(tool.follow(ctx, *s), tool.awaitHealthy(ctx, *s, commit), c.settle(ctx)); err != nil {
				return cost, err
			}
			continue
		}
		cost.last, err = c.count(ctx, func() error {
			written, took, err := c.deliver(ctx, *s, tool, commit, version)
			firstWrite, healthy = append(firstWrite, written), append(healthy, took)
			return errors.Join(err, c.settle(ctx))
		})
		if err != nil {
			return cost, err
		}
		counts = append(counts, cost.last.sum())
	}
	slices.Sort(counts)
	cost.firstWrite, cost.healthy, cost.requests = percentile(firstWrite, 50), percentile(healthy, 50), counts[len(counts)/2]
	return cost, nil
}

// deliver returns the times from the trigger until the first changed Deployment, and until the tool reports the commit healthy.
func (c *comparedTools) deliver(ctx context.Context, s sample, tool deliverer, commit string, version int) (written, healthy time.Duration, err error) {
	group, groupCtx := errgroup.WithContext(ctx)
	start := time.Now()
	group.Go(func() error {
		return awaitAll(groupCtx, c.spokeClient, &appsv1.DeploymentList{}, namespace, func(event watch.Event) bool {
			deployment, ok := event.Object.(*appsv1.Deployment)
			written = time.Since(start)
			return ok && strings.HasPrefix(deployment.Name, s.name) && deployment.Spec.Template.Spec.Containers[0].Image == sampleImage(version)
		})
	})
	group.Go(func() error {
		if err := tool.fetch(groupCtx, s, commit, version); err != nil {
			return err
		}
		err := tool.awaitHealthy(groupCtx, s, commit)
		healthy = time.Since(start)
		return err
	})
	if err := group.Wait(); err != nil {
		return 0, 0, err
	}
	return written, healthy, c.checkDelivered(ctx, s, version)
}

// checkDelivered keeps a tool from winning with a report that comes too early.
func (c *comparedTools) checkDelivered(ctx context.Context, s sample, version int) error {
	for n := range changedServices {
		deployment := &appsv1.Deployment{}
		if err := c.spokeClient.Get(ctx, client.ObjectKey{Namespace: namespace, Name: s.object(n)}, deployment); err != nil {
			return err
		}
		if status := deployment.Status; deployment.Spec.Template.Spec.Containers[0].Image != sampleImage(version) ||
			status.ObservedGeneration != deployment.Generation || status.UpdatedReplicas == 0 {
			return fmt.Errorf("version %d is reported healthy, but Deployment %s has %+v", version, deployment.Name, status)
		}
	}
	return nil
}

// drift edits a ConfigMap, and returns the milliseconds until it is repaired.
func (c *comparedTools) drift(ctx context.Context, s sample) (float64, error) {
	edited := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: s.object(0)}}
	start := time.Now()
	if err := c.spokeClient.Patch(ctx, edited, client.RawPatch(types.MergePatchType, []byte(`{"data":{"value":"drift"}}`))); err != nil {
		return 0, err
	}
	err := awaitAll(ctx, c.spokeClient, &corev1.ConfigMapList{}, namespace, func(event watch.Event) bool {
		current, ok := event.Object.(*corev1.ConfigMap)
		return ok && current.Name == edited.Name && current.Data["value"] == "good"
	})
	return float64(time.Since(start).Milliseconds()), err
}

// count returns the requests that the cluster serves during run.
func (c *comparedTools) count(ctx context.Context, run func() error) (requests, error) {
	isResourceRequest := func(labels map[string]string) bool { return isRequest(labels) && labels["resource"] != "" }
	before, err := served(ctx, c.fleet.Spokes()[0].Config, isResourceRequest)
	if err == nil {
		err = run()
	}
	if err != nil {
		return nil, err
	}
	after, err := served(ctx, c.fleet.Spokes()[0].Config, isResourceRequest)
	return after.since(before), err
}

// settle waits until the cluster has had no writes for a second.
func (c *comparedTools) settle(ctx context.Context) error {
	for {
		if writes, err := idleWrites(ctx, c.fleet.Spokes()[0].Config, time.Second); err != nil || writes == 0 {
			return err
		}
	}
}

func pause(ctx context.Context, duration time.Duration) error {
	select {
	case <-time.After(duration):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
