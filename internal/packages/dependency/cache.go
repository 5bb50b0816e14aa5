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
	// maxCached bounds each part of the cache, in bytes. entryBytes is the approximate overhead of an entry.
	maxCached  = 64 << 20
	entryBytes = 1 << 10
	// downloadTimeout bounds one download, however slow its server is.
	downloadTimeout = 2 * time.Minute
	// failureAge is how long failures are cached, so that a server that is down gets one request rather than one per
	// Space.
	failureAge = 30 * time.Second
	// fileAge is how long a remote file is reused. Unlike a chart, it has no version that would show a change.
	fileAge = time.Hour
)

// Cache keeps downloads for all Fetchers of a process, within a bound. It is safe for concurrent use.
type Cache struct {
	// indexes are large and soon outdated, so they must not displace the results.
	results, indexes *bytecache.Cache[string, response]
	calls            singleflight.Group
}

// NewCache returns an empty cache.
func NewCache() *Cache {
	return &Cache{results: bytecache.NewLasting[string, response](maxCached), indexes: bytecache.New[string, response](maxCached)}
}

// response is a cached server response with its timestamp.
type response struct {
	data  string
	entry chartrepo.Version
	err   error
	time  time.Time
}

// freshness holds the oldest acceptable timestamps for a cached result and a cached failure.
type freshness struct{ result, failure time.Time }

func (f freshness) accepts(cached response) bool {
	if cached.err != nil {
		return !cached.time.Before(f.failure) && time.Since(cached.time) < failureAge
	}
	return !cached.time.Before(f.result)
}

// get returns a cached response, or calls fetch. Concurrent callers share one request.
func (c *Cache) get(
	ctx context.Context, part *bytecache.Cache[string, response], key string, fresh freshness, fetch func(context.Context) (response, error),
) (response, error) {
	results := c.calls.DoChan(key, func() (any, error) {
		if cached, ok := part.Get(key); ok && fresh.accepts(cached) {
			return cached, nil
		}
		// Other callers may be waiting, so the first caller's deadline must not cancel the request.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), downloadTimeout)
		defer cancel()
		got, err := fetch(ctx)
		if err != nil {
			got = response{err: err}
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
		got := result.Val.(response)
		return got, got.err
	case <-ctx.Done():
		return response{}, ctx.Err()
	}
}
