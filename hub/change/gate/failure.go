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

// endIfStuck ends a waiting order if its failed stage must be rolled back, or if it blocks a newer revision. It never
// ends a paused order.
func (e *evaluation) endIfStuck() {
	if e.decision.Phase != changev1alpha1.PhaseWaiting || e.Order.Spec.Paused {
		return
	}
	if e.decision.Rollback = cmp.Or(e.rollbackOf(e.entering), e.rollbackOf(e.proving)); e.decision.Rollback != nil {
		e.endRolledBack(e.decision.Rollback)
		return
	}
	base := e.Spaces[e.Order.Spec.Space]
	if base == nil || base.Spec.AutomaticOrders == nil || base.Status.AutomaticOrders == nil {
		return
	}
	pending := e.named(base, base.Status.AutomaticOrders.Pending)
	switch {
	case pending == nil || pending.Status.Revision <= e.Order.Status.RevisionNumber:
	case e.needsFix || e.isHeldByFailure(e.entering) || e.isHeldByFailure(e.proving) || e.cannotApply(e.entering) || e.cannotApply(e.proving):
		e.end(changev1alpha1.PhaseAborted, condition.ReasonSuperseded, fmt.Sprintf("revision %d takes its place, since it was blocked: %s", pending.Status.Revision, e.decision.Message))
	case e.hasArrived && e.Order.Spec.Automatic && e.Order.Spec.Reverts == "":
		e.end(changev1alpha1.PhaseSuperseded, condition.ReasonSuperseded, fmt.Sprintf(
			"revision %d replaces it, because it was not promoted beyond stage %s", pending.Status.Revision, e.Order.Spec.PromoteTo))
	}
}

// isHeldByFailure reports whether the order waits because more Spaces of a stage have failed than it tolerates.
func (e *evaluation) isHeldByFailure(s *stage) bool {
	return s != nil && s.count(func(m *member) bool { return m.failed }) > s.tolerated() &&
		slices.ContainsFunc(e.decision.Held, func(held changev1alpha1.HeldSpace) bool { return held.Stage == s.Name && IsFailure(held.Reason) })
}

// cannotApply reports whether more Spaces of a stage cannot apply the change, or have failed, than it tolerates. The former have not failed
// yet, since their agents retry until the progress deadline. A stage does not count if the change was forced past it.
func (e *evaluation) cannotApply(s *stage) bool {
	if s == nil || e.entering != nil && e.entering != s && e.isForced(e.entering.Name) {
		return false
	}
	reports := func(m *member) bool { return m.hasChange && m.released && m.Status.CannotApply }
	return s.count(reports) > 0 && s.count(func(m *member) bool { return m.failed || reports(m) }) > s.tolerated()
}

// rollbackOf returns the order that rolls a stage back, or nil if it has not failed or is not to be rolled back.
func (e *evaluation) rollbackOf(s *stage) *changev1alpha1.ChangeOrder {
	if s == nil || e.Order.Spec.Reverts != "" || s.count(isUnhealthy) <= s.tolerated() {
		return nil
	}
	isChanged := func(m *member) bool { return hasPublished(e.Facts, e.Order, m.Space) }
	failed, isWanted := filter(s.members, isUnhealthy), s.OnFailure == changev1alpha1.StageFailureRollback
	if next := e.entering; next != nil && next != s {
		if e.isForced(next.Name) || next.count(isChanged) > 0 { // the change has moved on, so that this stage alone would not undo it
			return nil
		}
		isWanted = isWanted || next.OnFailure == changev1alpha1.StageFailureRollback &&
			slices.ContainsFunc(failed, func(m *member) bool { return m.reason == condition.ReasonCheckFailed })
	}
	if !isWanted || s.count(func(m *member) bool { return isChanged(m) && e.canRollBack(m) }) == 0 {
		return nil
	}
	order := e.Order
	by := cmp.Or(order.Spec.PromotedBy, order.Spec.Author)
	rollback := &changev1alpha1.ChangeOrder{
		ObjectMeta: metav1.ObjectMeta{Namespace: order.Namespace, Name: rollbackName(e.Facts)},
		Spec: changev1alpha1.ChangeOrderSpec{
			Description: fmt.Sprintf("Space %s failed: %.800s", failed[0].Name, failed[0].message),
			Space:       order.Spec.Space, Workflow: order.Spec.Workflow, Reverts: order.Name, Automatic: true, Author: by, PromotedBy: by, PromoteTo: s.Name,
			ForcedStages: order.Spec.ForcedStages,
		},
	}
	for _, m := range s.members {
		if isChanged(m) || lacksChange(m) { // its revision may be about to be published
			rollback.Spec.InScopeSpaces = append(rollback.Spec.InScopeSpaces, m.Name)
		}
	}
	return rollback
}

func shorten(name string, length int) string {
	return strings.TrimRight(name[:min(len(name), length)], "-.")
}

func (e *evaluation) endRolledBack(by *changev1alpha1.ChangeOrder) {
	e.end(changev1alpha1.PhaseAborted, condition.ReasonRolledBack, fmt.Sprintf("ChangeOrder %s rolls back stage %s, since %s", by.Name, by.Spec.PromoteTo, by.Spec.Description))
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
	for _, s := range stages {
		if s.Name == name {
			original.Stages = []changev1alpha1.WorkflowStage{{Name: name, WhereSpace: s.WhereSpace, MaxConcurrency: s.MaxConcurrency, MaxFailures: s.MaxFailures, Offline: s.Offline}}
		}
	}
	return original
}

// withImpliedHealth requires health after each stage that rolls back. Otherwise the order would be gone before the stage could fail.
func withImpliedHealth(spec changev1alpha1.WorkflowSpec) changev1alpha1.WorkflowSpec {
	spec = *spec.DeepCopy()
	for i, s := range spec.Stages {
		switch {
		case s.OnFailure != changev1alpha1.StageFailureRollback:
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
