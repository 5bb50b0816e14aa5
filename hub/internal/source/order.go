package source

import (
	"context"
	"fmt"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/hub/change/release"
	"wheelwright.dev/wheelwright/internal/packages/gitsource"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// A rollout learns from the revisions of two Spaces that one commit changes both. A dependent therefore proposes its
// draft only after its dependencies have processed that commit. Creating a draft never waits, so a cycle cannot
// deadlock.

// pollCursor tracks how far a Space has processed its repository. Other Spaces use it concurrently.
type pollCursor struct {
	mutex sync.Mutex
	// wanted is the time of the last push, or of the newest listing that a dependent has used. processed is the time of
	// the newest listing that this Space has processed.
	wanted, processed time.Time
	waiting           sets.Set[types.NamespacedName]
}

func (c *pollCursor) wantedSince() time.Time {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.wanted
}

// want makes the next reconcile use a listing that is no older than since.
func (c *pollCursor) want(since time.Time) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.wanted = later(c.wanted, since)
}

// await reports whether a dependent has to wait until the Space has processed a listing that is no older than its own.
func (c *pollCursor) await(dependent types.NamespacedName, listed time.Time) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if !c.processed.Before(listed) {
		return false
	}
	c.wanted, c.waiting = later(c.wanted, listed), c.waiting.Union(sets.New(dependent))
	return true
}

// markProcessed records that a listing is processed, and returns the dependents to reconcile.
func (c *pollCursor) markProcessed(listed time.Time) []types.NamespacedName {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	waiting := c.waiting.UnsortedList()
	c.processed, c.waiting = later(c.processed, listed), nil
	return waiting
}

func later(a, b time.Time) time.Time {
	if a.Before(b) {
		return b
	}
	return a
}

// waker lets one reconcile enqueue another Space. It is a source of the controller.
type waker struct {
	queue workqueue.TypedRateLimitingInterface[reconcile.Request]
}

// Start implements source.Source. It is called before the first reconcile.
func (w *waker) Start(_ context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	w.queue = queue
	return nil
}

func (w *waker) wake(spaces ...types.NamespacedName) {
	for _, key := range spaces {
		w.queue.Add(reconcile.Request{NamespacedName: key})
	}
}

// awaitedDependency returns a dependency that follows the same repository and has yet to poll it, or "". It enqueues
// all such dependencies, and each enqueues the dependent in turn.
func (r *Reconciler) awaitedDependency(ctx context.Context, f *facts, draft types.UID) (awaited string, err error) {
	if f.state.draft != draft { // later listings do not count, or a slow dependency might never catch up
		f.state.draft, f.state.drafted = draft, f.state.listed
	}
	for _, entry := range release.DependenciesOf(f.space) {
		key, other := types.NamespacedName{Namespace: entry.Namespace, Name: entry.Name}, &changev1alpha1.Space{}
		if entry.Kind != corev1alpha1.DependencySpace || key == client.ObjectKeyFromObject(f.space) {
			continue
		}
		if err := r.hubClient.Get(ctx, key, other); client.IgnoreNotFound(err) != nil {
			return "", fmt.Errorf("reading Space %s: %w", key, err)
		}
		if f.space.Spec.Git == nil || other.Spec.Git == nil || other.DeletionTimestamp != nil || gitsource.Location(other.Spec.Git.Repo) != gitsource.Location(f.space.Spec.Git.Repo) {
			continue
		}
		if r.states.get(other).cursor.await(client.ObjectKeyFromObject(f.space), f.state.drafted) {
			r.waker.wake(key)
			awaited = key.String()
		}
	}
	return awaited, nil
}
