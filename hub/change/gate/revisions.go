package gate

import (
	"cmp"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// compare returns -1, 0 or 1 if a Space's revision has an earlier change than the order, the same change, or a newer
// one. It follows the upstreams to the base revision that the revision derives from.
func compare(f Facts, order *changev1alpha1.ChangeOrder, space *changev1alpha1.Space, revision *packagev1alpha1.PackageRevision) int {
	for range len(f.Spaces) + 1 {
		switch {
		case order.Status.PackageRevision == "" || revision == nil:
			return -1
		case space.Name == order.Spec.Space:
			return cmp.Compare(revision.Status.Revision, order.Status.RevisionNumber)
		}
		upstream := f.Spaces[space.Spec.Upstream]
		if upstream == nil {
			return -1
		}
		space, revision = upstream, f.named(upstream, revision.Status.Upstream)
	}
	return -1 // the upstreams form a cycle
}

// hasChange reports whether a Space's newest revision has the order's change, or a newer one.
func hasChange(f Facts, order *changev1alpha1.ChangeOrder, space *changev1alpha1.Space) bool {
	return compare(f, order, space, f.Latest(space)) >= 0
}

// firstWith returns the first revision of a Space's package that has the order's change, or nil.
func firstWith(f Facts, order *changev1alpha1.ChangeOrder, space *changev1alpha1.Space) *packagev1alpha1.PackageRevision {
	for _, revision := range f.published(space) {
		if compare(f, order, space, revision) >= 0 {
			return revision
		}
	}
	return nil
}

// source returns the revision from which downstream Spaces merge the order's change, or nil. It is the newest one
// without a newer change, which is the revision whose health the gates check.
func source(f Facts, order *changev1alpha1.ChangeOrder, space *changev1alpha1.Space) *packagev1alpha1.PackageRevision {
	var found *packagev1alpha1.PackageRevision
	for _, revision := range f.published(space) {
		if position := compare(f, order, space, revision); position == 0 || position > 0 && found == nil {
			found = revision
		}
	}
	return found
}

// incomingRevisions returns the user-authored upstream revisions that the order would merge into a Space's current
// revision.
func incomingRevisions(f Facts, space *changev1alpha1.Space, current *packagev1alpha1.PackageRevision) []*packagev1alpha1.PackageRevision {
	var found []*packagev1alpha1.PackageRevision
	for range f.Spaces { // upstreams can form a cycle
		upstream := f.Spaces[space.Spec.Upstream]
		if upstream == nil || current == nil || space.Name == f.Order.Spec.Space {
			break
		}
		from := f.named(upstream, current.Status.Upstream)
		for _, revision := range f.published(upstream) {
			isFromOrder := revision.Labels[changev1alpha1.OrderLabel] != "" && !hasPushedFiles(revision) // its proposer is merely the promoting user
			if from != nil && revision.Status.Revision > from.Status.Revision && !isFromOrder && compare(f, f.Order, upstream, revision) <= 0 {
				found = append(found, revision)
			}
		}
		space, current = upstream, from
	}
	return found
}
