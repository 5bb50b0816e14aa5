package delivery

import (
	"context"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/tracker"
)

// Remove deletes all objects of the Component, and then its tracker. It returns the objects that remain, and an error
// if a retry is needed.
func (d *Delivery) Remove(ctx context.Context) (apply.Failures, error) {
	if err := d.TrackDeferred(ctx); err != nil {
		return nil, err
	}
	if err := d.recoverLedger(ctx); err != nil || d.ledger == nil {
		return nil, err
	}
	d.Watch(ctx) // errors are harmless: removal uses live reads, and is requeued
	removal := d.applier().Remove(ctx, d.owner, d.ledger.Resources)
	if d.setRemaining(removal.Left); len(removal.Left) > 0 {
		return removal.Left, removal.Left.Retry()
	}
	d.recordDamage()
	if err := d.Trackers.Delete(ctx, d.ledger); err != nil {
		return nil, err
	}
	d.ledger, d.wanted = nil, tracker.Wanted{}
	return nil, nil
}

// IsEmpty reports whether the Component owns nothing.
func (d *Delivery) IsEmpty() bool { return d.ledger == nil }

// recoverLedger adds missing owned objects to the tracker.
func (d *Delivery) recoverLedger(ctx context.Context) error {
	wanted := tracker.Wanted{Hash: d.recordedHash(), Resources: d.Tracked()}
	resources, err := d.withRecovered(ctx, wanted.Resources)
	if err != nil || len(resources) == len(wanted.Resources) {
		return err
	}
	wanted.Resources = resources
	return d.record(ctx, wanted)
}
