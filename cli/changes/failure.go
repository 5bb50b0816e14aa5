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

// HasFailed reports whether an order waits because more Spaces have failed than their stage tolerates. It has not ended, but somebody has
// to fix something before it goes on.
func HasFailed(of *v1alpha1.ChangeOrder) bool {
	status := of.Status
	if status.Phase != v1alpha1.PhaseWaiting || status.ObservedGeneration < of.Generation || status.Workflow == nil {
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
func HasConflict(of *v1alpha1.ChangeOrder, space string) bool {
	return slices.ContainsFunc(of.Status.Held, func(held v1alpha1.HeldSpace) bool {
		return held.Space == space && held.Reason == condition.ReasonConflicts
	})
}

// letsGo reports whether an edit of an order allows its change to go further.
func letsGo(before, next v1alpha1.ChangeOrderSpec) bool {
	approves := slices.ContainsFunc(next.Decisions, func(one v1alpha1.Decision) bool {
		return (one.Type == v1alpha1.DecisionApprove || one.Type == v1alpha1.DecisionForce) && !slices.Contains(before.Decisions, one)
	})
	return approves || next.PromoteTo != before.PromoteTo || before.Paused && !next.Paused
}

// Demote takes the promotion from an order whose creation is reported as failed, and returns the failure. Otherwise the order would ship
// its change as soon as the hub accepts it.
func (h Hub) Demote(ctx context.Context, of *v1alpha1.ChangeOrder, failure error) error {
	if of.Spec.PromoteTo == "" || h.DryRun {
		return failure
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 15*time.Second) // the command's own deadline may have passed
	defer cancel()
	patch := client.RawPatch(types.MergePatchType, []byte(`{"spec": {"promoteTo": null, "promotedBy": null}}`))
	if err := h.Client.Patch(ctx, of.DeepCopy(), patch); client.IgnoreNotFound(err) != nil {
		return errors.Join(failure, fmt.Errorf("ChangeOrder %s is still promoted: delete it to keep it from starting later: %w", of.Name, err))
	}
	return fmt.Errorf("%w; the order stays, but is not promoted: delete it, or run %s --to %s", failure, Command(of, "promote"), of.Spec.PromoteTo)
}
