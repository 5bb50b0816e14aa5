package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/build"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/test/internal/released"
	"wheelwright.dev/wheelwright/test/simulated"
)

const (
	// componentsPerStep go to all clusters in each step of growth.
	componentsPerStep = 10
	// scaleTime is the time after which scale begins no further step.
	scaleTime = 35 * time.Minute
)

// footprint is a hub's resource usage for a number of works.
type footprint struct {
	works int
	// memory of the manager, stored works and etcd's database, in MiB.
	memory, stored, database float64
	// edited is stored after each work was changed once, if that was measured.
	edited float64
	// restartCPU is in seconds, and change in milliseconds.
	restartCPU, change float64
	restart            hubRestart
}

// onFreshHubs measures footprints, each version on a hub of its own: first the baseline release. Agents answer in one write,
// which leaves the same works as three.
func onFreshHubs(ctx context.Context, r *runner, root string) error {
	scale := slices.Contains(os.Args, "scale")
	if !selected("footprint") && !scale || ctx.Err() != nil {
		return nil
	}
	assets, binaries, err := build.All(ctx, os.Stderr)
	if err != nil {
		return err
	}
	onFreshHub := func(options fleet.Options, binaries, name string, measure func(context.Context, *largeHub) ([]record, error)) error {
		return group{options: options, run: func(ctx context.Context, b *bench, r *runner) error {
			return withAgents(ctx, b, false, func(ctx context.Context, h *largeHub) {
				r.run(ctx, []measurement{{"", name, func(ctx context.Context) ([]record, error) {
					if _, err := h.join(ctx); err != nil {
						return nil, err
					}
					return measure(ctx, h)
				}}})
			})
		}}.onFleet(ctx, bench{assets: assets, binaries: binaries}, r)
	}
	var baseline footprint
	if selected("footprint") {
		release, err := released.Checkout(ctx, root, baselineRelease())
		if err != nil {
			return err
		}
		options := fleet.Options{Manifests: os.DirFS(filepath.Join(release, "manifests"))}
		err = onFreshHub(options, filepath.Join(release, "bin"), "the footprint of release "+baselineRelease(), func(ctx context.Context, h *largeHub) (_ []record, err error) {
			baseline, err = h.firstStep(ctx)
			return nil, err
		})
		if err != nil {
			return err
		}
	}
	return onFreshHub(fleet.Options{}, binaries, "the footprint of many works", func(ctx context.Context, h *largeHub) ([]record, error) {
		return h.footprints(ctx, baseline, scale)
	})
}

// footprints measures the first step of growth. At scale, it continues to ten times the size or until scaleTime is over.
func (h *largeHub) footprints(ctx context.Context, baseline footprint, scale bool) ([]record, error) {
	start := time.Now()
	first, err := h.firstStep(ctx)
	if err != nil {
		return nil, err
	}
	results := first.records()
	if baseline.works > 0 {
		results = first.comparedWith(baseline)
	}
	steps := rounds(10, 2)
	for step, last := 2, !scale; !last; step++ {
		last = step == steps || time.Since(start) > scaleTime
		current, err := h.grow(ctx, step, last || step%3 == 0)
		if err != nil {
			return results, err
		}
		results = append(results, current.records()...)
		if last {
			results = append(results, measured("hub-memory-per-work", (current.memory-first.memory)*(1<<20)/1000/float64(current.works-first.works), "kB").atMost(8))
		}
	}
	return results, nil
}

// firstStep also measures the works after an edit: the API server always records managedFields on a create, and only an update can clear them.
func (h *largeHub) firstStep(ctx context.Context) (footprint, error) {
	f, err := h.grow(ctx, 1, true)
	if err != nil || !selected("footprint") {
		return f, err
	}
	app := fleetApplication("many-1")
	if err := h.hubClient.Get(ctx, client.ObjectKeyFromObject(app), app); err != nil {
		return f, err
	}
	before := app.DeepCopy()
	for i := range app.Spec.Components {
		app.Spec.Components[i].Properties = properties(componentsPerStep + i)
	}
	if err := h.hubClient.Patch(ctx, app, client.MergeFrom(before)); err != nil {
		return f, err
	}
	if err := h.awaitReady(ctx, app, bulkTimeout); err != nil {
		return f, err
	}
	_, f.edited, err = h.etcdSize(ctx)
	f.edited -= h.storedWithoutApplications
	return f, err
}

// grow delivers one more Application to all clusters, and measures the hub.
func (h *largeHub) grow(ctx context.Context, step int, restart bool) (f footprint, err error) {
	app := fleetApplication(fmt.Sprintf("many-%d", step))
	for n := 1; n < componentsPerStep; n++ {
		app.Spec.Components = append(app.Spec.Components,
			corev1alpha1.ApplicationComponent{Name: fmt.Sprintf("web-%d", n), Type: "webservice", Properties: properties(n)})
	}
	if step == 1 {
		if _, h.storedWithoutApplications, err = h.etcdSize(ctx); err != nil {
			return f, err
		}
	}
	if err := h.deliver(ctx, app); err != nil {
		return f, err
	}
	if err := awaitIdle(ctx, h.manager); err != nil {
		return f, err
	}
	f.works = step * componentsPerStep * clusters
	if f.memory, err = residentOf(h.manager.Pods()[0].Pid); err != nil {
		return f, err
	}
	if f.database, f.stored, err = h.etcdSize(ctx); err != nil {
		return f, err
	}
	f.stored -= h.storedWithoutApplications
	if f.change, err = h.oneChange(ctx); err != nil || !restart {
		return f, err
	}
	if f.restart, err = h.restart(ctx); err != nil {
		return f, err
	}
	f.restartCPU, err = processorTime(h.manager.Pods()[0].Pid)
	return f, err
}

// oneChange is the median time from an edit of an Application on one cluster until it is healthy.
func (h *largeHub) oneChange(ctx context.Context) (float64, error) {
	app := fleetApplication("single")
	app.Spec.Placement = corev1alpha1.ApplicationPlacement{Clusters: simulated.Names(1)}
	if err := h.deliver(ctx, app); err != nil {
		return 0, err
	}
	var took []time.Duration
	for n := range rounds(15, 1) {
		start := time.Now()
		if err := h.edit(ctx, app, n+1); err != nil {
			return 0, err
		}
		took = append(took, time.Since(start))
	}
	if err := h.remove(ctx, app); err != nil {
		return 0, err
	}
	return percentile(took, 50), awaitIdle(ctx, h.manager)
}

func (f footprint) name(metric string) string { return fmt.Sprintf("%s-%d-works", metric, f.works) }

func (f footprint) records() []record {
	results := []record{
		measured(f.name("hub-memory"), f.memory, "MiB"), measured(f.name("stored"), f.stored, "MiB"),
		measured(f.name("etcd"), f.database, "MiB"), measured(f.name("one-change"), f.change, "ms"),
	}
	if f.edited > 0 {
		results = append(results, measured(f.name("stored-edited"), f.edited, "MiB"))
	}
	if f.restart.seconds == 0 {
		return results
	}
	return append(append(results, measured(f.name("restart-cpu"), f.restartCPU, "s")), f.restart.records(f.name("restart"), f.name("restart-writes"))...)
}

func (f footprint) comparedWith(release footprint) []record {
	results := f.records()
	for i, previous := range release.records() {
		if results[i].Floor > 0 { // it is already compared with a floor
			continue
		}
		results[i] = results[i].withBaseline(previous.Value, "release "+baselineRelease())
		switch results[i].Name {
		case f.name("hub-memory"):
			results[i] = results[i].atMost(250)
		case f.name("stored"), f.name("stored-edited"):
			results[i] = results[i].atMostTimes(0.65)
		case f.name("restart-cpu"):
			results[i] = results[i].atMostTimes(0.5)
		}
	}
	return results
}
