package gate

import (
	"math/big"
	"slices"
	"sync"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// changeSet is a set of changes of a component's base. Change i is the difference between its published revision at index i and the one
// before. The zero value is empty, and a set is never modified.
type changeSet struct{ bits big.Int }

func (s *changeSet) has(i int) bool { return s.bits.Bit(i) == 1 }
func (s *changeSet) isEmpty() bool  { return s.bits.Sign() == 0 }

// newest is the highest index in the set, or -1.
func (s *changeSet) newest() int { return s.bits.BitLen() - 1 }

func (s *changeSet) with(i int) *changeSet {
	next := &changeSet{}
	next.bits.SetBit(&s.bits, i, 1)
	return next
}

func (s *changeSet) combine(operation func(z, x, y *big.Int) *big.Int, other *changeSet) *changeSet {
	next := &changeSet{}
	operation(&next.bits, &s.bits, &other.bits)
	return next
}

func (s *changeSet) union(other *changeSet) *changeSet     { return s.combine((*big.Int).Or, other) }
func (s *changeSet) intersect(other *changeSet) *changeSet { return s.combine((*big.Int).And, other) }
func (s *changeSet) minus(other *changeSet) *changeSet     { return s.combine((*big.Int).AndNot, other) }

// lineage finds the changes of the base that revisions contain. Revision numbers alone cannot tell: a rollback removes changes from the
// middle of the history.
type lineage struct {
	facts Facts
	base  *changev1alpha1.Space
	known map[*packagev1alpha1.PackageRevision]*changeSet
	// undone caches undoneBy.
	undone map[*changev1alpha1.ChangeOrder]*changeSet
	// mutex is held by rollbackRange, because the revisions of a stage are created concurrently.
	mutex sync.Mutex
}

// lineageOf returns the lineage of the order's component, which copies of the facts share.
func lineageOf(f Facts) *lineage {
	base := f.Spaces[f.Order.Spec.Space]
	if f.lineage != nil && f.lineage.base == base {
		return f.lineage
	}
	return &lineage{facts: f, base: base, known: map[*packagev1alpha1.PackageRevision]*changeSet{}, undone: map[*changev1alpha1.ChangeOrder]*changeSet{}}
}

// changesIn returns the changes in a published revision of a Space. The set is empty if the revision is nil or its origin is unknown.
func (l *lineage) changesIn(space *changev1alpha1.Space, revision *packagev1alpha1.PackageRevision) *changeSet {
	if revision == nil {
		return &changeSet{}
	}
	if l.known[revision] == nil {
		l.known[revision] = &changeSet{} // ends a cycle of upstreams
		l.known[revision] = l.derive(space, revision)
	}
	return l.known[revision]
}

func (l *lineage) derive(space *changev1alpha1.Space, revision *packagev1alpha1.PackageRevision) *changeSet {
	all := l.facts.published(space)
	i := slices.Index(all, revision)
	source := l.facts.named(space, parentName(revision))
	if owner, newer, older := l.revertedRange(space, revision); owner != nil && source != nil {
		with, without := l.changesIn(owner, newer), l.changesIn(owner, older)
		return l.changesIn(space, source).minus(with.minus(without)).union(without.minus(with))
	}
	upstream := l.facts.Spaces[space.Spec.Upstream]
	switch {
	case space.Name == l.base.Name && i == 0:
		return (&changeSet{}).with(0)
	case space.Name == l.base.Name:
		return l.changesIn(space, all[i-1]).with(i)
	case source != nil && revision.Spec.Tasks[0].Edit != nil && source.Status.Upstream == revision.Status.Upstream:
		return l.changesIn(space, source)
	case upstream == nil:
		return &changeSet{}
	}
	return l.changesIn(upstream, l.facts.named(upstream, revision.Status.Upstream))
}

// revertedRange returns the two revisions between which a revision reverted changes, and their Space: its own or an
// upstream. The Space is nil if the revision reverts nothing.
func (l *lineage) revertedRange(space *changev1alpha1.Space, revision *packagev1alpha1.PackageRevision) (owner *changev1alpha1.Space, newer, older *packagev1alpha1.PackageRevision) {
	if revision == nil || len(revision.Spec.Tasks) == 0 || revision.Spec.Tasks[0].Upgrade == nil {
		return nil, nil, nil
	}
	task := revision.Spec.Tasks[0].Upgrade
	for range len(l.facts.Spaces) { // upstreams can form a cycle
		newer, older = l.facts.named(space, task.OldUpstream.Name), l.facts.named(space, task.NewUpstream.Name)
		if newer != nil && older != nil && older.Status.Revision < newer.Status.Revision {
			return space, newer, older
		}
		if space.Name == l.base.Name || l.facts.Spaces[space.Spec.Upstream] == nil {
			break
		}
		space = l.facts.Spaces[space.Spec.Upstream]
	}
	return nil, nil, nil
}

// parentName returns the name of the revision of the same package that a revision was created from, or "".
func parentName(revision *packagev1alpha1.PackageRevision) string {
	if len(revision.Spec.Tasks) == 0 {
		return ""
	}
	switch first := revision.Spec.Tasks[0]; {
	case first.Edit != nil:
		return first.Edit.Source.Name
	case first.Upgrade != nil:
		return first.Upgrade.LocalPackageRevisionRef.Name
	}
	return ""
}
