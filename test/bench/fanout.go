package main

import (
	"context"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/test/simulated"
)

// fanOuts is the number of rounds. Each runs the fan-out and then its floor.
var fanOuts = rounds(3, 1)

// hubConcurrency is the number of clusters that the hub manager writes to concurrently.
const hubConcurrency = 16

// fleetApplication returns an Application with one web service on all clusters.
func fleetApplication(name string) *corev1alpha1.Application {
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	app.Spec.Placement.ClusterSelector = &metav1.LabelSelector{}
	app.Spec.Components = []corev1alpha1.ApplicationComponent{{Name: "web", Type: "webservice", Properties: properties(0)}}
	return app
}

// fanOut measures the time from creating an Application until its works exist for all clusters. The floor recreates the
// same works without the manager, at the same concurrency. The namespace already exists on the clusters.
func (h *largeHub) fanOut(ctx context.Context) ([]record, error) {
	took, floor, err := h.timeFanOuts(ctx, fleetApplication)
	if err != nil {
		return nil, err
	}
	return []record{measured("fanout-1000", took, "ms").withFloor(floor, "creating the same works with the same concurrency").atMostTimes(1.3)}, nil
}

// timeFanOuts returns the medians of the fan-out and of its floor, in milliseconds.
func (h *largeHub) timeFanOuts(ctx context.Context, newApp func(string) *corev1alpha1.Application) (float64, float64, error) {
	first := fleetApplication("first")
	if err := client.IgnoreAlreadyExists(h.hubClient.Create(ctx, first)); err != nil {
		return 0, 0, err
	}
	if err := h.awaitReady(ctx, first, bulkTimeout); err != nil {
		return 0, 0, err
	}
	var took, floor []time.Duration
	for n := range fanOuts {
		app := newApp(fmt.Sprintf("out-%d", n))
		elapsed, works, err := h.timeFanOut(ctx, app)
		if err != nil {
			return 0, 0, err
		}
		took = append(took, elapsed)
		if elapsed, err = h.timeDirectCreate(ctx, app, works); err != nil {
			return 0, 0, err
		}
		floor = append(floor, elapsed)
	}
	return percentile(took, 50), percentile(floor, 50), nil
}

// timeFanOut returns the duration of a fan-out and its works, and removes the Application.
func (h *largeHub) timeFanOut(ctx context.Context, app *corev1alpha1.Application) (time.Duration, []unstructured.Unstructured, error) {
	took, err := h.timeUntilCreated(ctx, app, func(ctx context.Context) error { return h.hubClient.Create(ctx, app) })
	if err != nil {
		return 0, nil, err
	}
	if err := h.awaitReady(ctx, app, bulkTimeout); err != nil {
		return 0, nil, err
	}
	works, err := h.worksOf(ctx, app)
	if err != nil {
		return 0, nil, err
	}
	return took, works, h.remove(ctx, app)
}

// timeDirectCreate recreates works while the manager is stopped, and then deletes them.
func (h *largeHub) timeDirectCreate(ctx context.Context, app *corev1alpha1.Application, works []unstructured.Unstructured) (time.Duration, error) {
	if err := h.manager.Pause(ctx); err != nil {
		return 0, err
	}
	for i := range works {
		works[i] = asCreated(works[i])
	}
	took, err := h.timeUntilCreated(ctx, app, func(ctx context.Context) error {
		return forEachWork(ctx, works, func(ctx context.Context, work *unstructured.Unstructured) error { return h.hubClient.Create(ctx, work) })
	})
	if err != nil {
		return 0, err
	}
	err = forEachWork(ctx, works, func(ctx context.Context, work *unstructured.Unstructured) error { return h.hubClient.Delete(ctx, work) })
	if err != nil {
		return 0, err
	}
	h.manager.Resume()
	if err := h.manager.AwaitReady(ctx); err != nil {
		return 0, err
	}
	return took, h.warm(ctx)
}

// warm waits for the manager to finish starting, and delivers an Application to start its workers.
func (h *largeHub) warm(ctx context.Context) error {
	if err := awaitIdle(ctx, h.manager); err != nil {
		return err
	}
	app := fleetApplication("warm")
	app.Spec.Placement = corev1alpha1.ApplicationPlacement{Clusters: simulated.Names(1)}
	if err := h.hubClient.Create(ctx, app); err != nil {
		return err
	}
	if err := h.awaitReady(ctx, app, bulkTimeout); err != nil {
		return err
	}
	return h.remove(ctx, app)
}

// asCreated returns work without the fields that the API server and the agents added.
func asCreated(work unstructured.Unstructured) unstructured.Unstructured {
	stripped := unstructured.Unstructured{Object: map[string]any{"spec": work.Object["spec"]}}
	stripped.SetGroupVersionKind(dispatch.WorkGroupVersionKind)
	stripped.SetNamespace(work.GetNamespace())
	stripped.SetName(work.GetName())
	stripped.SetLabels(work.GetLabels())
	stripped.SetAnnotations(work.GetAnnotations())
	return stripped
}

// timeUntilCreated returns the time from calling create until a watch has seen the Application's work for every
// cluster.
func (h *largeHub) timeUntilCreated(ctx context.Context, app *corev1alpha1.Application, create func(context.Context) error) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, bulkTimeout)
	defer cancel()
	works := &metav1.PartialObjectMetadataList{}
	works.SetGroupVersionKind(dispatch.WorkGroupVersionKind)
	name := dispatch.WorkName("Component", namespace, app.Name+"-web")
	events, err := h.hubClient.Watch(ctx, works, client.MatchingFields{"metadata.name": name})
	if err != nil {
		return 0, err
	}
	defer events.Stop()
	start := time.Now()
	created := make(chan error, 1)
	go func() { created <- create(ctx) }()
	added := 0
	for event := range events.ResultChan() {
		if event.Type == watch.Added {
			added++
		}
		if added == clusters {
			return time.Since(start), <-created
		}
	}
	return 0, fmt.Errorf("%d works of %s exist for %d clusters: %w", added, app.Name, clusters, ctx.Err())
}

// forEachWork calls do for each work, at the manager's concurrency.
func forEachWork(ctx context.Context, works []unstructured.Unstructured, do func(context.Context, *unstructured.Unstructured) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(hubConcurrency)
	for i := range works {
		group.Go(func() error { return do(ctx, &works[i]) })
	}
	return group.Wait()
}
