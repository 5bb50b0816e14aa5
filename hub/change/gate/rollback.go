package gate

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// baseStage is the stage that a rollback adds for a base that no stage selects. No workflow can use this name.
const baseStage = "(base)"

// errAlreadyReverted indicates that a rollback has nothing left to do in a Space.
var errAlreadyReverted = errors.New("the change is not there any more")

// keepsBase reports whether an order is a rollback that leaves the base as it is: the base follows git, or the hub rolls back one stage.
// Later revisions of the base then still contain the change, so Spaces go back to before it as a whole, and the next order brings it all again.
func keepsBase(f Facts) bool {
	base := f.Spaces[f.Order.Spec.Space]
	return f.Order.Spec.Reverts != "" && (f.Order.Spec.Automatic || base != nil && base.Spec.Git != nil)
}

// checkNewest refuses a rollback that keeps the base if it would also remove later changes from the last stage that the original reached.
func checkNewest(f Facts, original *changev1alpha1.ChangeOrder) error {
	if !keepsBase(f) || f.Order.Spec.Automatic {
		return nil
	}
	for _, stage := range slices.Backward(original.Status.Stages) {
		for _, name := range slices.Concat(stage.Spaces, stage.Joined) {
			if space := f.Spaces[name]; space != nil && name != original.Spec.Space && compare(f, original, space, f.Latest(space)) > 0 {
				return fmt.Errorf("a later change has reached Space %s, and Space %s follows git: roll that change back first, or revert the commit in git", name, original.Spec.Space)
			}
		}
		if stage.Begun != nil {
			break
		}
	}
	return nil
}

// withBaseStage rolls back the base last even if the workflow omits it, or the next order would deliver the change
// again. A revision published externally in git must be reverted there, and the plan warns about it.
func withBaseStage(facts Facts, revision string, spec changev1alpha1.WorkflowSpec) changev1alpha1.WorkflowSpec {
	base := facts.Spaces[facts.Order.Spec.Space]
	p := &planner{Facts: facts}
	carried := facts.named(base, revision)
	isSelected := slices.ContainsFunc(spec.Stages, func(stage changev1alpha1.WorkflowStage) bool { return len(p.selected(stage, []string{base.Name})) > 0 })
	if !isSelected && !keepsBase(facts) && carried != nil && carried.Status.PublishedBy != "" {
		spec.Stages = append(slices.Clone(spec.Stages), changev1alpha1.WorkflowStage{Name: baseStage, WhereSpace: "Slug = '" + base.Name + "'"})
	}
	return spec
}

// arrival returns the revision with which exactly the order's change came to a Space, and the one that the Space had before. Both are nil
// if the Space never was without the change, or got it together with later ones.
func arrival(f Facts, order *changev1alpha1.ChangeOrder, space *changev1alpha1.Space) (arrived, previous *packagev1alpha1.PackageRevision) {
	arrived = firstWith(f, order, space)
	if arrived == nil || compare(f, order, space, arrived) != 0 {
		return nil, nil
	}
	if previous = lastWithout(f, order, space); previous == nil {
		return nil, nil
	}
	return arrived, previous
}

// lastWithout returns the last revision that a Space had before the order's change came, or has if that never came. It can be nil.
func lastWithout(f Facts, order *changev1alpha1.ChangeOrder, space *changev1alpha1.Space) (previous *packagev1alpha1.PackageRevision) {
	for _, revision := range f.published(space) {
		if compare(f, order, space, revision) >= 0 {
			break
		}
		if !isAbandoned(f, revision) || isProven(f, space, revision) {
			previous = revision
		}
	}
	return previous
}

// isAbandoned reports whether a revision came from an aborted order, which disqualifies it as a rollback target.
func isAbandoned(facts Facts, revision *packagev1alpha1.PackageRevision) bool {
	return isHeldBack(facts, revision) || slices.ContainsFunc(facts.Orders, func(order *changev1alpha1.ChangeOrder) bool {
		return order.Status.Phase == changev1alpha1.PhaseAborted && order.Status.PackageRevisionUID == revision.UID && order.Spec.Reverts == ""
	})
}

// isProven reports whether an order has completed with a revision of a Space. Two orders can carry the same change, and aborting one does
// not undo the other's result.
func isProven(f Facts, space *changev1alpha1.Space, revision *packagev1alpha1.PackageRevision) bool {
	hasSpace := func(stage changev1alpha1.StageStatus) bool {
		return slices.Contains(stage.Spaces, space.Name) || slices.Contains(stage.Joined, space.Name)
	}
	return slices.ContainsFunc(f.Orders, func(order *changev1alpha1.ChangeOrder) bool {
		return order.Status.Phase == changev1alpha1.PhaseComplete && order.Spec.Reverts == "" && compare(f, order, space, revision) == 0 &&
			(order.Spec.Space == space.Name || slices.ContainsFunc(order.Status.Stages, hasSpace))
	})
}

// deliveredTo returns the changes that came to a Space together with the order's, or nil if that is unknown.
func (l *lineage) deliveredTo(order *changev1alpha1.ChangeOrder, space *changev1alpha1.Space) *changeSet {
	arrived, previous := arrival(l.facts, order, space)
	if had := l.changesIn(space, previous); !had.isEmpty() {
		return l.changesIn(space, arrived).minus(had)
	}
	return nil
}

// keptSince returns the changes that came to a variant with the order's, and that it has had ever since. For a variant that had lagged
// behind, these are more than undoneBy. One that went and came again belongs to the order that brought it again.
func (l *lineage) keptSince(order *changev1alpha1.ChangeOrder, space *changev1alpha1.Space) *changeSet {
	kept := l.deliveredTo(order, space)
	if kept == nil || space.Name == l.base.Name {
		return &changeSet{}
	}
	all := l.facts.published(space)
	for _, revision := range all[slices.Index(all, firstWith(l.facts, order, space)):] {
		kept = kept.intersect(l.changesIn(space, revision))
	}
	return kept
}

// undoneBy returns the changes that a rollback removes everywhere: those that the original order brought to the last stage it reached.
// What any Space of that or a later stage had before does not count, so that one Space that lagged behind cannot take the whole fleet back.
func (l *lineage) undoneBy(rollback *changev1alpha1.ChangeOrder) *changeSet {
	if found := l.undone[rollback]; found != nil {
		return found
	}
	var found *changeSet
	p, established, names := &planner{Facts: l.facts}, &changeSet{}, sortedKeys(l.facts.Spaces)
	for _, stage := range rollback.Status.Workflow.Stages { // the last stage is first
		for _, name := range p.selected(stage, names) { // including Spaces that are already rolled back
			space := l.facts.Spaces[name]
			if name == l.base.Name || !p.descendsFrom(space, l.base.Name) {
				continue
			}
			established = established.union(l.changesIn(space, lastWithout(l.facts, rollback, space)))
			if scope := rollback.Spec.InScopeSpaces; found == nil && (len(scope) == 0 || slices.Contains(scope, name)) {
				found = l.deliveredTo(rollback, space)
			}
		}
		if found != nil {
			break
		}
	}
	if found == nil {
		found = l.deliveredTo(rollback, l.base)
	}
	if found == nil { // the first revision, for which rollbackRange reports that there is nothing before it
		found = l.changesIn(l.base, l.facts.named(l.base, rollback.Status.PackageRevision))
	}
	l.undone[rollback] = found.minus(established)
	return l.undone[rollback]
}

// rollbackRange returns the two revisions between which a Space reverts changes next, or errAlreadyReverted. A variant
// first returns to its own revision from before the order, which also restores values lost in conflicts. The remaining
// changes are then reverted using the base's revisions, one step for each consecutive run.
func rollbackRange(facts Facts, space *changev1alpha1.Space) (before, after string, err error) {
	l, latest := lineageOf(facts), facts.Latest(space)
	if l.base == nil || facts.Order.Status.Workflow == nil {
		return "", "", fmt.Errorf("ChangeOrder %s has no plan, or its Space %s is gone", facts.Order.Name, facts.Order.Spec.Space)
	}
	if keepsBase(facts) && compare(facts, facts.Order, space, latest) > 0 {
		if previous := lastWithout(facts, facts.Order, space); previous != nil {
			return latest.Status.Upstream, previous.Status.Upstream, nil
		}
		return "", "", fmt.Errorf("package %s has no revision from before the change to roll back to: revert the commit in git", space.Spec.Package.Name)
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	current, isFirst := l.changesIn(space, latest), !hasPublished(facts, facts.Order, space)
	for ancestor := space; isFirst && ancestor != nil && ancestor.Name != l.base.Name; ancestor = facts.Spaces[ancestor.Spec.Upstream] {
		arrived, previous := arrival(facts, facts.Order, ancestor)
		if arrived == nil && firstWith(facts, facts.Order, ancestor) != nil {
			continue // its upstream defines the change
		}
		if arrived != nil && !isEdited(arrived) && onlyRemoves(l.changesIn(ancestor, arrived), l.changesIn(ancestor, previous), current) {
			return arrived.Name, previous.Name, nil
		}
		break
	}
	remaining := l.undoneBy(facts.Order).union(l.keptSince(facts.Order, space)).intersect(current)
	if remaining.isEmpty() {
		if owner, newer, older := l.revertedRange(space, latest); owner != nil && isFirst && isHeldBack(facts, latest) {
			return newer.Name, older.Name, nil // an aborted rollback published it, so clusters may not have it
		}
		return "", "", errAlreadyReverted
	}
	first := remaining.newest()
	for first >= 0 && remaining.has(first) {
		first--
	}
	if first < 0 {
		return "", "", fmt.Errorf("package %s has no revision from before the change to roll back to: publish one without it", l.base.Spec.Package.Name)
	}
	all := facts.published(l.base)
	return all[remaining.newest()].Name, all[first].Name, nil
}

// onlyRemoves reports whether going from one set of changes to another only removes changes that a Space has. Otherwise it would restore
// what was rolled back, or remove what was republished since.
func onlyRemoves(from, to, current *changeSet) bool {
	return to.minus(from).isEmpty() && from.minus(to).minus(current).isEmpty()
}

// isEdited reports whether a user merged the change manually and added edits in the same revision. A rollback keeps
// those edits.
func isEdited(revision *packagev1alpha1.PackageRevision) bool {
	return revision.Labels[changev1alpha1.OrderLabel] == "" && hasPushedFiles(revision)
}

// isRolledBack reports whether a rollback is done with a Space.
func isRolledBack(f Facts, space *changev1alpha1.Space) bool {
	_, _, err := rollbackRange(f, space)
	return errors.Is(err, errAlreadyReverted)
}

// mayHaveChange reports whether a rollback includes a Space: it has had the change, and its clusters may still have all
// or part of it.
func mayHaveChange(f Facts, space *changev1alpha1.Space) bool {
	if hasChange(f, f.Order, space) || hasPublished(f, f.Order, space) {
		return true
	}
	l, latest := lineageOf(f), f.Latest(space)
	return f.Order.Status.Workflow != nil && firstWith(f, f.Order, space) != nil && (isHeldBack(f, latest) || !l.changesIn(space, latest).intersect(l.undoneBy(f.Order)).isEmpty())
}

// leftInBase warns of changes that variants revert but the base keeps, because the next order delivers them again.
func (e *evaluation) leftInBase() []string {
	line := lineageOf(e.Facts)
	if e.Order.Spec.Reverts == "" || line.base == nil || keepsBase(e.Facts) {
		return nil
	}
	staying := line.changesIn(line.base, e.Latest(line.base)).minus(line.undoneBy(e.Order))
	kept, spaces := &changeSet{}, []string(nil)
	for _, name := range e.spacesSoFar() {
		if space := e.Spaces[name]; space != nil && name != line.base.Name {
			if delivered := line.deliveredTo(e.Order, space); delivered != nil && !delivered.intersect(staying).isEmpty() {
				kept, spaces = kept.union(delivered.intersect(staying)), append(spaces, name)
			}
		}
	}
	if len(spaces) == 0 {
		return nil
	}
	var numbers []string
	for i, revision := range e.published(line.base) {
		if kept.has(i) {
			numbers = append(numbers, strconv.FormatInt(revision.Status.Revision, 10))
		}
	}
	return []string{fmt.Sprintf("Space %s keeps the changes of its revisions %s, which other Spaces had before ChangeOrder %s: the next order promotes them to %s again",
		line.base.Name, strings.Join(numbers, ", "), e.Order.Spec.Reverts, strings.Join(spaces, ", "))}
}

// spacesSoFar names the members of all stages, and the Spaces of the plan that have left them, as after another rollback of the same order.
func (e *evaluation) spacesSoFar() []string {
	var names []string
	for _, s := range e.stages {
		for _, m := range s.members {
			names = append(names, m.Name)
		}
	}
	for _, stage := range e.Order.Status.Stages {
		for _, name := range stage.Spaces {
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}
