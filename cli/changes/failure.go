package changes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// HasFailed reports whether an order is blocked because more Spaces have failed than their stage tolerates. It has not
// ended, but needs a fix to continue.
func HasFailed(order *v1alpha1.ChangeOrder) bool {
	status := order.Status
	if status.Phase != v1alpha1.PhaseWaiting || status.ObservedGeneration < order.Generation || status.Workflow == nil {
		return false
	}
	for i, stage := range status.Stages[:min(len(status.Stages), len(status.Workflow.Stages))] {
		isHeld := slices.ContainsFunc(status.Held, func(held v1alpha1.HeldSpace) bool { return held.Stage == stage.Name && gate.IsFailure(held.Reason) })
		if isHeld && int(stage.Failed) > rollout.Portion(status.Workflow.Stages[i].MaxFailures, int(stage.Members), 0) {
			return true
		}
	}
	return false
}

// HasConflict reports whether a Space holds an order because the change conflicts with its own edits.
func HasConflict(order *v1alpha1.ChangeOrder, space string) bool {
	return slices.ContainsFunc(order.Status.Held, func(held v1alpha1.HeldSpace) bool {
		return held.Space == space && held.Reason == condition.ReasonConflicts
	})
}

// advances reports whether an edit approves, promotes or resumes an order.
func advances(before, next v1alpha1.ChangeOrderSpec) bool {
	approves := slices.ContainsFunc(next.Decisions, func(d v1alpha1.Decision) bool {
		return (d.Type == v1alpha1.DecisionApprove || d.Type == v1alpha1.DecisionForce) && !slices.Contains(before.Decisions, d)
	})
	return approves || next.PromoteTo != before.PromoteTo || before.Paused && !next.Paused
}

// Demote removes the promotion of an order whose creation is reported as failed, and returns the failure. Otherwise the
// order would ship its change as soon as the hub accepts it.
func (h Hub) Demote(ctx context.Context, order *v1alpha1.ChangeOrder, failure error) error {
	if order.Spec.PromoteTo == "" || h.DryRun {
		return failure
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 15*time.Second) // the command's own deadline may have passed
	defer cancel()
	patch := client.RawPatch(types.MergePatchType, []byte(`{"spec": {"promoteTo": null, "promotedBy": null}}`))
	if err := h.Client.Patch(ctx, order.DeepCopy(), patch); client.IgnoreNotFound(err) != nil {
		return errors.Join(failure, fmt.Errorf("ChangeOrder %s is still promoted: delete it to keep it from starting later: %w", order.Name, err))
	}
	return fmt.Errorf("%w; the order stays, but is not promoted: delete it, or run %s --to %s", failure, Command(order, "promote"), order.Spec.PromoteTo)
}
