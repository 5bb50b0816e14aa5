package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/rand"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"wheelwright.dev/wheelwright/dispatch"
)

// parallelWriters is the number of concurrent work writes, in the controller and in the floor.
const parallelWriters = 16

var (
	// valdEdits is the number of times that the controller and the floor each rewrite all works.
	valdEdits = rounds(5, 1)
	// valdNoopReconciles is the number of no-op reconciles to measure.
	valdNoopReconciles = rounds(20, 2)
)

// Labels of the controller's works, and of the floor's copies.
var (
	deliveredLabels = client.MatchingLabels{dispatch.KindLabel: dispatch.KindObject}
	floorLabels     = client.MatchingLabels{"bench": "floor"}
)

func (h *valdHub) measure(ctx context.Context) ([]record, error) {
	if _, err := h.timeWrites(ctx, deliveredLabels, func() error { return h.client.Create(ctx, h.vor) }); err != nil {
		return nil, err
	}
	copies, err := h.copyWorks(ctx)
	if err != nil {
		return nil, err
	}
	var took, floor []time.Duration
	for n := range valdEdits {
		if err := h.awaitIdle(ctx); err != nil {
			return nil, err
		}
		editTime, err := h.timeWrites(ctx, deliveredLabels, func() error { return h.edit(ctx, 100+n) })
		if err != nil {
			return nil, err
		}
		if err := h.awaitIdle(ctx); err != nil {
			return nil, err
		}
		floorTime, err := h.timeWrites(ctx, floorLabels, func() error { return h.rewriteCopies(ctx, copies) })
		if err != nil {
			return nil, fmt.Errorf("the floor: %w", err)
		}
		took, floor = append(took, editTime), append(floor, floorTime)
	}
	writes, durations, err := h.measureNoop(ctx)
	if err != nil {
		return nil, err
	}
	return []record{
		measured("vald-edit-1000", percentile(took, 50), "ms").
			withFloor(percentile(floor, 50), "writing the same works with the same concurrency").atMostTimes(1.3),
		measured("vald-noop-writes", float64(writes), "writes").atMost(0),
		measured("vald-noop-look", percentile(durations, 50), "ms"),
	}, nil
}

// timeWrites returns the time from calling change until all works with the given labels have been written.
func (h *valdHub) timeWrites(ctx context.Context, works client.MatchingLabels, change func() error) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(dispatch.WorkGroupVersionKind)
	events, err := watchChanges(ctx, h.client, list, works)
	if err != nil {
		return 0, err
	}
	defer events.Stop()
	start, seen := time.Now(), map[string]bool{}
	changed := make(chan error, 1)
	go func() { changed <- change() }()
	for event := range events.ResultChan() {
		if work, ok := event.Object.(*metav1.PartialObjectMetadata); ok {
			seen[work.Namespace] = true
		}
		if len(seen) == valdClusters {
			return time.Since(start), <-changed
		}
	}
	return 0, errors.Join(fmt.Errorf("%d of %d works were written: %w", len(seen), valdClusters, context.Cause(ctx)), <-changed)
}

// edit changes a field that affects every ValdRelease.
func (h *valdHub) edit(ctx context.Context, dimension int) error {
	patch := fmt.Appendf(nil, `{"spec":{"vectorEngine":{"vald":{"agent":{"ngt":{"dimension":%d}}}}}}`, dimension)
	return h.client.Patch(ctx, h.vor.DeepCopy(), client.RawPatch(types.MergePatchType, patch))
}

// copyWorks creates a copy of each work, labeled so that the controller ignores it.
func (h *valdHub) copyWorks(ctx context.Context) ([]*workv1.ManifestWork, error) {
	works := &workv1.ManifestWorkList{}
	if err := h.client.List(ctx, works, deliveredLabels); err != nil {
		return nil, err
	}
	copies := make([]*workv1.ManifestWork, len(works.Items))
	for i := range works.Items {
		work := &works.Items[i]
		copies[i] = &workv1.ManifestWork{
			ObjectMeta: metav1.ObjectMeta{Namespace: work.Namespace, Name: "floor", Labels: floorLabels, Annotations: work.Annotations}, Spec: work.Spec,
		}
	}
	return copies, writeAll(copies, func(work *workv1.ManifestWork) error { return h.client.Create(ctx, work) })
}

// rewriteCopies writes all copies the way the controller writes works: in full, at a new revision, with optimistic
// locking.
func (h *valdHub) rewriteCopies(ctx context.Context, copies []*workv1.ManifestWork) error {
	return writeAll(copies, func(work *workv1.ManifestWork) error {
		encoded, err := json.Marshal(work)
		if err != nil {
			return err
		}
		previous := work.Annotations[dispatch.RevisionAnnotation]
		next := rand.String(len(previous))
		return h.client.Patch(ctx, work, client.RawPatch(types.MergePatchType, bytes.ReplaceAll(encoded, []byte(previous), []byte(next))))
	})
}

func writeAll(works []*workv1.ManifestWork, write func(*workv1.ManifestWork) error) error {
	var group errgroup.Group
	group.SetLimit(parallelWriters)
	for _, work := range works {
		group.Go(func() error { return write(work) })
	}
	return group.Wait()
}

// awaitIdle waits until the controller has not reconciled for a second.
func (h *valdHub) awaitIdle(ctx context.Context) error {
	for last := -1.0; ; {
		count, err := reconciles()
		if err != nil || count == last {
			return err
		}
		last = count
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// measureNoop triggers reconciles of an up-to-date fleet, and returns the number of writes and the duration of each
// reconcile.
func (h *valdHub) measureNoop(ctx context.Context) (writes int64, durations []time.Duration, err error) {
	if err := h.awaitIdle(ctx); err != nil {
		return 0, nil, err
	}
	before := h.writes.Load()
	for range valdNoopReconciles {
		done, err := reconciles()
		if err != nil {
			return 0, nil, err
		}
		start := time.Now()
		h.wake <- event.GenericEvent{Object: h.vor}
		for count := done; count == done; {
			if count, err = reconciles(); err != nil {
				return 0, nil, err
			}
		}
		durations = append(durations, time.Since(start))
	}
	return h.writes.Load() - before, durations, nil
}
