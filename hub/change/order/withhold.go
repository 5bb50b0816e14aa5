package order

import (
	"context"
	"fmt"
	"slices"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/internal/packages/approval"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// withhold withdraws the approvals of the revisions that the order holds, and records them. The controller of packages withdraws them too,
// but it may not get to them before the order has ended, and nothing holds them after that.
func (r *Reconciler) withhold(ctx context.Context, order *changev1alpha1.ChangeOrder, held []gate.Withheld) error {
	for _, one := range held {
		if approval.IsPending(one.Revision) {
			if err := approval.Withdraw(ctx, r.hubClient, one.Revision, one.Reason); err != nil {
				return err
			}
		}
		if slices.Contains(order.Status.Warnings, one.String()) { // recorded before that status was written
			continue
		}
		entry := changev1alpha1.ChangeRecordSpec{
			Type: changev1alpha1.RecordHeld, Message: one.String(), Spaces: []changev1alpha1.RecordedSpace{{Name: one.Space, Contents: one.Revision.Status.Resources}},
		}
		if err := r.write(ctx, order, one.Revision.Status.Resources, entry); err != nil {
			return err
		}
	}
	return nil
}

// endDeleted does what the end of an order does for one that is deleted on its way.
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
	for _, one := range held {
		message += fmt.Sprintf("; %s", one)
	}
	return r.write(ctx, order, "", changev1alpha1.ChangeRecordSpec{Type: changev1alpha1.RecordEnded, Message: message})
}
