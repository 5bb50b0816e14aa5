package gate

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// endIfStuck ends a waiting order if its failed stage is to be rolled back, or if it is in the way of a newer revision. A paused order is
// left to whoever paused it.
func (l *look) endIfStuck() {
	if l.made.Phase != changev1alpha1.PhaseWaiting || l.Order.Spec.Paused {
		return
	}
	if l.made.Rollback = cmp.Or(l.rollbackOf(l.entering), l.rollbackOf(l.proving)); l.made.Rollback != nil {
		l.endRolledBack(l.made.Rollback)
		return
	}
	base := l.Spaces[l.Order.Spec.Space]
	if base == nil || base.Spec.AutomaticOrders == nil || base.Status.AutomaticOrders == nil {
		return
	}
	pending := l.named(base, base.Status.AutomaticOrders.Pending)
	switch {
	case pending == nil || pending.Status.Revision <= l.Order.Status.RevisionNumber:
	case l.needsFix || l.isHeldByFailure(l.entering) || l.isHeldByFailure(l.proving) || l.cannotApply(l.entering) || l.cannotApply(l.proving):
		l.end(changev1alpha1.PhaseAborted, condition.ReasonSuperseded, fmt.Sprintf("revision %d takes its place, since it was blocked: %s", pending.Status.Revision, l.made.Message))
	case l.hasArrived && l.Order.Spec.Automatic && l.Order.Spec.Reverts == "":
		l.end(changev1alpha1.PhaseSuperseded, condition.ReasonSuperseded, fmt.Sprintf(
			"revision %d takes its place, since nobody has promoted it beyond stage %s", pending.Status.Revision, l.Order.Spec.PromoteTo))
	}
}

// isHeldByFailure reports whether the order waits because more Spaces of a stage have failed than it tolerates.
func (l *look) isHeldByFailure(of *stage) bool {
	return of != nil && of.count(func(m *member) bool { return m.failed }) > of.tolerated() &&
		slices.ContainsFunc(l.made.Held, func(held changev1alpha1.HeldSpace) bool { return held.Stage == of.Name && IsFailure(held.Reason) })
}

// cannotApply reports whether more Spaces of a stage cannot apply the change, or have failed, than it tolerates. The former have not failed
// yet, since their agents retry until the progress deadline. A stage does not count if the change was forced past it.
func (l *look) cannotApply(of *stage) bool {
	if of == nil || l.entering != nil && l.entering != of && l.isForced(l.entering.Name) {
		return false
	}
	reports := func(m *member) bool { return m.taken && m.released && m.Status.CannotApply }
	return of.count(reports) > 0 && of.count(func(m *member) bool { return m.failed || reports(m) }) > of.tolerated()
}

// rollbackOf returns the order that rolls a stage back, or nil if it has not failed or is not to be rolled back.
func (l *look) rollbackOf(of *stage) *changev1alpha1.ChangeOrder {
	if of == nil || l.Order.Spec.Reverts != "" || of.count(isUnhealthy) <= of.tolerated() {
		return nil
	}
	isChanged := func(m *member) bool { return hasPublished(l.Facts, l.Order, m.Space) }
	failed, isWanted := which(of.members, isUnhealthy), of.OnFailure == changev1alpha1.StageFailureRollback
	if next := l.entering; next != nil && next != of {
		if l.isForced(next.Name) || next.count(isChanged) > 0 { // the change has moved on, so that this stage alone would not undo it
			return nil
		}
		isWanted = isWanted || next.OnFailure == changev1alpha1.StageFailureRollback &&
			slices.ContainsFunc(failed, func(m *member) bool { return m.reason == condition.ReasonCheckFailed })
	}
	if !isWanted || of.count(func(m *member) bool { return isChanged(m) && l.canGoBack(m) }) == 0 {
		return nil
	}
	order := l.Order
	by := cmp.Or(order.Spec.PromotedBy, order.Spec.Author)
	made := &changev1alpha1.ChangeOrder{
		ObjectMeta: metav1.ObjectMeta{Namespace: order.Namespace, Name: rollbackName(l.Facts)},
		Spec: changev1alpha1.ChangeOrderSpec{
			Description: fmt.Sprintf("Space %s failed: %.800s", failed[0].Name, failed[0].message),
			Space:       order.Spec.Space, Workflow: order.Spec.Workflow, Reverts: order.Name, Automatic: true, Author: by, PromotedBy: by, PromoteTo: of.Name,
			ForcedStages: order.Spec.ForcedStages,
		},
	}
	for _, one := range of.members {
		if isChanged(one) || lacks(one) { // its revision may be about to be published
			made.Spec.InScopeSpaces = append(made.Spec.InScopeSpaces, one.Name)
		}
	}
	return made
}

func shorten(name string, length int) string {
	return strings.TrimRight(name[:min(len(name), length)], "-.")
}

func (l *look) endRolledBack(by *changev1alpha1.ChangeOrder) {
	l.end(changev1alpha1.PhaseAborted, condition.ReasonRolledBack, fmt.Sprintf("ChangeOrder %s rolls back stage %s, since %s", by.Name, by.Spec.PromoteTo, by.Spec.Description))
}

func isStageRollback(order *changev1alpha1.ChangeOrder) bool {
	return order.Spec.Automatic && order.Spec.Reverts != ""
}

// rolledBackBy returns the rollback that the hub has created for the order, or nil. It exists before the order's status says so.
func rolledBackBy(f Facts) *changev1alpha1.ChangeOrder {
	for _, other := range f.Orders {
		if isStageRollback(other) && other.Spec.Reverts == f.Order.Name && strings.Contains(other.Name, rollbackMark(f.Order)) {
			return other
		}
	}
	return nil
}

// rollbackMark is in the name of an order's rollback. It differs between orders that have had the same name.
func rollbackMark(order *changev1alpha1.ChangeOrder) string {
	sum := sha256.Sum256([]byte(order.UID))
	return fmt.Sprintf("-back-%x", sum[:3])
}

// rollbackName returns a name that no order has, since users can create orders of any name.
func rollbackName(f Facts) string {
	name := shorten(f.Order.Name, 38) + rollbackMark(f.Order)
	for i := 2; f.order(name) != nil; i++ {
		name = fmt.Sprintf("%s%s-%d", shorten(f.Order.Name, 30), rollbackMark(f.Order), i)
	}
	return name
}

// stageRollback is the workflow by which the hub rolls back one stage. It has no gate: the workflow has asked for the rollback.
func stageRollback(original changev1alpha1.PinnedWorkflow, name string) changev1alpha1.PinnedWorkflow {
	stages := original.Stages
	original.WorkflowSpec = changev1alpha1.WorkflowSpec{Final: changev1alpha1.WorkflowFinal{Prerequisites: withHealthy(nil)}}
	for _, of := range stages {
		if of.Name == name {
			original.Stages = []changev1alpha1.WorkflowStage{{Name: name, WhereSpace: of.WhereSpace, MaxConcurrency: of.MaxConcurrency, MaxFailures: of.MaxFailures, Offline: of.Offline}}
		}
	}
	return original
}

// withImpliedHealth requires health after each stage that rolls back. Otherwise the order would be gone before the stage could fail.
func withImpliedHealth(spec changev1alpha1.WorkflowSpec) changev1alpha1.WorkflowSpec {
	spec = *spec.DeepCopy()
	for i, of := range spec.Stages {
		switch {
		case of.OnFailure != changev1alpha1.StageFailureRollback:
		case i+1 < len(spec.Stages):
			spec.Stages[i+1].Prerequisites = withHealthy(spec.Stages[i+1].Prerequisites)
		default:
			spec.Final.Prerequisites = withHealthy(spec.Final.Prerequisites)
		}
	}
	if spec.Final.Soak != nil {
		spec.Final.Prerequisites = withHealthy(spec.Final.Prerequisites)
	}
	return spec
}

func withHealthy(prerequisites []changev1alpha1.Prerequisite) []changev1alpha1.Prerequisite {
	if slices.Contains(prerequisites, changev1alpha1.PrerequisiteHealthy) {
		return prerequisites
	}
	return append(prerequisites, changev1alpha1.PrerequisiteHealthy)
}
