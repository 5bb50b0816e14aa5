package reconcile

import (
	"context"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/klog/v2"
)

// workers is the concurrency of each loop. OCM measured that ten keep the queue short with a few hundred works, without
// noticeable load on the API servers.
const workers = 10

// Func reconciles the object with the given key. It is requeued after the returned duration if that is not zero, and
// with exponential backoff after an error.
type Func func(ctx context.Context, key string) (requeueAfter time.Duration, err error)

// Loop runs a Func over a queue of keys. A key is never reconciled concurrently.
type Loop struct {
	// Queue takes the keys to reconcile.
	Queue workqueue.TypedRateLimitingInterface[string]

	name string
}

// New returns a loop with the default controller backoff. The caller must Run it.
func New(name string) *Loop {
	return newLoop(name, workqueue.DefaultTypedControllerRateLimiter[string]())
}

// NewPersistent is like New but caps the backoff. It is for errors that clear without an event, such as a server
// outage.
func NewPersistent(name string, backoffCap time.Duration) *Loop {
	return newLoop(name, workqueue.NewTypedItemExponentialFailureRateLimiter[string](5*time.Millisecond, backoffCap))
}

func newLoop(name string, backoff workqueue.TypedRateLimiter[string]) *Loop {
	return &Loop{
		name:  name,
		Queue: workqueue.NewTypedRateLimitingQueueWithConfig(backoff, workqueue.TypedRateLimitingQueueConfig[string]{Name: name}),
	}
}

// Run processes the queue until ctx is canceled and all reconciles in flight have returned.
func (l *Loop) Run(ctx context.Context, reconcile Func) {
	stop := context.AfterFunc(ctx, l.Queue.ShutDown)
	defer stop()
	var group sync.WaitGroup
	for range workers {
		group.Go(func() {
			for l.next(ctx, reconcile) {
			}
		})
	}
	group.Wait()
}

// next reconciles one key, and returns false on shutdown.
func (l *Loop) next(ctx context.Context, reconcile Func) bool {
	key, closed := l.Queue.Get()
	if closed {
		return false
	}
	defer l.Queue.Done(key)
	requeueAfter, err := reconcile(ctx, key)
	switch {
	case ctx.Err() != nil:
		return false
	case err != nil:
		l.logRetry(ctx, key, err)
		l.Queue.AddRateLimited(key)
	default:
		l.Queue.Forget(key)
		if requeueAfter > 0 {
			l.Queue.AddAfter(key, requeueAfter)
		}
	}
	return true
}

// logRetry logs why a key is tried again. Conflicts are the normal price of optimistic locking.
func (l *Loop) logRetry(ctx context.Context, key string, err error) {
	logger := klog.FromContext(ctx)
	if apierrors.IsConflict(err) {
		logger.V(2).Info("Trying again after a conflict", "loop", l.name, "key", key, "err", err)
		return
	}
	logger.Error(err, "Trying again after an error", "loop", l.name, "key", key)
}
