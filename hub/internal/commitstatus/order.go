package commitstatus

import (
	"cmp"
	"fmt"
	"slices"

	"wheelwright.dev/wheelwright/hub/change/gate"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// gates are the waits that a status names. The others are short, and naming them would cost a request each.
var gates = map[changev1alpha1.WaitingFor]string{
	changev1alpha1.WaitingForApproval:  "waiting for approval",
	changev1alpha1.WaitingForPromotion: "waiting for promotion",
	changev1alpha1.WaitingForWindow:    "waiting for a change window",
	changev1alpha1.WaitingForSoak:      "waiting for the soak of the previous stage",
	changev1alpha1.WaitingForChecks:    "waiting for the checks of the previous stage",
}

// orderOf returns the open order that delivers a revision, or else the last one, or nil.
func (f *facts) orderOf(revision *packagev1alpha1.PackageRevision) (found *changev1alpha1.ChangeOrder) {
	isOpen := func(order *changev1alpha1.ChangeOrder) bool {
		return order != nil && !order.Status.Phase.HasEnded() && order.Status.Phase != changev1alpha1.PhaseRefused
	}
	for _, order := range f.orders {
		carries := order.Status.PackageRevisionUID == revision.UID || order.Status.PackageRevisionUID == "" && order.Spec.PackageRevision == revision.Name
		if carries && order.Spec.Reverts == "" && (isOpen(order) || !isOpen(found)) {
			found = order
		}
	}
	return found
}

// rollbackOf returns the last order that rolls another one back. Both can be nil.
func (f *facts) rollbackOf(order *changev1alpha1.ChangeOrder) *changev1alpha1.ChangeOrder {
	for _, other := range slices.Backward(f.orders) {
		if order != nil && other.Spec.Reverts == order.Name && other.Status.PackageRevisionUID == order.Status.PackageRevisionUID && other.Status.Workflow != nil {
			return other
		}
	}
	return nil
}

// stageOf returns the zero value for a stage that an order does not have.
func stageOf(order *changev1alpha1.ChangeOrder, name string) changev1alpha1.StageStatus {
	if i := slices.IndexFunc(order.Status.Stages, func(s changev1alpha1.StageStatus) bool { return s.Name == name }); i >= 0 {
		return order.Status.Stages[i]
	}
	return changev1alpha1.StageStatus{}
}

// rollsBack reports whether the rollback of an order has reached a stage, unless it ended without reverting the change.
func (f *facts) rollsBack(order *changev1alpha1.ChangeOrder, s stage, current stageRollout) bool {
	rollback := f.rollbackOf(order)
	return rollback != nil && stageOf(rollback, s.name).Begun != nil && !(rollback.Status.Phase.HasEnded() && current.isComplete())
}

// wasProven reports whether an order has ended with all clusters of a stage healthy. The next change can follow before a reconcile sees that.
func (f *facts) wasProven(order *changev1alpha1.ChangeOrder, s stage) bool {
	if order == nil || order.Status.Phase != changev1alpha1.PhaseComplete || f.rollbackOf(order) != nil {
		return false
	}
	proof := stageOf(order, s.name)
	return proof.Members > 0 && proof.Healthy == proof.Members && proof.Clusters.Healthy == proof.Clusters.Desired
}

func hasFailedCheck(order *changev1alpha1.ChangeOrder, running []*changev1alpha1.Space) bool {
	return order != nil && slices.ContainsFunc(order.Status.Measurements, func(m changev1alpha1.Measurement) bool {
		return m.Result == changev1alpha1.CheckFailed &&
			slices.ContainsFunc(running, func(space *changev1alpha1.Space) bool {
				return space.Name == m.Space && space.Status.Release.Revision == m.Revision
			})
	})
}

// evaluateUndelivered handles a stage that lacks a revision on some or all of its clusters. order can be nil.
func (f *facts) evaluateUndelivered(revision *packagev1alpha1.PackageRevision, order *changev1alpha1.ChangeOrder, s stage, current stageRollout) verdict {
	isNewest := revision == f.latest(f.base)
	variants := conditionOf(f.base.Status.Conditions, condition.VariantsReady).Reason
	switch {
	case isNewest && len(s.members) == 0 && (variants == condition.ReasonInvalidStage || variants == condition.ReasonOwnedByAnother):
		return failed(withHint("not delivered: the stage has no Space", f.base))
	case (order == nil || s.name == "") && !isNewest:
		return canceled(superseded)
	case s.name == "":
		return pending(waiting)
	case order == nil:
		return f.evaluateUnordered(revision)
	case !order.Status.Phase.HasEnded():
		return evaluateOpen(order, s)
	}
	switch reason := conditionOf(order.Status.Conditions, condition.Ready).Reason; {
	case reason == condition.ReasonRolledBack || f.rollbackOf(order) != nil:
		return failed("not delivered: the change was rolled back")
	case reason == condition.ReasonAborted:
		return failed(fmt.Sprintf("not delivered: ChangeOrder %s was aborted", order.Name))
	case reason == condition.ReasonWithdrawn:
		return canceled("reverted by a later commit")
	case reason == condition.ReasonSuperseded, !isNewest && current.arriving == 0:
		return canceled(superseded)
	}
	return pending(waiting) // for its release, or for an order that includes the stage
}

// evaluateUnordered handles the newest revision while it has no order.
func (f *facts) evaluateUnordered(revision *packagev1alpha1.PackageRevision) verdict {
	automatic := f.base.Status.AutomaticOrders
	if f.base.Spec.AutomaticOrders == nil {
		return pending("waiting for a ChangeOrder")
	}
	isSeen := automatic != nil && automatic.Comparison != nil && automatic.Comparison.PackageRevisionUID == revision.UID
	isBusy := slices.ContainsFunc(f.orders, func(order *changev1alpha1.ChangeOrder) bool { return !order.Status.Phase.HasEnded() })
	isCloning := slices.ContainsFunc(f.stages, func(s stage) bool {
		return len(s.members) == 0 || slices.ContainsFunc(s.members, func(member *changev1alpha1.Space) bool { return f.released(member) == nil })
	})
	switch {
	case !isSeen || automatic.Order == "" || automatic.Pending != "" || isBusy || isCloning && len(automatic.FailedContents) == 0:
		return pending(waiting)
	case len(automatic.FailedContents) > 0:
		return failed(withHint("not delivered: the same content has failed before", f.base))
	}
	return canceled(withHint("it gets no ChangeOrder", f.base))
}

// evaluateOpen handles an unfinished order. An order that needs manual intervention counts as failed until it
// continues.
func evaluateOpen(order *changev1alpha1.ChangeOrder, s stage) verdict {
	status := order.Status
	blocked := slices.IndexFunc(status.Held, func(held changev1alpha1.HeldSpace) bool {
		return gate.IsFailure(held.Reason) && stageOf(order, held.Stage).Failed > 0
	})
	switch {
	case status.Phase == changev1alpha1.PhaseRefused, conditionOf(status.Conditions, condition.Ready).Reason == condition.ReasonPlanRefused:
		return failed(fmt.Sprintf("not delivered: ChangeOrder %s is refused", order.Name))
	case status.Phase != changev1alpha1.PhaseWaiting:
		return pending(waiting)
	case isRejected(order):
		return failed(fmt.Sprintf("not delivered: stage %s was rejected", status.Next))
	case blocked >= 0:
		return failed(fmt.Sprintf("not delivered: stage %s has failed", status.Held[blocked].Stage))
	case order.Spec.Paused:
		return pending("paused")
	case status.Next == s.name:
		return pending(cmp.Or(gates[status.WaitingFor], waiting))
	}
	return pending(waiting)
}

// isRejected reports whether the last decision of any user about the next stage is a rejection, and the stage is not forced.
func isRejected(order *changev1alpha1.ChangeOrder) bool {
	last := map[string]changev1alpha1.Decision{}
	for _, decision := range order.Spec.Decisions {
		isCurrent := decision.Contents == order.Status.Contents
		switch {
		case decision.Stage != order.Status.Next:
		case decision.Type == changev1alpha1.DecisionForce && isCurrent:
			return false
		case decision.Number > last[decision.By].Number && (decision.Type == changev1alpha1.DecisionReject || decision.Type == changev1alpha1.DecisionApprove && isCurrent):
			last[decision.By] = decision
		}
	}
	for _, decision := range last {
		if decision.Type == changev1alpha1.DecisionReject {
			return true
		}
	}
	return false
}
