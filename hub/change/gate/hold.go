package gate

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/internal/packages/approval"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// Hold returns why an approved revision of these Spaces' package cannot be published now, or "". If an order created
// the revision, facts.Order must be that order.
func Hold(facts Facts, spaces []*changev1alpha1.Space, revision *packagev1alpha1.PackageRevision) string {
	if held := holdProtected(facts, spaces, revision); held != "" {
		return held
	}
	latest := facts.Latest(spaces[0])
	if facts.Order.Name != "" {
		if latest == nil || parentName(revision) != latest.Name { // publishing would revert the newer revision
			return "another revision was published since it was merged, so it is merged again"
		}
		return holdClosed(facts, spaces, revision)
	}
	if latest != nil && parentName(revision) != latest.Name && revision.CreationTimestamp.Before(publishedAt(latest)) {
		return fmt.Sprintf("revision %d was published after this draft was created, so the draft is stale: delete it, and create another one with wheel pkg edit %s -n %s",
			latest.Status.Revision, latest.Name, latest.Namespace)
	}
	for _, order := range facts.Orders {
		for _, space := range spaces {
			if Overtakes(facts, order, space, revision.Status.Upstream) {
				return heldBy(order, space)
			}
		}
	}
	return ""
}

// publishedAt returns when the hub published a revision, or imported it from git, where it can be much older.
func publishedAt(revision *packagev1alpha1.PackageRevision) *metav1.Time {
	if published := meta.FindStatusCondition(revision.Status.Conditions, condition.Published); published != nil {
		return &published.LastTransitionTime
	}
	return revision.Status.PublishTimestamp
}

// holdClosed holds a revision that its order would no longer approve. The gate may have closed while publishing waited
// for a git server.
func holdClosed(facts Facts, spaces []*changev1alpha1.Space, revision *packagev1alpha1.PackageRevision) string {
	switch order := facts.Order; {
	case order.Status.Workflow == nil || !HasMade(order, revision) || !order.DeletionTimestamp.IsZero():
		return fmt.Sprintf("ChangeOrder %s, which created it, is gone", order.Name)
	case order.Status.Phase.HasEnded():
		return fmt.Sprintf("ChangeOrder %s, which created it, has ended", order.Name)
	}
	for _, space := range spaces {
		if unedited, err := Upgrade(facts, space); err == nil { // manual edits are already approved, so evaluate the unedited draft
			facts.Drafts[space.Name] = unedited
		}
	}
	decision := Decide(facts)
	if slices.ContainsFunc(spaces, func(space *changev1alpha1.Space) bool { return slices.Contains(decision.Promote, space.Name) }) {
		return ""
	}
	return fmt.Sprintf("ChangeOrder %s does not allow it now: %s", facts.Order.Name, decision.Message)
}

func heldBy(order *changev1alpha1.ChangeOrder, space *changev1alpha1.Space) string {
	message := "it is not planned yet"
	if ready := meta.FindStatusCondition(order.Status.Conditions, condition.Ready); ready != nil {
		message = ready.Message
	}
	return fmt.Sprintf("ChangeOrder %s promotes this change to Space %s: %s", order.Name, space.Name, message)
}

// Withheld is a manually approved revision that would deliver an order's change to a Space ahead of the order. Its
// approval must be withdrawn before the order ends.
type Withheld struct {
	Space    string
	Revision *packagev1alpha1.PackageRevision
	// Reason is for the approver.
	Reason string
}

// String returns the message for the order's status and log.
func (w Withheld) String() string {
	return fmt.Sprintf("PackageRevision %s would promote the change to Space %s, and stays unpublished until it is approved again", w.Revision.Name, w.Space)
}

// Withholds returns the revisions that the order holds, by name: those whose approval is pending or was withdrawn.
func Withholds(f Facts) []Withheld {
	var found []Withheld
	for name, proposals := range f.proposals {
		for _, revision := range proposals {
			wasApproved := approval.IsPending(revision) || approval.Reason(revision) != ""
			if space := f.Spaces[name]; wasApproved && Overtakes(f, f.Order, space, revision.Status.Upstream) {
				found = append(found, Withheld{Space: name, Revision: revision, Reason: condition.Message(heldBy(f.Order, space))})
			}
		}
	}
	slices.SortFunc(found, func(a, b Withheld) int { return strings.Compare(a.Revision.Name, b.Revision.Name) })
	return found
}

// Overtakes reports whether a revision derived from upstreamRevision would deliver an order's change to a Space before
// the order does.
func Overtakes(f Facts, order *changev1alpha1.ChangeOrder, space *changev1alpha1.Space, upstreamRevision string) bool {
	if order.Status.Phase.HasEnded() || !isMember(order, space.Name) || hasChange(f, order, space) && !isHeldBack(f, f.Latest(space)) {
		return false
	}
	upstream := f.Spaces[space.Spec.Upstream]
	return upstream != nil && !awaitsClone(f, space) && compare(f, order, upstream, f.named(upstream, upstreamRevision)) >= 0
}

// awaitsClone reports whether the hub has yet to publish the first revision of a variant under an enforced workflow. That clone passes no
// gate, because a gated Space does not release it, so an order waits for it instead of holding it.
func awaitsClone(f Facts, space *changev1alpha1.Space) bool {
	return space.IsEnforced() && space.Spec.CloneUpstream && f.Latest(space) == nil
}
