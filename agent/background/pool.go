// Package background runs what an action of a workflow cannot do within a pass: it is begun by one pass and collected by a
// later one, under the step's identity.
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
	// keepFor is how long the result of an operation waits for the pass that collects it. Passes come at least once a minute
	// while a step is under way; a result that nobody asks for is of an event that was given up.
	keepFor = time.Hour

	firstRecheck = 250 * time.Millisecond
	lastRecheck  = 10 * time.Second
)

// Work is one operation.
type Work struct {
	Identity workflow.Identity
	// Name says what it is in messages, such as "helm-install of release shop/db".
	Name string
	// Subject is what it changes. Two operations on one subject never run at once. Empty means nothing that is shared.
	Subject string
	// Limit ends its context.
	Limit time.Duration
	// Doing, if any, says what it is at, or "". It is asked while Do runs.
	Doing func() string
	// Do does it. It must return soon after its context has ended, and must be able to run again: the process may end before
	// anybody collects what it returns.
	Do func(ctx context.Context) (map[string]any, error)
	// Finished, if set, is called when the result is ready, before Advance returns it. It must not block or call the Pool.
	Finished func()
}

// Pool runs a bounded number of operations at once, and at most half of that for one namespace. It is safe for concurrent use.
type Pool struct {
	size   int
	parent context.Context
	end    context.CancelFunc
	active sync.WaitGroup

	mutex      sync.Mutex
	operations map[string]*operation
}

// operation is one run of some work. Its result is written before done is closed.
type operation struct {
	work    Work
	cancel  context.CancelFunc
	started time.Time
	done    chan struct{}
	ended   time.Time
	returns map[string]any
	err     error
}

// New makes a pool that runs at most size operations at once.
func New(size int) *Pool {
	parent, end := context.WithCancel(context.Background())
	return &Pool{size: max(size, 1), parent: parent, end: end, operations: map[string]*operation{}}
}

// Start makes the pool a part of a manager: it closes the pool when ctx ends.
func (p *Pool) Start(ctx context.Context) error {
	<-ctx.Done()
	p.Close()
	return nil
}

// Close ends all operations and waits until they have returned. Nothing begins after it.
func (p *Pool) Close() {
	p.mutex.Lock()
	p.end()
	p.mutex.Unlock()
	p.active.Wait()
}

// Cancel ends the operations of a Component and forgets what they came to. It is for events that nobody will ask about any
// more: a workflow that a person terminated, a Component that is gone.
func (p *Pool) Cancel(component types.UID) {
	p.CancelWhere(func(of workflow.Identity) bool { return of.Component.UID == component })
}

// CancelWhere ends the operations of the steps that given says, and forgets what they came to.
func (p *Pool) CancelWhere(given func(workflow.Identity) bool) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for key, one := range p.operations {
		if given(one.work.Identity) {
			one.cancel()
			if one.isDone() {
				delete(p.operations, key)
			}
		}
	}
}

// Advance begins the work, or tells how far it is. It never blocks. An error is that of the work, and is given once: asked
// again, the work begins anew. An operation of an earlier event of the same Component on the same subject is ended first; that of
// another Component is waited for, since nobody may end what is not theirs.
func (p *Pool) Advance(work Work) (workflow.Outcome, error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.parent.Err() != nil { // what this ended has not failed
		return waits(0, "%s is waiting for the next agent, because this one is stopping", work.Name), nil
	}
	key := work.Identity.Hash()
	if current := p.operations[key]; current != nil {
		if !current.isDone() {
			return waits(time.Since(current.started), "%s is in progress%s", work.Name, current.doing()), nil
		}
		delete(p.operations, key)
		return workflow.Outcome{Progress: workflow.Progress{Done: true}, Returns: current.returns}, current.err
	}
	if other := p.on(work.Subject); other != nil {
		if work.Identity.Replaces(other.work.Identity) {
			other.cancel()
		}
		return waits(0, "%s is waiting for %s to finish", work.Name, other.work.Name), nil
	}
	namespace, share := work.Identity.Component.Namespace, (p.size+1)/2
	all, own := p.running(namespace)
	if all >= p.size {
		return waits(time.Second, "%s is waiting until fewer than %d operations are in progress", work.Name, p.size), nil
	}
	if own >= share {
		return waits(time.Second, "%s is waiting until fewer than %d operations of namespace %s are in progress", work.Name, share, namespace), nil
	}
	p.begin(key, work)
	return waits(0, "%s is in progress", work.Name), nil
}

// begin runs work on a goroutine of its own.
func (p *Pool) begin(key string, work Work) {
	p.forgetOld()
	ctx, cancel := context.WithTimeout(p.parent, work.Limit)
	begun := &operation{work: work, cancel: cancel, started: time.Now(), done: make(chan struct{})}
	p.operations[key] = begun
	p.active.Go(func() {
		defer cancel()
		returns, err := run(ctx, work)
		p.mutex.Lock()
		defer p.mutex.Unlock()
		begun.returns, begun.err, begun.ended = returns, err, time.Now()
		close(begun.done)
		if work.Finished != nil {
			work.Finished()
		}
	})
}

// run turns a panic into an error: one broken chart must not end the agent.
func run(ctx context.Context, work Work) (returns map[string]any, err error) {
	defer func() {
		if failure := recover(); failure != nil {
			err = fmt.Errorf("%s panicked: %v", work.Name, failure)
		}
	}()
	return work.Do(ctx)
}

func (p *Pool) on(subject string) *operation {
	for _, one := range p.operations {
		if subject != "" && one.work.Subject == subject && !one.isDone() {
			return one
		}
	}
	return nil
}

// running counts the operations that are in progress, and those of a namespace among them.
func (p *Pool) running(namespace string) (all, own int) {
	for _, one := range p.operations {
		if one.isDone() {
			continue
		}
		all++
		if one.work.Identity.Component.Namespace == namespace {
			own++
		}
	}
	return all, own
}

func (p *Pool) forgetOld() {
	for key, one := range p.operations {
		if one.isDone() && time.Since(one.ended) > keepFor {
			delete(p.operations, key)
		}
	}
}

func (o *operation) doing() string {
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

// waits asks for another pass, the later the longer something has been going on already.
func waits(elapsed time.Duration, format string, args ...any) workflow.Outcome {
	return workflow.Outcome{Progress: workflow.Progress{
		Message: fmt.Sprintf(format, args...), RecheckAfter: min(max(elapsed/2, firstRecheck), lastRecheck),
	}}
}
