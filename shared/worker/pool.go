package worker

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"time"

	"k8s.io/utils/lru"
)

// Defaults of Options.
const (
	defaultDeadline  = 10 * time.Second
	defaultSlowAfter = time.Second
	defaultSlow      = 2
	defaultMemory    = 512 << 20
	defaultMaxCalls  = 4096
	defaultIdleAfter = time.Minute
	// maxSlowKeys limits the number of keys that are tracked as slow.
	maxSlowKeys = 4096
)

// Options of a Pool. In a container with a memory limit, Size, Slow and Memory are upper bounds: all workers of a process share half of it.
type Options struct {
	// Kind must match the kind passed to Serve. It is required.
	Kind string
	// Size is the number of concurrent calls. Default: one for each CPU.
	Size int
	// Deadline is the timeout of a call. Default 10 seconds.
	Deadline time.Duration
	// SlowAfter is the time after which a call moves to a slow slot and frees its regular slot. Default 1 second.
	SlowAfter time.Duration
	// Slow is the number of slow slots. Default 2.
	Slow int
	// Memory is the memory limit of each worker, in bytes. Default 512 MiB.
	Memory uint64
	// MaxCalls is the number of calls after which a worker is replaced. Default 4096.
	MaxCalls int
	// IdleAfter is the time after which an idle worker is stopped. Default 1 minute.
	IdleAfter time.Duration

	// reduced is set if Memory was lowered to fit the container.
	reduced bool
}

func (o Options) withDefaults() Options {
	o.Size = orDefault(o.Size, runtime.GOMAXPROCS(0))
	o.Deadline = orDefault(o.Deadline, defaultDeadline)
	o.SlowAfter = orDefault(o.SlowAfter, defaultSlowAfter)
	o.Slow = orDefault(o.Slow, defaultSlow)
	o.Memory = orDefault(o.Memory, uint64(defaultMemory))
	o.MaxCalls = orDefault(o.MaxCalls, defaultMaxCalls)
	o.IdleAfter = orDefault(o.IdleAfter, defaultIdleAfter)
	return o
}

func orDefault[T int | uint64 | time.Duration](value, fallback T) T {
	if value <= 0 {
		return fallback
	}
	return value
}

// ErrClosed is returned by calls on a closed Pool.
var ErrClosed = errors.New("the worker processes are shut down")

// ErrNoWorker is returned if a worker process fails to start. The request is not at fault.
var ErrNoWorker = errors.New("no worker process can be started")

// Pool sends requests to workers, which it starts on demand. Requests and responses must be encodable with
// encoding/gob. A Pool is safe for concurrent use.
type Pool[Request, Response any] struct {
	options Options
	budget  *budget
	// slots and slow are the semaphores for regular and slow calls.
	slots, slow chan struct{}
	// slowKeys holds the keys whose last call was slow or failed.
	slowKeys *lru.Cache

	mutex   sync.Mutex
	closed  bool
	idle    []*process[Request, Response]
	running sync.WaitGroup
}

// NewPool returns a Pool. It starts no workers yet.
func NewPool[Request, Response any](options Options) *Pool[Request, Response] {
	return newPoolWithBudget[Request, Response](options, containerBudget())
}

func newPoolWithBudget[Request, Response any](options Options, memory *budget) *Pool[Request, Response] {
	options = memory.fit(options.withDefaults())
	pool := &Pool[Request, Response]{
		options: options, budget: memory,
		slots: make(chan struct{}, options.Size), slow: make(chan struct{}, options.Slow), slowKeys: lru.New(maxSlowKeys),
	}
	memory.join(pool)
	return pool
}

// Call sends request to a worker. key identifies the caller: after a slow call, it uses the slow slots until a call is
// fast again, so that it cannot block others. The error is an *Exceeded if the call exceeded a limit, and ErrBusy if it
// is slow and no slow slot is free.
func (p *Pool[Request, Response]) Call(ctx context.Context, key string, request Request) (Response, error) {
	var zero Response
	slots, err := p.acquire(ctx, key)
	if err != nil {
		return zero, err
	}
	defer func() { <-slots }()
	worker, err := p.take(ctx)
	if err != nil {
		return zero, err
	}
	defer p.running.Done()
	result, slots, err := p.send(ctx, slots, worker, request)
	if worker.vanished(result.err, p.options) { // retry on a new worker, because the request may not be at fault
		if worker, err = p.start(ctx); err != nil {
			return zero, err
		}
		result, slots, err = p.send(ctx, slots, worker, request)
	}
	if err != nil {
		if ctx.Err() == nil {
			p.slowKeys.Add(key, nil)
		}
		return zero, err
	}
	if result.err != nil {
		worker.kill()
		p.slowKeys.Add(key, nil)
		return zero, worker.cause(result.err, p.options)
	}
	p.put(worker, result.retire)
	p.recordDuration(key, result.took)
	return result.response, nil
}

// send runs request on worker, and kills the worker if the call is aborted. It also returns the semaphore that the call
// now holds.
func (p *Pool[Request, Response]) send(
	ctx context.Context, slots chan struct{}, worker *process[Request, Response], request Request,
) (callResult[Response], chan struct{}, error) {
	results := make(chan callResult[Response], 1)
	go func() { results <- worker.exchange(request) }()
	result, slots, err := p.await(ctx, slots, results)
	if err != nil {
		worker.kill()
		<-results
	}
	return result, slots, err
}

// acquire waits for a regular slot. For a slow key, it takes a slow slot or fails immediately.
func (p *Pool[Request, Response]) acquire(ctx context.Context, key string) (chan struct{}, error) {
	if _, isSlow := p.slowKeys.Get(key); isSlow {
		return p.slow, tryAcquire(p.slow)
	}
	select {
	case p.slots <- struct{}{}:
		return p.slots, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func tryAcquire(slots chan struct{}) error {
	select {
	case slots <- struct{}{}:
		return nil
	default:
		return ErrBusy
	}
}

// await waits for the response until the deadline. A slow call moves to a slow slot, or fails if none is free. It also
// returns the semaphore that the call now holds.
func (p *Pool[Request, Response]) await(ctx context.Context, slots chan struct{}, results chan callResult[Response]) (callResult[Response], chan struct{}, error) {
	slow, deadline := time.NewTimer(p.options.SlowAfter), time.NewTimer(p.options.Deadline)
	defer slow.Stop()
	defer deadline.Stop()
	for {
		select {
		case result := <-results:
			return result, slots, nil
		case <-slow.C:
			if slots == p.slow {
				continue
			}
			if err := tryAcquire(p.slow); err != nil {
				return callResult[Response]{}, slots, err
			}
			<-slots
			slots = p.slow
		case <-deadline.C:
			return callResult[Response]{}, slots, &Exceeded{Limit: LimitTime, text: fmt.Sprintf("did not finish within %v", p.options.Deadline)}
		case <-ctx.Done():
			return callResult[Response]{}, slots, ctx.Err()
		}
	}
}

// recordDuration marks key as slow or fast.
func (p *Pool[Request, Response]) recordDuration(key string, took time.Duration) {
	if took < p.options.SlowAfter {
		p.slowKeys.Remove(key)
		return
	}
	p.slowKeys.Add(key, nil)
}

// take returns an idle or new worker, and adds the call to p.running.
func (p *Pool[Request, Response]) take(ctx context.Context) (*process[Request, Response], error) {
	p.mutex.Lock()
	if p.closed {
		p.mutex.Unlock()
		return nil, ErrClosed
	}
	p.running.Add(1)
	if last := len(p.idle) - 1; last >= 0 {
		worker := p.idle[last]
		p.idle = p.idle[:last]
		p.mutex.Unlock()
		worker.expiry.Stop()
		return worker, nil
	}
	p.mutex.Unlock()
	worker, err := p.start(ctx)
	if err != nil {
		p.running.Done()
	}
	return worker, err
}

// start starts a worker once the budget has room for it.
func (p *Pool[Request, Response]) start(ctx context.Context) (*process[Request, Response], error) {
	if err := p.budget.reserve(ctx, p.options.Memory); err != nil {
		return nil, err
	}
	release := func() { p.budget.release(p.options.Memory) }
	worker, err := start[Request, Response](p.options)
	if err != nil {
		release()
		return nil, err
	}
	worker.release = release
	return worker, nil
}

// put returns a worker to the pool, or kills it if it must retire or is not needed.
func (p *Pool[Request, Response]) put(worker *process[Request, Response], retire bool) {
	if retire || !p.keep(worker) {
		worker.kill()
	}
}

func (p *Pool[Request, Response]) keep(worker *process[Request, Response]) bool {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.closed || len(p.idle) >= p.options.Size || p.budget.hasWaiters() {
		return false
	}
	worker.expiry = time.AfterFunc(p.options.IdleAfter, func() { p.expire(worker) })
	p.idle = append(p.idle, worker)
	return true
}

// expire stops a worker if it is still idle.
func (p *Pool[Request, Response]) expire(worker *process[Request, Response]) {
	p.mutex.Lock()
	index := slices.Index(p.idle, worker)
	if index >= 0 {
		p.idle = slices.Delete(p.idle, index, index+1)
	}
	p.mutex.Unlock()
	if index >= 0 {
		worker.kill()
	}
}

// Close stops all workers and waits for running calls. It is idempotent.
func (p *Pool[Request, Response]) Close() {
	p.mutex.Lock()
	p.closed = true
	p.mutex.Unlock()
	p.stopIdle()
	p.budget.leave(p)
	p.running.Wait()
}

func (p *Pool[Request, Response]) stopIdle() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, worker := range p.idle {
		worker.expiry.Stop()
		worker.kill()
	}
	p.idle = nil
}
