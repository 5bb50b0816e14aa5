package main

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/preview"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/evaluate"
	"wheelwright.dev/wheelwright/test/simulated"
)

// distinctDiffs is how many different results the clusters have.
const distinctDiffs = 5

// diff measures the diff of an Application on all clusters. The floor lists its works and renders once for each distinct result. Both use
// the client of wheel, and start new worker processes in each round, as a command does.
func (h *largeHub) diff(ctx context.Context) ([]record, error) {
	app := varied(0)
	if err := h.hubClient.Create(ctx, app); err != nil {
		return nil, err
	}
	if err := h.awaitReady(ctx, app, bulkTimeout); err != nil {
		return nil, err
	}
	hubClient, err := live.Connect(h.fleet.Hub().Config)
	if err != nil {
		return nil, err
	}
	var took, floor []time.Duration
	for range rounds(9, 3) {
		start := time.Now()
		if err := diffOnce(ctx, hubClient, varied(1)); err != nil {
			return nil, err
		}
		took, start = append(took, time.Since(start)), time.Now()
		if err := listAndRender(ctx, hubClient, app); err != nil {
			return nil, err
		}
		floor = append(floor, time.Since(start))
	}
	return []record{measured("diff-1000", percentile(took, 50), "ms").
		withFloor(percentile(floor, 50), "listing the works, and rendering five times").atMostTimes(2)}, h.remove(ctx, app)
}

// varied returns a version of an Application with a different value on each fifth of the clusters.
func varied(version int) *corev1alpha1.Application {
	app := fleetApplication("varied")
	app.SetGroupVersionKind(corev1alpha1.GroupVersion.WithKind("Application"))
	app.Spec.Overrides = make([]corev1alpha1.Override, distinctDiffs)
	for i, name := range simulated.Names(clusters) {
		override := &app.Spec.Overrides[i%distinctDiffs]
		override.Clusters = append(override.Clusters, name)
		override.Components = []corev1alpha1.ComponentOverride{{Name: "web", Properties: properties(version*distinctDiffs + i%distinctDiffs)}}
	}
	return app
}

func diffOnce(ctx context.Context, hubClient client.Client, app *corev1alpha1.Application) error {
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(app)
	if err != nil {
		return err
	}
	differ := preview.New(preview.Options{})
	defer differ.Close()
	report, err := differ.Objects(ctx, hubClient, namespace, []*unstructured.Unstructured{{Object: fields}})
	if err != nil {
		return err
	}
	if text := report.Text(); len(report.Groups) != distinctDiffs || report.Fails() {
		return fmt.Errorf("the diff does not have %d groups: %s", distinctDiffs, text)
	}
	return nil
}

func listAndRender(ctx context.Context, hubClient client.Client, app *corev1alpha1.Application) error {
	if err := hubClient.List(ctx, &workv1.ManifestWorkList{}, client.MatchingLabels{dispatch.OwnerUIDLabel: string(app.UID)}); err != nil {
		return err
	}
	def, err := simulated.Definition()
	if err != nil {
		return err
	}
	evaluator := evaluate.New(evaluate.Options{})
	defer evaluator.Close()
	for i := range distinctDiffs {
		work := evaluate.Work{Type: def.Name, Definition: definition.FromObject(def), Properties: properties(i).Raw, Context: cue.PlaceholderContext()}
		if _, err := evaluator.Render(ctx, work); err != nil {
			return err
		}
	}
	return nil
}
