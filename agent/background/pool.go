// Package background runs workflow actions that take longer than a reconcile. One reconcile starts an operation, and a
// later one collects the result by the step's identity. Start with Pool.Advance.
package background

import (
	"context"
	"fmt"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/agent/workflow"
)

const (
	// resultTTL is how long an uncollected result is kept. A running step is reconciled at least once a minute, so an
	// older result belongs to an abandoned change.
	resultTTL = time.Hour

	minRecheck = 250 * time.Millisecond
	maxRecheck = 10 * time.Second
)

// Work describes an operation.
type Work struct {
	Identity workflow.Identity
	// Name identifies the operation in messages, such as "helm-install of release shop/db".
	Name string
	// Subject, if set, names what the operation changes. Operations on the same subject never run concurrently.
	Subject string
	// Limit is the timeout of Do.
	Limit time.Duration
	// Doing, if set, describes the current activity, or returns "". It is called concurrently with Do.
	Doing func() string
	// Do performs the operation. It must return promptly when ctx is canceled, and must be safe to repeat: the process
	// may exit before the result is collected.
	Do func(ctx context.Context) (map[string]any, error)
	// Finished, if set, is called when the result is ready, before Advance returns it. It must not block or call the Pool.
	Finished func()
}

// Pool runs a bounded number of concurrent operations, at most half of them for one namespace. It is safe for
// concurrent use.
type Pool struct {
	size     int
	parent   context.Context
	shutdown context.CancelFunc
	active   sync.WaitGroup

	mutex      sync.Mutex
	operations map[string]*operation
}

// operation is one run of a Work. Its result is written before done is closed.
type operation struct {
	work    Work
	cancel  context.CancelFunc
	started time.Time
	done    chan struct{}
	ended   time.Time
	returns map[string]any
	err     error
}

// New returns a pool that runs at most size concurrent operations.
func New(size int) *Pool {
	parent, shutdown := context.WithCancel(context.Background())
	return &Pool{size: max(size, 1), parent: parent, shutdown: shutdown, operations: map[string]*operation{}}
}

// Start implements manager.Runnable. It closes the pool when ctx is canceled.
func (p *Pool) Start(ctx context.Context) error {
	<-ctx.Done()
	p.Close()
	return nil
}

// Close cancels all operations and waits for them. No operation starts afterwards.
func (p *Pool) Close() {
	p.mutex.Lock()
	p.shutdown()
	p.mutex.Unlock()
	p.active.Wait()
}

// Cancel cancels the operations of a Component and discards their results. Call it when a workflow is terminated or the
// Component is gone.
func (p *Pool) Cancel(component types.UID) {
	p.CancelWhere(func(id workflow.Identity) bool { return id.Component.UID == component })
}

// CancelWhere cancels the operations of the matching steps and discards their results.
func (p *Pool) CancelWhere(match func(workflow.Identity) bool) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for key, op := range p.operations {
		if match(op.work.Identity) {
			op.cancel()
			if op.isDone() {
				delete(p.operations, key)
			}
		}
	}
}

// Advance starts the work or reports its progress, without blocking. The work's error is returned once; the next call
// restarts the work. An operation on the same subject is canceled first if it belongs to an earlier change of the same
// Component, and awaited otherwise.
func (p *Pool) Advance(work Work) (workflow.Outcome, error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.parent.Err() != nil { // an operation canceled by shutdown has not failed
		return inProgress(0, "%s is waiting for the next agent, because this one is stopping", work.Name), nil
	}
	key := work.Identity.Hash()
	if current := p.operations[key]; current != nil {
		if !current.isDone() {
			return inProgress(time.Since(current.started), "%s is in progress%s", work.Name, current.activity()), nil
		}
		delete(p.operations, key)
		return workflow.Outcome{Progress: workflow.Progress{Done: true}, Returns: current.returns}, current.err
	}
	if other := p.runningOn(work.Subject); other != nil {
		if work.Identity.Replaces(other.work.Identity) {
			other.cancel()
		}
		return inProgress(0, "%s is waiting for %s to finish", work.Name, other.work.Name), nil
	}
	namespace, quota := work.Identity.Component.Namespace, (p.size+1)/2
	total, inNamespace := p.running(namespace)
	if total >= p.size {
		return inProgress(time.Second, "%s is waiting until fewer than %d operations are in progress", work.Name, p.size), nil
	}
	if inNamespace >= quota {
		return inProgress(time.Second, "%s is waiting until fewer than %d operations of namespace %s are in progress", work.Name, quota, namespace), nil
	}
	p.launch(key, work)
	return inProgress(0, "%s is in progress", work.Name), nil
}

// launch runs work in a new goroutine.
func (p *Pool) launch(key string, work Work) {
	p.evictExpired()
	ctx, cancel := context.WithTimeout(p.parent, work.Limit)
	op := &operation{work: work, cancel: cancel, started: time.Now(), done: make(chan struct{})}
	p.operations[key] = op
	p.active.Go(func() {
		defer cancel()
		returns, err := run(ctx, work)
		p.mutex.Lock()
		defer p.mutex.Unlock()
		op.returns, op.err, op.ended = returns, err, time.Now()
		close(op.done)
		if work.Finished != nil {
			work.Finished()
		}
	})
}

// run turns a panic into an error: one broken chart must not crash the agent.
func run(ctx context.Context, work Work) (returns map[string]any, err error) {
	defer func() {
		if failure := recover(); failure != nil {
			err = fmt.Errorf("%s panicked: %v", work.Name, failure)
		}
	}()
	return work.Do(ctx)
}

func (p *Pool) runningOn(subject string) *operation {
	for _, op := range p.operations {
		if subject != "" && op.work.Subject == subject && !op.isDone() {
			return op
		}
	}
	return nil
}

// running counts the operations in progress, in total and for a namespace.
func (p *Pool) running(namespace string) (total, inNamespace int) {
	for _, op := range p.operations {
		if op.isDone() {
			continue
		}
		total++
		if op.work.Identity.Component.Namespace == namespace {
			inNamespace++
		}
	}
	return total, inNamespace
}

func (p *Pool) evictExpired() {
	for key, op := range p.operations {
		if op.isDone() && time.Since(op.ended) > resultTTL {
			delete(p.operations, key)
		}
	}
}

func (o *operation) activity() string {
	if o.work.Doing == nil || o.work.Doing() == "" {
		return ""
	}
	return ", " + o.work.Doing()
}

func (o *operation) isDone() bool {
	select {
	case <-o.done:
		return true
	default:
		return false
	}
}

// inProgress returns an unfinished outcome whose recheck interval grows with elapsed.
func inProgress(elapsed time.Duration, format string, args ...any) workflow.Outcome {
	return workflow.Outcome{Progress: workflow.Progress{
		Message: fmt.Sprintf(format, args...), RecheckAfter: min(max(elapsed/2, minRecheck), maxRecheck),
	}}
}
