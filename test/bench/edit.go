package main

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

var (
	warmUp = rounds(10, 1)
	edits  = rounds(100, 3)
)

// editToHealthy measures the time from an Application edit that only changes a ConfigMap until the hub reports that
// revision healthy. The floor performs the same writes without controllers.
func (b *bench) editToHealthy(ctx context.Context) ([]record, error) {
	app := b.newApplication("edited", 1)
	if err := b.hubClient.Create(ctx, app); err != nil {
		return nil, err
	}
	if err := b.awaitReady(ctx, app, time.Minute); err != nil {
		return nil, err
	}
	took, err := b.edits(ctx, app)
	if err != nil {
		return nil, err
	}
	floor, err := b.floor(ctx, app)
	if err != nil {
		return nil, fmt.Errorf("the floor: %w", err)
	}
	if err := b.remove(ctx, app); err != nil {
		return nil, err
	}
	const description = "the same writes and watches without controllers"
	return []record{
		measured("edit-to-healthy", percentile(took, 50), "ms").withFloor(percentile(floor, 50), description).atMostTimes(2.5),
		measured("edit-to-healthy-p99", percentile(took, 99), "ms").withFloor(percentile(floor, 99), description),
	}, nil
}

func (b *bench) edits(ctx context.Context, app *corev1alpha1.Application) ([]time.Duration, error) {
	events, err := b.hubClient.Watch(ctx, &corev1alpha1.ApplicationList{}, client.InNamespace(namespace), client.MatchingFields{"metadata.name": app.Name})
	if err != nil {
		return nil, err
	}
	defer events.Stop()
	var took []time.Duration
	for n := 1; n <= warmUp+edits; n++ {
		before := app.DeepCopy()
		app.Spec.Components[0].Properties = properties(n)
		start := time.Now()
		if err := b.hubClient.Patch(ctx, app, client.MergeFrom(before)); err != nil {
			return nil, err
		}
		if err := awaitGeneration(events, app.Generation); err != nil {
			return nil, err
		}
		if n > warmUp {
			took = append(took, time.Since(start))
		}
	}
	return took, nil
}

func awaitGeneration(events watch.Interface, generation int64) error {
	for event := range events.ResultChan() {
		if app, ok := event.Object.(*corev1alpha1.Application); ok && app.Generation == generation && ready(app) {
			return nil
		}
	}
	return fmt.Errorf("the watch ended before generation %d was ready", generation)
}
