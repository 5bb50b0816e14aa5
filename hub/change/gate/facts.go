package gate

import (
	"slices"
	"time"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Facts are the read-only inputs of a decision about a ChangeOrder.
type Facts struct {
	Order *changev1alpha1.ChangeOrder
	// Spaces of the order's namespace, by name.
	Spaces map[string]*changev1alpha1.Space
	// Revisions holds the published revisions by package, oldest first.
	Revisions map[changev1alpha1.SpacePackage][]*packagev1alpha1.PackageRevision
	// Drafts holds the order's unpublished revisions, by Space.
	Drafts map[string]*packagev1alpha1.PackageRevision
	// Orders holds all orders of the namespace, including Order.
	Orders  []*changev1alpha1.ChangeOrder
	Windows []*changev1alpha1.ChangeWindow
	Now     time.Time

	// proposals holds the revisions that users have proposed and that have no number yet, by Space.
	proposals map[string][]*packagev1alpha1.PackageRevision
	lineage   *lineage
}

// NewFacts indexes the objects of a namespace.
func NewFacts(
	order *changev1alpha1.ChangeOrder, spaces []changev1alpha1.Space, revisions []packagev1alpha1.PackageRevision, orders []changev1alpha1.ChangeOrder,
	windows []changev1alpha1.ChangeWindow,
) Facts {
	facts := Facts{
		Order: order, Spaces: make(map[string]*changev1alpha1.Space, len(spaces)),
		Revisions: map[changev1alpha1.SpacePackage][]*packagev1alpha1.PackageRevision{}, Drafts: map[string]*packagev1alpha1.PackageRevision{},
		proposals: map[string][]*packagev1alpha1.PackageRevision{},
	}
	packages := make(map[changev1alpha1.SpacePackage][]string, len(spaces))
	for i := range spaces {
		facts.Spaces[spaces[i].Name] = &spaces[i]
		packages[spaces[i].Spec.Package] = append(packages[spaces[i].Spec.Package], spaces[i].Name)
	}
	for i := range revisions {
		revision := &revisions[i]
		pkg := changev1alpha1.SpacePackage{Repository: revision.Spec.Repository, Name: revision.Spec.PackageName}
		switch users := packages[pkg]; {
		case len(users) == 0:
		case revision.Status.PublishTimestamp != nil:
			facts.Revisions[pkg] = append(facts.Revisions[pkg], revision)
		case HasMade(order, revision) && revision.DeletionTimestamp.IsZero():
			facts.Drafts[users[len(users)-1]] = revision
		case revision.Labels[changev1alpha1.OrderLabel] == "" && revision.Status.Lifecycle == packagev1alpha1.Proposed && revision.Status.Revision == 0:
			for _, space := range users {
				facts.proposals[space] = append(facts.proposals[space], revision)
			}
		}
	}
	for _, published := range facts.Revisions {
		slices.SortFunc(published, func(a, b *packagev1alpha1.PackageRevision) int { return int(a.Status.Revision - b.Status.Revision) })
	}
	for i := range orders {
		facts.Orders = append(facts.Orders, &orders[i])
	}
	for i := range windows {
		facts.Windows = append(facts.Windows, &windows[i])
	}
	facts.lineage = lineageOf(facts)
	return facts
}

// HasMade reports whether this order created a revision, rather than another order with the same name.
func HasMade(order *changev1alpha1.ChangeOrder, revision *packagev1alpha1.PackageRevision) bool {
	return revision.Labels[changev1alpha1.OrderLabel] == order.Name && revision.Labels[changev1alpha1.OrderUIDLabel] == string(order.UID)
}

// hasPublished reports whether an order has published a revision of a Space's package.
func hasPublished(f Facts, order *changev1alpha1.ChangeOrder, space *changev1alpha1.Space) bool {
	return slices.ContainsFunc(f.published(space), func(revision *packagev1alpha1.PackageRevision) bool { return HasMade(order, revision) })
}

// published returns the published revisions of a Space's package, oldest first.
func (f *Facts) published(space *changev1alpha1.Space) []*packagev1alpha1.PackageRevision {
	return f.Revisions[space.Spec.Package]
}

// Latest returns the newest published revision of a Space's package, or nil.
func (f *Facts) Latest(space *changev1alpha1.Space) *packagev1alpha1.PackageRevision {
	all := f.published(space)
	if len(all) == 0 {
		return nil
	}
	return all[len(all)-1]
}

// named returns the published revision of a Space's package with the given name, or nil.
func (f *Facts) named(space *changev1alpha1.Space, name string) *packagev1alpha1.PackageRevision {
	for _, revision := range f.published(space) {
		if revision.Name == name {
			return revision
		}
	}
	return nil
}

// order returns the named order of the namespace, or nil.
func (f *Facts) order(name string) *changev1alpha1.ChangeOrder {
	for _, order := range f.Orders {
		if order.Name == name {
			return order
		}
	}
	return nil
}
