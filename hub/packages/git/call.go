package git

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"
)

const (
	// callTimeout bounds each call, and timeoutPerMiB extends it as data arrives. listTimeout bounds the listing of
	// references.
	callTimeout   = 2 * time.Minute
	timeoutPerMiB = 5 * time.Second
	listTimeout   = 30 * time.Second
	// timeoutBackoff is how long calls to a repository fail fast after a timeout.
	timeoutBackoff = time.Minute
	// stallTimeout is how long a call waits in a queue that makes no progress. A waiting call blocks a reconcile
	// worker.
	stallTimeout = 3 * time.Second
	// maxPerServer and maxCalls limit concurrent calls per server and in total.
	maxPerServer = 2
	maxCalls     = 8
)

// ErrBusy means that a concurrency limit is reached, and the calls in flight make no progress.
var ErrBusy = errors.New("is busy: it is retried")

// limiter is a semaphore whose waiters give up when it stalls.
type limiter struct {
	slots        chan struct{}
	lastProgress atomic.Int64 // time of the last acquire or release, in Unix nanoseconds
}

func newLimiter(slots int) *limiter { return &limiter{slots: make(chan struct{}, slots)} }

// acquire waits for a slot. It returns ErrBusy after stallTimeout without progress.
func (l *limiter) acquire(ctx context.Context) error {
	select {
	case l.slots <- struct{}{}:
		l.markProgress()
		return nil
	default:
	}
	for {
		remaining := stallTimeout - time.Since(time.Unix(0, l.lastProgress.Load()))
		if remaining <= 0 {
			return ErrBusy
		}
		select {
		case l.slots <- struct{}{}:
			l.markProgress()
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(remaining):
		}
	}
}

func (l *limiter) markProgress() { l.lastProgress.Store(time.Now().UnixNano()) }

func (l *limiter) release() {
	l.markProgress()
	<-l.slots
}

// Limit sets the maximum number of concurrent calls. It must be called before the first call.
func (r *Remotes) Limit(calls int) { r.calls = newLimiter(max(calls, 1)) }

// call runs do with exclusive access to a repository. It times out even if the server never responds, so an
// unresponsive server blocks only its own callers.
func call[T any](ctx context.Context, r *Remote, do func(ctx context.Context) (T, error)) (T, error) {
	type callResult struct {
		value T
		err   error
	}
	var result callResult
	if since := r.timedOutAt.Load(); since != nil && time.Since(*since) < timeoutBackoff {
		return result.value, fmt.Errorf("git repository %s timed out: it is retried in a minute", r.url)
	}
	if err := r.acquire(ctx); err != nil {
		return result.value, fmt.Errorf("git repository %s %w", r.url, err)
	}
	defer r.server.release()
	defer r.pool.calls.release()
	limited, cancel := context.WithCancelCause(context.WithValue(ctx, remoteKey{}, r))
	defer cancel(nil)
	timer := time.AfterFunc(callTimeout, func() { cancel(context.DeadlineExceeded) })
	defer timer.Stop()
	r.timer, r.deadline = timer, time.Now().Add(callTimeout)
	results := make(chan callResult, 1)
	go func() {
		var out callResult
		defer func() {
			if panicked := recover(); panicked != nil { // a malformed response must not crash the hub
				out.err = fmt.Errorf("git repository %s cannot be read: %v", r.url, panicked)
			}
			r.release()
			results <- out
		}()
		out.value, out.err = do(limited)
	}()
	select {
	case result = <-results:
	case <-limited.Done():
		select {
		case result = <-results:
		case <-time.After(time.Second): // some go-git operations ignore the context
			result.err = limited.Err()
		}
	}
	if result.err != nil && limited.Err() != nil {
		result.err = fmt.Errorf("git repository %s: %w", r.url, context.Cause(limited))
	}
	if ctx.Err() == nil && (limited.Err() != nil || errors.Is(result.err, context.DeadlineExceeded)) {
		now := time.Now()
		r.timedOutAt.Store(&now)
	}
	return result.value, result.err
}

type remoteKey struct{}

// remoteFromContext returns the Remote of the current call, or nil. go-git shares its transports among all
// repositories, and passes them only the context.
func remoteFromContext(ctx context.Context) *Remote {
	remote, _ := ctx.Value(remoteKey{}).(*Remote)
	return remote
}

// extendDeadline extends the current call's deadline in proportion to the bytes received.
func (r *Remote) extendDeadline(size int) {
	r.deadline = r.deadline.Add(time.Duration(size) * timeoutPerMiB >> 20)
	r.timer.Reset(time.Until(r.deadline))
}

// acquire takes a slot of the repository's, the server's and the global limiter.
func (r *Remote) acquire(ctx context.Context) error {
	if err := r.lock.acquire(ctx); err != nil {
		return err
	}
	if err := r.server.acquire(ctx); err != nil {
		r.release()
		return err
	}
	if err := r.pool.calls.acquire(ctx); err != nil {
		r.server.release()
		r.release()
		return err
	}
	return nil
}

// release frees the repository's slot, and deletes the clone if it was evicted meanwhile.
func (r *Remote) release() {
	r.lock.release()
	if r.evicted.Load() {
		r.evict()
	}
}

// evict deletes the clone now, or when the current call releases it.
func (r *Remote) evict() {
	r.evicted.Store(true)
	select {
	case r.lock.slots <- struct{}{}:
		r.drop()
		r.lock.release()
	default: // in use; release retries
	}
}
