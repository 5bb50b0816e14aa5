package delivery

import (
	"context"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/tracker"
)

// Remove deletes all that the Component owns, and then its tracker. It gives what is still there; the error is about what has to be tried
// again.
func (d *Delivery) Remove(ctx context.Context) (apply.Failures, error) {
	if err := d.TrackDeferred(ctx); err != nil {
		return nil, err
	}
	if err := d.recoverLedger(ctx); err != nil || d.ledger == nil {
		return nil, err
	}
	d.Watch(ctx) // removal reads for itself, and is tried again where nothing can be seen
	removal := d.applier().Remove(ctx, d.owner, d.ledger.Resources)
	if d.leave(removal.Left); len(removal.Left) > 0 {
		return removal.Left, removal.Left.Retry()
	}
	d.noteDamage()
	if err := d.Trackers.Delete(ctx, d.ledger); err != nil {
		return nil, err
	}
	d.ledger, d.wanted = nil, tracker.Wanted{}
	return nil, nil
}

// IsEmpty tells whether the Component owns nothing.
func (d *Delivery) IsEmpty() bool { return d.ledger == nil }

// recoverLedger adds to the tracker what it should name and does not.
func (d *Delivery) recoverLedger(ctx context.Context) error {
	held := tracker.Wanted{Hash: d.recordedHash(), Resources: d.Tracked()}
	resources, err := d.recovered(ctx, held.Resources)
	if err != nil || len(resources) == len(held.Resources) {
		return err
	}
	held.Resources = resources
	return d.record(ctx, held)
}
