package gate

import (
	"cmp"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// compare tells how a revision of a Space stands to the change of an order: it has an earlier one (-1), this one (0), or a newer one (1). What counts is
// the revision of the component's base that it was made from in the end.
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
	return -1 // the upstreams go in a circle
}

// hasTaken tells whether the newest revision of a Space has the change of an order, or a newer one.
func hasTaken(f Facts, order *changev1alpha1.ChangeOrder, space *changev1alpha1.Space) bool {
	return compare(f, order, space, f.Latest(space)) >= 0
}

// carrier is the first revision of a Space's package that has the change of an order, or nil.
func carrier(f Facts, order *changev1alpha1.ChangeOrder, space *changev1alpha1.Space) *packagev1alpha1.PackageRevision {
	for _, revision := range f.published(space) {
		if compare(f, order, space, revision) >= 0 {
			return revision
		}
	}
	return nil
}

// source is the revision from which others take the change of an order, or nil: the newest one that has no newer change. That is the one whose health
// the gates look at.
func source(f Facts, order *changev1alpha1.ChangeOrder, space *changev1alpha1.Space) *packagev1alpha1.PackageRevision {
	var found *packagev1alpha1.PackageRevision
	for _, revision := range f.published(space) {
		if stands := compare(f, order, space, revision); stands == 0 || stands > 0 && found == nil {
			found = revision
		}
	}
	return found
}

// brought are the revisions that people have made and that come to a Space with the change of the order: those of its upstreams since the ones that it
// was made from.
func brought(f Facts, space *changev1alpha1.Space, has *packagev1alpha1.PackageRevision) []*packagev1alpha1.PackageRevision {
	var found []*packagev1alpha1.PackageRevision
	for range f.Spaces { // upstreams can go in a circle
		upstream := f.Spaces[space.Spec.Upstream]
		if upstream == nil || has == nil || space.Name == f.Order.Spec.Space {
			break
		}
		from := f.named(upstream, has.Status.Upstream)
		for _, revision := range f.published(upstream) {
			isOfOrder := revision.Labels[changev1alpha1.OrderLabel] != "" && !hasOtherFiles(revision) // proposed by who promoted it
			if from != nil && revision.Status.Revision > from.Status.Revision && !isOfOrder && compare(f, f.Order, upstream, revision) <= 0 {
				found = append(found, revision)
			}
		}
		space, has = upstream, from
	}
	return found
}
