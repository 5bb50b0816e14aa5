package takeover

import (
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/lru"
)

const (
	// sourceRecheck is the polling interval for changes that a watch on the source misses, such as edited tracking
	// labels.
	sourceRecheck = 30 * time.Second
	// The backoff after a tool reverts an object doubles from minBackoff to maxBackoff. It resets after forgetAfter
	// without a revert.
	minBackoff, maxBackoff = 30 * time.Second, 16 * time.Minute
	forgetAfter            = time.Hour
	maxReverted            = 4096
)

// ActiveError reports that another tool still reconciles an object. Nothing was written to the object.
type ActiveError struct {
	// Source is nil if the tool is known only by its field manager.
	Source  *Source
	manager string
	// RecheckAfter is the delay before checking again if no event arrives.
	RecheckAfter time.Duration
}

func (e *ActiveError) Error() string {
	if e.Source == nil {
		return fmt.Sprintf("was changed back by %s (field manager %s): suspend it there; the agent tries again after a pause", managers[e.manager].tool, e.manager)
	}
	return fmt.Sprintf("is still reconciled by %s: %s; the agent then continues", e.Source, e.Source.Remedy())
}

// Reverts paces the repairs of objects that a tool on another cluster changes back. Only another repair can show whether that has stopped.
// It is safe for concurrent use, but calls for one object must not overlap.
type Reverts struct{ objects *lru.Cache }

// NewReverts returns an empty Reverts.
func NewReverts() *Reverts { return &Reverts{lru.New(maxReverted)} }

type revert struct {
	// written uses the API server's clock, and seen the local clock.
	written *metav1.Time
	seen    time.Time
	backoff time.Duration
}

// CheckRepair returns an *ActiveError if restoring the rendered values of live would fight a tool. isContested reports whether a tool has
// written other values. live must have its managed fields.
func (r *Reverts) CheckRepair(ctx context.Context, sources *Finder, live, rendered *unstructured.Unstructured) (isContested bool, err error) {
	entry, err := Contender(live, rendered)
	if entry == nil || err != nil {
		return false, err
	}
	if hasSource, err := sources.check(ctx, live); hasSource || err != nil {
		return true, err
	}
	if left := r.remaining(live.GetUID(), entry.Time, time.Now()); left > 0 {
		return true, &ActiveError{manager: entry.Manager, RecheckAfter: left}
	}
	return true, nil
}

// remaining returns the remaining backoff after a write.
func (r *Reverts) remaining(object types.UID, written *metav1.Time, now time.Time) time.Duration {
	cached, _ := r.objects.Get(object)
	last, known := cached.(revert)
	if !known || !last.written.Equal(written) {
		next := revert{written: written, seen: now, backoff: minBackoff}
		if known && now.Sub(last.seen) < forgetAfter {
			next.backoff = min(2*last.backoff, maxBackoff)
		}
		last = next
		r.objects.Add(object, last)
	}
	return last.seen.Add(last.backoff).Sub(now)
}
