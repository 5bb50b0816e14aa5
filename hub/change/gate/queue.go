package gate

import (
	"slices"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// holder returns the order that this one must wait for to change a Space, or "". An order holds the Spaces of a stage
// as evidence, from when the stage begins until the next stage has the change. Rollbacks run in the opposite direction,
// and wait only for other rollbacks, to avoid a deadlock.
func holder(f Facts, space string) string {
	reverts := f.Order.Spec.Reverts != ""
	for _, other := range f.Orders {
		otherReverts := other.Spec.Reverts != ""
		if other.Name == f.Order.Name || other.Status.Phase.HasEnded() || !holds(other, space) || reverts && !otherReverts {
			continue
		}
		if otherReverts && !reverts || !holds(f.Order, space) || isOlder(other, f.Order) {
			return other.Name
		}
	}
	return ""
}

func holds(order *changev1alpha1.ChangeOrder, space string) bool {
	if isStageRollback(order) && order.Status.Phase != changev1alpha1.PhaseRefused { // it takes over from the failed order without a gap
		return slices.Contains(order.Spec.InScopeSpaces, space)
	}
	stages := order.Status.Stages
	for i, stage := range stages {
		isNeeded := i+1 == len(stages) || stages[i+1].Members == 0 || stages[i+1].Taken < stages[i+1].Members
		if isNeeded && stage.Begun != nil && isIn(stage, space) {
			return true
		}
	}
	return false
}

func isIn(stage changev1alpha1.StageStatus, space string) bool {
	return (slices.Contains(stage.Spaces, space) || slices.Contains(stage.Joined, space)) && !slices.Contains(stage.Left, space)
}

func isMember(order *changev1alpha1.ChangeOrder, space string) bool {
	return slices.ContainsFunc(order.Status.Stages, func(stage changev1alpha1.StageStatus) bool { return isIn(stage, space) })
}

// Meet reports whether two orders can affect each other, because they share a Space or their base.
func Meet(a, b *changev1alpha1.ChangeOrder) bool {
	return a.Spec.Space == b.Spec.Space || slices.ContainsFunc(a.Status.Stages, func(stage changev1alpha1.StageStatus) bool {
		return slices.ContainsFunc(slices.Concat(stage.Spaces, stage.Joined), func(space string) bool { return isMember(b, space) })
	})
}

// Stopped returns a short reason why the order's published revisions must not reach further clusters, or "".
func Stopped(order *changev1alpha1.ChangeOrder) string {
	switch phase := order.Status.Phase; {
	case phase == changev1alpha1.PhaseAborted, !phase.HasEnded() && abortOf(order) != nil: // it may be deleted before its status says so
		return "was aborted: publish another revision"
	case order.Spec.Paused && phase != changev1alpha1.PhaseComplete && phase != changev1alpha1.PhaseUnverified:
		return "is paused"
	}
	return ""
}

// abortOf returns the decision to abort an order, or nil.
func abortOf(order *changev1alpha1.ChangeOrder) *changev1alpha1.Decision {
	for i, decision := range order.Spec.Decisions {
		if decision.Type == changev1alpha1.DecisionAbort {
			return &order.Spec.Decisions[i]
		}
	}
	return nil
}

// isHeldBack reports whether a published revision will reach no further cluster, because its order ended while stopped.
func isHeldBack(f Facts, revision *packagev1alpha1.PackageRevision) bool {
	return revision.Labels[changev1alpha1.StoppedLabel] != "" || slices.ContainsFunc(f.Orders, func(order *changev1alpha1.ChangeOrder) bool {
		return order.Status.Phase.HasEnded() && Stopped(order) != "" && HasMade(order, revision)
	})
}

// revertedBy returns a rollback of a change that this order contains, or nil. Base revisions are cumulative, and the
// base is rolled back last, so every revision published until then still has the change.
func revertedBy(f Facts) *changev1alpha1.ChangeOrder {
	for _, other := range f.Orders {
		overlaps := !other.Status.Phase.HasEnded() || f.Order.CreationTimestamp.Before(other.Status.EndTime)
		hasBegun := slices.ContainsFunc(other.Status.Stages, func(stage changev1alpha1.StageStatus) bool { return stage.Begun != nil })
		if other.Spec.Reverts == "" || f.Order.Spec.Reverts != "" || other.Spec.Space != f.Order.Spec.Space || !hasBegun || !overlaps {
			continue
		}
		if other.Status.RevisionNumber <= f.Order.Status.RevisionNumber {
			return other
		}
		if l := lineageOf(f); l.base != nil && other.Status.Workflow != nil && !l.changesIn(l.base, f.named(l.base, f.Order.Status.PackageRevision)).intersect(l.undoneBy(other)).isEmpty() {
			return other // it carries an earlier revision, which came with the same order
		}
	}
	return nil
}

// isOlder breaks the tie between orders that began simultaneously.
func isOlder(a, b *changev1alpha1.ChangeOrder) bool {
	if !a.CreationTimestamp.Equal(&b.CreationTimestamp) {
		return a.CreationTimestamp.Before(&b.CreationTimestamp)
	}
	return a.Name < b.Name
}
