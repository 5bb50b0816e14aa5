package dependency

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/singleflight"

	"wheelwright.dev/wheelwright/internal/platform/bytecache"
	"wheelwright.dev/wheelwright/internal/platform/chartrepo"
	"wheelwright.dev/wheelwright/shared/worker"
)

const (
	// maxCached bounds each part of the cache, in bytes. entryBytes is about what an entry takes without its data.
	maxCached  = 64 << 20
	entryBytes = 1 << 10
	// downloadLimit bounds one download, however slow its server is.
	downloadLimit = 2 * time.Minute
	// failureAge is how long a failure is the answer for everybody, so that a server that is down gets one request, not one for each Space.
	failureAge = 30 * time.Second
	// fileAge is how long a remote file is reused. Unlike a chart, it has no version that would show a change.
	fileAge = time.Hour
)

// Cache keeps downloads for all Fetchers of a process, within a bound. It is safe for concurrent use.
type Cache struct {
	// indexes are large and soon outdated, so they must not displace the results.
	results, indexes *bytecache.Cache[string, answer]
	calls            singleflight.Group
}

// NewCache returns an empty cache.
func NewCache() *Cache {
	return &Cache{results: bytecache.NewLasting[string, answer](maxCached), indexes: bytecache.New[string, answer](maxCached)}
}

// answer is what a server answered, and when.
type answer struct {
	data  string
	entry chartrepo.Version
	err   error
	time  time.Time
}

// freshness has the earliest times at which a result and a failure are still used.
type freshness struct{ result, failure time.Time }

func (f freshness) accepts(cached answer) bool {
	if cached.err != nil {
		return !cached.time.Before(f.failure) && time.Since(cached.time) < failureAge
	}
	return !cached.time.Before(f.result)
}

// get returns a cached answer, or asks. Concurrent callers share one request.
func (c *Cache) get(
	ctx context.Context, part *bytecache.Cache[string, answer], key string, fresh freshness, ask func(context.Context) (answer, error),
) (answer, error) {
	results := c.calls.DoChan(key, func() (any, error) {
		if cached, ok := part.Get(key); ok && fresh.accepts(cached) {
			return cached, nil
		}
		// Others may wait for the answer, so the first caller's deadline must not end the request.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), downloadLimit)
		defer cancel()
		got, err := ask(ctx)
		if err != nil {
			got = answer{err: err}
		}
		if got.time.IsZero() {
			got.time = time.Now()
		}
		if !errors.Is(err, worker.ErrBusy) && !errors.Is(err, worker.ErrNoWorker) {
			part.Add(key, got, entryBytes+len(got.data))
		}
		return got, nil
	})
	select {
	case result := <-results:
		got := result.Val.(answer)
		return got, got.err
	case <-ctx.Done():
		return answer{}, ctx.Err()
	}
}
