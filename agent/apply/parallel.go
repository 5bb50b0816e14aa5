package apply

import (
	"fmt"
	"runtime/debug"

	"golang.org/x/sync/errgroup"
)

// parallelObjects bounds the concurrent writes for one Component. Round trips dominate, and the API server enforces
// fairness between clients.
const parallelObjects = 8

// parallelize calls do for each index below n, and waits. A panic is re-raised in the caller, whose reconcile can
// recover; in a separate goroutine it would crash the agent.
func parallelize(n int, do func(i int)) {
	group := errgroup.Group{}
	group.SetLimit(parallelObjects)
	for i := range n {
		group.Go(func() (panicked error) {
			defer func() {
				if cause := recover(); cause != nil {
					panicked = fmt.Errorf("%v\n%s", cause, debug.Stack())
				}
			}()
			do(i)
			return nil
		})
	}
	if panicked := group.Wait(); panicked != nil {
		panic(panicked)
	}
}

// groupAdjacent splits a list into runs of elements with the same key.
func groupAdjacent[T any, P comparable](list []T, key func(T) P) [][]T {
	var parts [][]T
	for from, to := 0, 1; to <= len(list); to++ {
		if to == len(list) || key(list[to]) != key(list[from]) {
			parts = append(parts, list[from:to])
			from = to
		}
	}
	return parts
}
