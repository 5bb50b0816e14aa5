package gate

import (
	"slices"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// withoutUnchanged returns a stage without the members whose soak would prove nothing new to the next stage, which is nil after the last.
func (l *look) withoutUnchanged(of, next *stage) *stage {
	soaking := *of
	soaking.members = which(of.members, func(one *member) bool { return !l.isUnchanged(one, next) })
	return &soaking
}

// isUnchanged reports whether a member still runs what it ran with the change that the next stage has. It is not enough that this order
// changes nothing there: an earlier one may have, and been aborted during the soak.
func (l *look) isUnchanged(one *member, next *stage) bool {
	if l.Order.Spec.Reverts != "" || !one.taken || !one.released || one.Status.Release.UnchangedSince == 0 {
		return false
	}
	if next != nil {
		return !slices.ContainsFunc(next.members, func(later *member) bool { return !l.hasRunSince(one, later.Space) })
	}
	former := lastWithout(l.Facts, l.Order, one.Space)
	if former == nil {
		return false
	}
	order := l.order(former.Labels[changev1alpha1.OrderLabel])
	return (order == nil || hasSucceeded(order)) && l.hasRunSince(one, one.Space)
}

// hasRunSince reports whether a member has been unchanged since it had the change that a Space had before the order.
func (l *look) hasRunSince(one *member, space *changev1alpha1.Space) bool {
	former := lastWithout(l.Facts, l.Order, space)
	if former == nil || !IsCleared(space, former) {
		return false
	}
	return slices.ContainsFunc(l.published(one.Space), func(revision *packagev1alpha1.PackageRevision) bool {
		isSame := space.Spec.Upstream == one.Spec.Upstream && former.Status.Upstream == revision.Status.Upstream || former.Status.Upstream == revision.Name
		return isSame && former.Status.Upstream != "" && revision.Status.Revision >= one.Status.Release.UnchangedSince
	})
}

func hasSucceeded(order *changev1alpha1.ChangeOrder) bool {
	return order.Status.Phase == changev1alpha1.PhaseComplete || order.Status.Phase == changev1alpha1.PhaseUnverified
}
