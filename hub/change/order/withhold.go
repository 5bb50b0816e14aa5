package order

import (
	"context"
	"fmt"
	"slices"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/internal/packages/approval"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// withhold withdraws the approvals of the revisions that the order holds, and records them. The package controller
// withdraws them too, but it may not run before the order ends, and nothing holds them afterwards.
func (r *Reconciler) withhold(ctx context.Context, order *changev1alpha1.ChangeOrder, held []gate.Withheld) error {
	for _, withheld := range held {
		if approval.IsPending(withheld.Revision) {
			if err := approval.Withdraw(ctx, r.hubClient, withheld.Revision, withheld.Reason); err != nil {
				return err
			}
		}
		if slices.Contains(order.Status.Warnings, withheld.String()) { // recorded before that status was written
			continue
		}
		entry := changev1alpha1.ChangeRecordSpec{
			Type: changev1alpha1.RecordHeld, Message: withheld.String(), Spaces: []changev1alpha1.RecordedSpace{{Name: withheld.Space, Contents: withheld.Revision.Status.Resources}},
		}
		if err := r.write(ctx, order, withheld.Revision.Status.Resources, entry); err != nil {
			return err
		}
	}
	return nil
}

// endDeleted withdraws held approvals and writes the final records for an order that is deleted while in progress.
func (r *Reconciler) endDeleted(ctx context.Context, order *changev1alpha1.ChangeOrder) error {
	if order.Status.Phase.HasEnded() || order.Status.Workflow == nil {
		return nil
	}
	facts, err := Gather(ctx, r.hubClient, order, r.now())
	if err != nil {
		return err
	}
	held, message := gate.Withholds(facts), "Deleted before it had ended"
	if err := r.withhold(ctx, order, held); err != nil {
		return err
	}
	if err := r.record(ctx, order, order.DeepCopy(), &gate.Decision{}); err != nil { // decisions made just before
		return err
	}
	if gate.Stopped(order) != "" {
		message += "; it was stopped, so the revisions that it has published reach no further cluster"
	}
	for _, withheld := range held {
		message += fmt.Sprintf("; %s", withheld)
	}
	return r.write(ctx, order, "", changev1alpha1.ChangeRecordSpec{Type: changev1alpha1.RecordEnded, Message: message})
}
