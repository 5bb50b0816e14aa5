package rollout

import (
	"errors"

	"golang.org/x/sync/errgroup"
)

// maxParallel bounds the concurrent operations for one owner, such as writes to different clusters. Within a cluster,
// objects are written in dependency order.
const maxParallel = 16

// InParallel calls do concurrently for each index below count, and joins the errors. A failure does not cancel the
// other calls.
func InParallel(count int, do func(index int) error) error {
	if count == 1 { // fast path for most events
		return do(0)
	}
	errs := make([]error, count)
	var group errgroup.Group
	group.SetLimit(maxParallel)
	for i := range count {
		group.Go(func() error {
			errs[i] = do(i)
			return nil
		})
	}
	_ = group.Wait() // errors are collected in errs
	return errors.Join(errs...)
}
