package state

import (
	"fmt"
	"slices"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// OfChangeOrder summarizes a ChangeOrder. Each stage, and each gate before it, is a state of its own.
func OfChangeOrder(order *changev1alpha1.ChangeOrder) Summary {
	status := order.Status
	summary := Summary{State: orderState(order), Change: string(order.UID), Delivered: status.Phase == changev1alpha1.PhaseComplete}
	if summary.Name == Deleting || status.Phase.HasEnded() {
		return summary
	}
	summary.Subject, summary.Stage, summary.Gate = status.Next, status.Next, string(status.WaitingFor)
	if summary.Name == Waiting {
		summary.Subject += "/" + summary.Gate
	}
	return summary
}

func orderState(order *changev1alpha1.ChangeOrder) State {
	ready, phase := find(order.Status.Conditions, condition.Ready), order.Status.Phase
	switch failure := failedSpace(order.Status); {
	case order.DeletionTimestamp != nil:
		return deleting("ChangeOrder")
	case phase == "":
		return State{Name: Pending}
	case phase == changev1alpha1.PhaseComplete, phase == changev1alpha1.PhaseUnverified:
		return fromCondition(Complete, ready)
	case ready.Reason == condition.ReasonRolledBack:
		return fromCondition(RolledBack, ready)
	case phase.HasEnded():
		return fromCondition(string(phase), ready)
	case ready.Reason == condition.ReasonPlanRefused:
		return fromCondition(Blocked, ready)
	case ready.Reason == condition.ReasonTooManyFailures, ready.Reason == condition.ReasonCheckFailed:
		return fromCondition(Failed, ready)
	case failure != nil:
		return State{Name: Failed, Reason: condition.ReasonFailed, Message: fmt.Sprintf("Space %s of stage %s failed: %s", failure.Space, failure.Stage, failure.Message)}
	case ready.Reason == condition.ReasonCheckInconclusive:
		return fromCondition(Unknown, ready)
	case ready.Reason == condition.ReasonPaused:
		return fromCondition(Paused, ready)
	case phase == changev1alpha1.PhaseWaiting:
		return fromCondition(Waiting, ready)
	}
	return fromCondition(Progressing, ready)
}

// failedSpace returns a Space that blocks the order in a stage with failures. Failed Spaces are listed first.
func failedSpace(status changev1alpha1.ChangeOrderStatus) *changev1alpha1.HeldSpace {
	for i, held := range status.Held {
		hasFailures := slices.ContainsFunc(status.Stages, func(stage changev1alpha1.StageStatus) bool { return stage.Name == held.Stage && stage.Failed > 0 })
		if hasFailures && held.Reason != condition.ReasonProgressing {
			return &status.Held[i]
		}
	}
	return nil
}
