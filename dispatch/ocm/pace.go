package ocm

import (
	"context"
	"sync"
	"time"

	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/dispatch"
)

// etcd keeps every version of an object for five to ten minutes, and its default quota is 2 GiB. Ten minutes touch at most three windows,
// so a key rotation adds at most 768 MiB.
const (
	resignWindow = 5 * time.Minute
	resignBudget = 256 << 20
	// versionsPerWrite counts the hub's write and the status writes that follow it.
	versionsPerWrite = 5
	// workOverhead is the size of a work without its manifests: metadata, configuration and status.
	workOverhead = 4 << 10
)

// pacer limits how many bytes re-signing adds to etcd in each window.
type pacer struct {
	mutex     sync.Mutex
	windowEnd time.Time
	spent     int
}

// reserve returns zero if a work with manifests of this size may be written now, and otherwise when the next window begins.
func (p *pacer) reserve(size int, now time.Time) time.Time {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if !now.Before(p.windowEnd) {
		p.windowEnd, p.spent = now.Add(resignWindow), 0
	}
	if p.spent >= resignBudget {
		return p.windowEnd
	}
	p.spent += versionsPerWrite * (size + workOverhead)
	return time.Time{}
}

// ReserveForRotation counts a work that another writer rewrites for a key rotation against the same budget as re-signing. It returns
// zero if manifests of this size may be written now, and otherwise how long to wait before asking again.
func (p *Dispatcher) ReserveForRotation(size int) time.Duration {
	now := p.now()
	if until := p.pacer.reserve(size, now); !until.IsZero() {
		return until.Sub(now)
	}
	return 0
}

// isStillTrusted reports whether a work is signed with the previous key of a rotation that is in progress. Clusters accept it, so
// re-signing it can wait. That is not so after the key is retired, or after the hub was restored from a backup.
func (p *Dispatcher) isStillTrusted(work *workv1.ManifestWork) bool {
	ring := p.ring()
	if ring == nil || ring.Former == nil {
		return false
	}
	former := *ring
	former.Signing = ring.Former
	return dispatch.SigningEpochOf(work) == former.SigningEpoch()
}

// pace returns a *dispatch.PostponedError if a write would only re-sign a work, and has to wait.
func (p *Dispatcher) pace(ctx context.Context, d dispatch.Delivery, existing *workv1.ManifestWork, mayWrite func() error) error {
	if !d.Paced || existing == nil || !hasContent(existing, d.Content) || !p.isStillTrusted(existing) {
		return nil
	}
	until := p.pacer.reserve(d.Content.Size(), p.now())
	if until.IsZero() {
		return nil
	}
	d.ShareDefinitions = sharesDefinitions(existing)
	if err := p.deliverChunks(ctx, d, mayWrite); err != nil {
		return err
	}
	feedback, err := p.readWork(ctx, d, existing, dispatch.SigningEpochOf(existing))
	if err != nil {
		return err
	}
	return &dispatch.PostponedError{Until: until, Reading: feedback}
}
