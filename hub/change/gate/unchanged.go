package gate

import (
	"slices"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// withoutUnchanged returns a stage without the members whose soak would prove nothing new to the next stage, which is nil after the last.
func (e *evaluation) withoutUnchanged(s, next *stage) *stage {
	soaking := *s
	soaking.members = filter(s.members, func(m *member) bool { return !e.isUnchanged(m, next) })
	return &soaking
}

// isUnchanged reports whether a member still runs what it ran with the change that the next stage has. It is not enough that this order
// changes nothing there: an earlier one may have, and been aborted during the soak.
func (e *evaluation) isUnchanged(m *member, next *stage) bool {
	if e.Order.Spec.Reverts != "" || !m.hasChange || !m.released || m.Status.Release.UnchangedSince == 0 {
		return false
	}
	if next != nil {
		return !slices.ContainsFunc(next.members, func(later *member) bool { return !e.hasRunSince(m, later.Space) })
	}
	previous := lastWithout(e.Facts, e.Order, m.Space)
	if previous == nil {
		return false
	}
	order := e.order(previous.Labels[changev1alpha1.OrderLabel])
	return (order == nil || hasSucceeded(order)) && e.hasRunSince(m, m.Space)
}

// hasRunSince reports whether a member has been unchanged since it had the change that a Space had before the order.
func (e *evaluation) hasRunSince(m *member, space *changev1alpha1.Space) bool {
	previous := lastWithout(e.Facts, e.Order, space)
	if previous == nil || !IsCleared(space, previous) {
		return false
	}
	return slices.ContainsFunc(e.published(m.Space), func(revision *packagev1alpha1.PackageRevision) bool {
		isSame := space.Spec.Upstream == m.Spec.Upstream && previous.Status.Upstream == revision.Status.Upstream || previous.Status.Upstream == revision.Name
		return isSame && previous.Status.Upstream != "" && revision.Status.Revision >= m.Status.Release.UnchangedSince
	})
}

func hasSucceeded(order *changev1alpha1.ChangeOrder) bool {
	return order.Status.Phase == changev1alpha1.PhaseComplete || order.Status.Phase == changev1alpha1.PhaseUnverified
}
