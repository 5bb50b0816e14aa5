package secrets

import (
	"context"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/internal/platform/objectwatch"
)

// rewatchDelay prevents a hot loop if a watch closes immediately.
const rewatchDelay = time.Second

type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// watches has one watch for each listed Secret, by name. An informer would need access to all Secrets of the hub, and would hide a
// missing permission in its retries.
type watches struct {
	watcher *objectwatch.Watcher
	// queue is the controller's. Start sets it before the first reconcile.
	queue queue

	mutex sync.Mutex
	open  map[types.NamespacedName]*objectwatch.Subscription
}

// Start implements source.Source.
func (w *watches) Start(ctx context.Context, queue queue) error {
	w.queue, w.open = queue, map[types.NamespacedName]*objectwatch.Subscription{}
	context.AfterFunc(ctx, w.watcher.Close)
	return nil
}

// String keeps the controller's log from printing the fields.
func (w *watches) String() string { return "watches of listed Secrets" }

// ensure opens the watch of a Secret unless it is open. Its events and its end cause a reconcile. Calls for the same Secret must not
// overlap.
func (w *watches) ensure(ctx context.Context, key types.NamespacedName) error {
	w.mutex.Lock()
	isOpen := w.open[key].Active()
	w.mutex.Unlock()
	if isOpen {
		return nil
	}
	request := reconcile.Request{NamespacedName: key}
	subscription, err := w.watcher.SubscribeByName(ctx, corev1.SchemeGroupVersion.WithResource("secrets"), key,
		func() { w.queue.Add(request) }, func() { w.queue.AddAfter(request, rewatchDelay) })
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.open[key] = subscription
	return err
}

func (w *watches) stop(key types.NamespacedName) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.open[key].Cancel()
	delete(w.open, key)
}
