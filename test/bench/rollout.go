package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/watch"
	clusterv1alpha1 "open-cluster-management.io/api/cluster/v1alpha1"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/test/simulated"
)

var (
	// waveSize is how many clusters get a change at a time.
	waveSize = rounds(100, 10)
	// rollOuts is the number of rounds. Each runs a rollout and then its floor.
	rollOuts = rounds(3, 1)
)

// rollOut measures the time from changing an Application until it is healthy on all clusters. The floor writes the same
// works in the same waves with the manager stopped, and starts each wave when the previous one has feedback.
func (h *largeHub) rollOut(ctx context.Context) ([]record, error) {
	app := fleetApplication("waves")
	app.Spec.Placement.RolloutStrategy = inWaves()
	if err := h.deliver(ctx, app); err != nil {
		return nil, err
	}
	var took, floor []time.Duration
	for n := range rollOuts {
		before, err := h.worksOf(ctx, app)
		if err != nil {
			return nil, err
		}
		start := time.Now()
		if err := h.edit(ctx, app, n+1); err != nil {
			return nil, err
		}
		took = append(took, time.Since(start))
		after, err := h.worksOf(ctx, app)
		if err != nil {
			return nil, err
		}
		direct, err := h.timeWaves(ctx, client.MatchingLabels{dispatch.OwnerUIDLabel: string(app.UID)},
			slices.Collect(slices.Chunk(before, waveSize)), slices.Collect(slices.Chunk(after, waveSize)))
		if err != nil {
			return nil, err
		}
		floor = append(floor, direct...)
	}
	return []record{measured("rollout-1000", percentile(took, 50), "ms").
		withFloor(percentile(floor, 50), "writing the same works in the same waves of 100 clusters").atMostTimes(1.3)}, h.remove(ctx, app)
}

func inWaves() *clusterv1alpha1.RolloutStrategy {
	return &clusterv1alpha1.RolloutStrategy{
		Type: clusterv1alpha1.Progressive, Progressive: &clusterv1alpha1.RolloutProgressive{MaxConcurrency: intstr.FromInt32(int32(waveSize))},
	}
}

// deliver creates an Application and waits until it is healthy.
func (h *largeHub) deliver(ctx context.Context, app *corev1alpha1.Application) error {
	if err := h.hubClient.Create(ctx, app); err != nil {
		return err
	}
	return h.awaitReady(ctx, app, bulkTimeout)
}

// edit sets the first component's properties to version n, and waits until the Application is healthy.
func (h *largeHub) edit(ctx context.Context, app *corev1alpha1.Application, n int) error {
	before := app.DeepCopy()
	app.Spec.Components[0].Properties = properties(n)
	if err := h.hubClient.Patch(ctx, app, client.MergeFrom(before)); err != nil {
		return err
	}
	return h.awaitReady(ctx, app, bulkTimeout)
}

func (h *largeHub) worksOf(ctx context.Context, app *corev1alpha1.Application) ([]unstructured.Unstructured, error) {
	works := &unstructured.UnstructuredList{}
	works.SetGroupVersionKind(dispatch.WorkGroupVersionKind)
	err := h.hubClient.List(ctx, works, client.MatchingLabels{dispatch.OwnerUIDLabel: string(app.UID)})
	return works.Items, err
}

// timeWaves writes each version of the works, wave by wave, waiting for feedback after each wave. Callers pass the
// current version last, so that the manager finds the works unchanged.
func (h *largeHub) timeWaves(ctx context.Context, selector client.ListOption, contents ...[][]unstructured.Unstructured) (took []time.Duration, err error) {
	if err := h.manager.Pause(ctx); err != nil {
		return nil, err
	}
	defer h.manager.Resume()
	for _, waves := range contents {
		events, err := watchChanges(ctx, h.hubClient, &workv1.ManifestWorkList{}, selector)
		if err != nil {
			return nil, err
		}
		defer events.Stop()
		feedback := worksWithFeedback(events, clusters)
		start := time.Now()
		for _, wave := range waves {
			if err := forEachWork(ctx, wave, h.rewrite); err != nil {
				return nil, err
			}
			pending := map[string]int64{}
			for _, work := range wave {
				pending[work.GetNamespace()+"/"+work.GetName()] = work.GetGeneration()
			}
			for len(pending) > 0 {
				work, more := <-feedback
				if !more {
					return nil, errors.Join(errors.New("the watch of works ended before all clusters had answered"), ctx.Err())
				}
				if name := work.Namespace + "/" + work.Name; work.Generation == pending[name] {
					delete(pending, name)
				}
			}
		}
		took = append(took, time.Since(start))
	}
	h.manager.Resume()
	if err := h.manager.AwaitReady(ctx); err != nil {
		return nil, err
	}
	return took, h.warm(ctx)
}

// rewrite patches the live work to the spec and metadata of work, and updates work with the new generation.
func (h *largeHub) rewrite(ctx context.Context, work *unstructured.Unstructured) error {
	desired := asCreated(*work)
	content, err := desired.MarshalJSON()
	if err != nil {
		return err
	}
	if err := h.hubClient.Patch(ctx, work, client.RawPatch("application/merge-patch+json", content)); err != nil {
		return err
	}
	written := &workv1.ManifestWork{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(work.Object, written); err != nil {
		return err
	}
	if simulated.IsAnswered(written) { // the patch was a no-op, so no feedback would follow
		return fmt.Errorf("work %s/%s has this content already", work.GetNamespace(), work.GetName())
	}
	return nil
}

// worksWithFeedback streams the works that have feedback for their generation. It drains the watch concurrently with
// the writes, because the API server closes lagging watches. A work can appear several times.
func worksWithFeedback(events watch.Interface, works int) <-chan *workv1.ManifestWork {
	feedback := make(chan *workv1.ManifestWork, 10*works)
	go func() {
		defer close(feedback)
		for event := range events.ResultChan() {
			if work, ok := event.Object.(*workv1.ManifestWork); ok && simulated.IsAnswered(work) {
				feedback <- work
			}
		}
	}()
	return feedback
}
