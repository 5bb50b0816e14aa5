package worker

import (
	"context"
	"os"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/semaphore"
)

// minBudget is the memory that one worker needs for ordinary input.
const minBudget = 128 << 20

// budget is the memory that the workers of all pools in a process share. When a container exceeds its limit, Kubernetes kills all of its
// processes, so each worker reserves all that it may use before it starts. A nil budget is unlimited.
type budget struct {
	total   uint64
	free    *semaphore.Weighted
	waiting atomic.Int32
	// pools has each open pool as an idler.
	pools sync.Map
}

// idler can stop its idle workers.
type idler interface{ stopIdle() }

var containerBudget = sync.OnceValue(func() *budget { return newBudget(memoryLimit(os.DirFS("/"))) })

// newBudget leaves half of a container's limit to the program itself, and to what workers allocate between two checks.
func newBudget(limit uint64) *budget {
	if limit == 0 {
		return nil
	}
	total := max(limit/2&^(1<<20-1), minBudget)
	return &budget{total: total, free: semaphore.NewWeighted(int64(total))}
}

// fit reduces the workers of a pool to what the budget has room for.
func (b *budget) fit(options Options) Options {
	if b == nil {
		return options
	}
	if options.Memory > b.total {
		options.Memory, options.reduced = b.total, true
	}
	if room := int(b.total / options.Memory); room < options.Size+options.Slow {
		options.Slow = min(options.Slow, max(room/2, 1))
		options.Size = min(options.Size, max(room-options.Slow, 1))
	}
	return options
}

// reserve waits until the memory is free. It stops idle workers, and pools keep none while it waits.
func (b *budget) reserve(ctx context.Context, memory uint64) error {
	if b == nil || b.free.TryAcquire(int64(memory)) {
		return nil
	}
	b.waiting.Add(1)
	defer b.waiting.Add(-1)
	for pool := range b.pools.Range {
		pool.(idler).stopIdle()
	}
	return b.free.Acquire(ctx, int64(memory))
}

func (b *budget) release(memory uint64) {
	if b != nil {
		b.free.Release(int64(memory))
	}
}

func (b *budget) hasWaiters() bool { return b != nil && b.waiting.Load() > 0 }

func (b *budget) join(pool idler) {
	if b != nil {
		b.pools.Store(pool, nil)
	}
}

func (b *budget) leave(pool idler) {
	if b != nil {
		b.pools.Delete(pool)
	}
}
