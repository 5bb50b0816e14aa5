package git

import (
	"context"
	"errors"
	"maps"
	"strings"
	"time"
)

// Listing is the result of listing a server's branches and tags. Callers share it and must not modify it.
type Listing struct {
	// References are as in Remote.References.
	References    map[string]string
	DefaultBranch string
	// Time is when the request began.
	Time time.Time
	// Err is why the request failed.
	Err error
}

// ListSince returns the cached listing unless it is older than since, so that all followers of a repository share one
// request, even a failed one.
func (r *Remote) ListSince(ctx context.Context, since time.Time) *Listing {
	recent := func() *Listing {
		if last := r.listing.Load(); last != nil && !last.Time.Before(since) {
			return last
		}
		return nil
	}
	if last := recent(); last != nil {
		return last
	}
	listing, err := call(ctx, r, func(ctx context.Context) (*Listing, error) {
		if last := recent(); last != nil { // another caller refreshed it while this call was queued
			return last, last.Err
		}
		listing := &Listing{Time: time.Now()}
		listing.References, listing.Err = r.references(ctx)
		maps.DeleteFunc(listing.References, func(name, _ string) bool { // hosts also list every pull request
			return !strings.HasPrefix(name, "refs/heads/") && !strings.HasPrefix(name, "refs/tags/")
		})
		if branch := r.defaultBranch.Load(); branch != nil {
			listing.DefaultBranch = *branch
		}
		if !errors.Is(listing.Err, context.Canceled) {
			r.listing.Store(listing)
		}
		return listing, listing.Err
	})
	if listing == nil {
		return &Listing{Time: time.Now(), Err: err}
	}
	return listing
}
