package owner

import (
	"context"
	"fmt"
	"time"

	"golang.org/x/time/rate"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"wheelwright.dev/wheelwright/shared/resourceversion"
)

// statusInterval is the minimum time between status writes of one object that change only counts. A thousand clusters
// that report within a second cause one write.
const statusInterval = time.Second

// Count-only writes of one kind also share a rate limit, so that concurrent rollouts leave API server capacity for
// deliveries. No write is deferred longer than maxStatusDelay.
const (
	countsPerSecond = 2
	countsBurst     = 50
	maxStatusDelay  = 10 * time.Second
)

// Writer performs all of a controller's writes to the objects that it reconciles.
type Writer[T client.Object] struct {
	hubClient client.Client
	kind      string
	finalizer string
	now       func() time.Time
	written   resourceversion.Latest[T]
	last      Memory[statusTimes]
	counts    *rate.Limiter
}

// NewWriter returns a Writer for a kind whose objects have a finalizer until their works are gone.
func NewWriter[T client.Object](hubClient client.Client, kind, finalizer string, now func() time.Time) *Writer[T] {
	return &Writer[T]{hubClient: hubClient, kind: kind, finalizer: finalizer, now: now, counts: rate.NewLimiter(countsPerSecond, countsBurst)}
}

// Latest returns a mutable copy of a cached object, or of the result of the last write if the cache is stale.
func (w *Writer[T]) Latest(cached T) T {
	return w.written.Of(cached).DeepCopyObject().(T)
}

// IsCurrent reports whether the live object still has the same UID and generation. If not, a watch event will follow.
func (w *Writer[T]) IsCurrent(ctx context.Context, hubReader client.Reader, object T) (bool, error) {
	live := object.DeepCopyObject().(T)
	if err := hubReader.Get(ctx, client.ObjectKeyFromObject(object), live); err != nil {
		return false, fmt.Errorf("reading %s %s before removing it from clusters: %w", w.kind, client.ObjectKeyFromObject(object), err)
	}
	return live.GetUID() == object.GetUID() && live.GetGeneration() == object.GetGeneration(), nil
}

// HasFinalizer reports whether an object has the finalizer.
func (w *Writer[T]) HasFinalizer(object T) bool {
	return controllerutil.ContainsFinalizer(object, w.finalizer)
}

// AddFinalizer adds the finalizer. Call it before creating the first work.
func (w *Writer[T]) AddFinalizer(ctx context.Context, object T) error {
	if w.HasFinalizer(object) {
		return nil
	}
	return w.patchFinalizer(ctx, object, controllerutil.AddFinalizer)
}

// RemoveFinalizer removes the finalizer and forgets the object.
func (w *Writer[T]) RemoveFinalizer(ctx context.Context, object T) error {
	w.last.Forget(object.GetUID())
	defer w.written.Forget(object.GetUID())
	return client.IgnoreNotFound(w.patchFinalizer(ctx, object, controllerutil.RemoveFinalizer))
}

func (w *Writer[T]) patchFinalizer(ctx context.Context, object T, change func(client.Object, string) bool) error {
	before := object.DeepCopyObject().(T)
	change(object, w.finalizer)
	err := w.hubClient.Patch(ctx, object, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}))
	if err != nil {
		return fmt.Errorf("patching the finalizer of %s %s: %w", w.kind, client.ObjectKeyFromObject(object), err)
	}
	w.written.Note(object.DeepCopyObject().(T))
	return nil
}

// WriteStatus writes the status of next, which must otherwise equal before. A significant change is written
// immediately. Other changes are written at most once a second, and less often under load. It returns the requeue delay
// if the write was deferred.
func (w *Writer[T]) WriteStatus(ctx context.Context, before, next T, significant bool) (wait time.Duration, err error) {
	last := w.last.Of(next.GetUID())
	if !significant {
		if wait := w.delay(last); wait > 0 {
			return wait, nil
		}
	}
	err = w.hubClient.Status().Patch(ctx, next, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}))
	if err != nil {
		return 0, fmt.Errorf("writing the status of %s %s: %w", w.kind, client.ObjectKeyFromObject(next), err)
	}
	w.written.Note(next.DeepCopyObject().(T))
	*last = statusTimes{written: w.now()}
	return 0, nil
}

// statusTimes records when a status was last written, and when the shared rate limit deferred its next write.
type statusTimes struct{ written, deferred time.Time }

// delay returns how long a count-only change must wait. Often a significant change is written first and includes it.
func (w *Writer[T]) delay(last *statusTimes) time.Duration {
	now := w.now()
	if wait := statusInterval - now.Sub(last.written); wait > 0 {
		return wait
	}
	if last.deferred.IsZero() {
		if w.counts.AllowN(now, 1) {
			return 0
		}
		last.deferred = now
	}
	return maxStatusDelay - now.Sub(last.deferred)
}

// Differ reports whether conditions differ in more than their messages and timestamps.
func Differ(before, next []metav1.Condition) bool {
	if len(before) != len(next) {
		return true
	}
	for _, current := range next {
		old := meta.FindStatusCondition(before, current.Type)
		if old == nil || old.Status != current.Status || old.Reason != current.Reason || old.ObservedGeneration != current.ObservedGeneration {
			return true
		}
	}
	return false
}

// IsKept is the former name of HasFinalizer.
//
// Deprecated: use HasFinalizer.
func (w *Writer[T]) IsKept(object T) bool { return w.HasFinalizer(object) }

// Keep is the former name of AddFinalizer.
//
// Deprecated: use AddFinalizer.
func (w *Writer[T]) Keep(ctx context.Context, object T) error { return w.AddFinalizer(ctx, object) }

// Release is the former name of RemoveFinalizer.
//
// Deprecated: use RemoveFinalizer.
func (w *Writer[T]) Release(ctx context.Context, object T) error {
	return w.RemoveFinalizer(ctx, object)
}
