package gate

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/internal/packages/approval"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// IsCleared reports whether a Space may run an approved revision of its package. A protected Space runs only what it had before, what
// an order approved for it at its gate, and what a user forced. The admission policy has verified the approval.
func IsCleared(space *changev1alpha1.Space, revision *packagev1alpha1.PackageRevision) bool {
	if !space.IsProtected() {
		return true
	}
	protection, release, approved := space.Status.Protection, space.Status.Release, revision.Spec.Approval
	switch {
	case release != nil && release.UID == revision.UID: // also if a forced stage was renamed since
		return true
	case revision.Status.PublishTimestamp != nil && revision.Status.Revision <= protection.TrustedRevision:
		return true
	case approved == nil || !slices.Contains(ptr.Deref(approved.Spaces, nil), space.UID):
		return false
	}
	return approved.ForcedStages == nil || covers(*approved.ForcedStages, protection.Stages)
}

func covers(forced, stages []string) bool { return len(without(stages, forced)) == 0 }

// Clearance returns the value of an approval's spaces that clears a revision for the protected ones of these Spaces, or nil.
func Clearance(spaces ...*changev1alpha1.Space) *[]types.UID {
	var uids []types.UID
	for _, space := range spaces {
		if space.IsProtected() {
			uids = append(uids, space.UID)
		}
	}
	if uids == nil {
		return nil
	}
	return &uids
}

// ClearanceOf is the Clearance of a revision that the order approves now. It leaves out Spaces that share the package and are not in the
// stage that the change enters. A gate of the base also clears Spaces that are not protected now: one that is relabeled, or whose
// status lags, can become protected before it releases the revision.
func (d *Decision) ClearanceOf(facts Facts, revision *packagev1alpha1.PackageRevision) *[]types.UID {
	var uids []types.UID
	pkg := changev1alpha1.SpacePackage{Repository: revision.Spec.Repository, Name: revision.Spec.PackageName}
	for _, stage := range d.Stages {
		if stage.Name != d.Next {
			continue
		}
		for _, name := range slices.Concat(stage.Spaces, stage.Joined) {
			space := facts.Spaces[name]
			isEntered := space != nil && space.Spec.Package == pkg && isIn(stage, name) && otherGate(facts.Order, space, stage.Name) == ""
			if isEntered && (space.IsProtected() || facts.isGateOfBase(stage.Name)) {
				uids = append(uids, space.UID)
			}
		}
	}
	if uids == nil {
		return nil
	}
	return &uids
}

// isGateOfBase reports whether a stage of the order is a gated stage of its base's own workflow.
func (f *Facts) isGateOfBase(stage string) bool {
	base := f.Spaces[f.Order.Spec.Space]
	if base == nil || base.Status.Protection == nil {
		return false
	}
	return !hasOtherWorkflow(f.Order, base.Status.Protection) && slices.Contains(base.Status.Protection.Stages, stage)
}

// LacksClearance reports whether a draft was approved before its Space became protected. With that approval, it is never published.
func LacksClearance(space *changev1alpha1.Space, draft *packagev1alpha1.PackageRevision) bool {
	return approval.IsPending(draft) && !IsCleared(space, draft)
}

// IsPlainClone reports whether a revision is an unchanged copy of another one. Anyone can publish that as the first revision of a protected
// Space: orders need it to merge into, and it is not released.
func IsPlainClone(revision *packagev1alpha1.PackageRevision) bool {
	tasks := revision.Spec.Tasks
	return len(tasks) == 1 && tasks[0].Clone != nil && tasks[0].Clone.Upstream.UpstreamRef != nil && !hasPushedFiles(revision)
}

// holdProtected returns why a protected Space keeps an approved revision from being published, or "".
func holdProtected(facts Facts, spaces []*changev1alpha1.Space, revision *packagev1alpha1.PackageRevision) string {
	for _, space := range spaces {
		if !IsCleared(space, revision) && (facts.Latest(space) != nil || !IsPlainClone(revision)) {
			protection := space.Status.Protection
			return fmt.Sprintf("Space %s changes only through the gate of %s: publish the change in Space %s and create a ChangeOrder, or have a user who may force the stage run wheel pkg approve",
				space.Name, NameStages(protection.Stages), protection.Base)
		}
	}
	return ""
}

// hasOtherWorkflow reports whether an order follows anything but the spec.workflow of a Space's base.
func hasOtherWorkflow(order *changev1alpha1.ChangeOrder, protection *changev1alpha1.SpaceProtection) bool {
	isDocument := order.Status.Workflow != nil && order.Status.Workflow.Contents != ""
	return order.Spec.Space != protection.Base || order.Spec.Workflow.Space != protection.Base || isDocument
}

// Bypassed returns the gated variants that an order would change by another workflow than that of their base.
func Bypassed(facts Facts, stages [][]string) []*changev1alpha1.Space {
	var found []*changev1alpha1.Space
	for _, name := range slices.Concat(stages...) {
		space := facts.Spaces[name]
		isChanged := name != facts.Order.Spec.Space || facts.Order.Spec.Reverts != ""
		if space != nil && isChanged && space.IsGated() && hasOtherWorkflow(facts.Order, space.Status.Protection) {
			found = append(found, space)
		}
	}
	return found
}

// StagesOf returns the stages that protect some gated Spaces, sorted.
func StagesOf(spaces []*changev1alpha1.Space) []string {
	var stages []string
	for _, space := range spaces {
		stages = append(stages, space.Status.Protection.Stages...)
	}
	slices.Sort(stages)
	return slices.Compact(stages)
}

// checkWorkflow refuses an order that would change a protected Space by another workflow, unless its author forces the stages.
func (p *planner) checkWorkflow(stages [][]string) {
	for _, space := range Bypassed(p.Facts, stages) {
		if protection := space.Status.Protection; protection.Enforced && !covers(p.Order.Spec.ForcedStages, protection.Stages) {
			p.refuse("Space %s enforces its workflow for Space %s: name it in spec.space and spec.workflow, or list %s in spec.forcedStages, which requires the verb force",
				protection.Base, space.Name, NameStages(protection.Stages))
			return
		}
	}
}

// otherGate returns why the gate of an order's stage does not count for a protected Space, or "". The Space or the workflow was edited
// after the order was planned.
func otherGate(order *changev1alpha1.ChangeOrder, space *changev1alpha1.Space, stage string) string {
	protection := space.Status.Protection
	if !space.IsProtected() || protection.Stage == stage || hasOtherWorkflow(order, protection) { // checkWorkflow decides on the last
		return ""
	}
	return fmt.Sprintf("it is behind the gate of %s now, which this order did not plan: abort it, and create another one", NameStages(protection.Stages))
}

// isEnforced reports whether the order's Space enforces its workflow.
func (f *Facts) isEnforced() bool {
	space := f.Spaces[f.Order.Spec.Space]
	return space != nil && space.IsEnforced()
}

// plannedStages returns the stage of each Space that an order under an enforced workflow has had so far. They stay there.
func (f *Facts) plannedStages() map[string]string {
	if !f.isEnforced() || f.Order.Status.Stages == nil {
		return nil
	}
	planned := map[string]string{}
	for _, stage := range f.Order.Status.Stages {
		for _, name := range slices.Concat(stage.Spaces, stage.Joined) {
			planned[name] = stage.Name
		}
	}
	return planned
}

// keepPlanned corrects the Spaces that a stage selects now. Planned ones stay in their stages, and none joins a stage that was approved
// or forced without it.
func (p *planner) keepPlanned(stage string, selected []string) []string {
	if p.planned == nil {
		return selected
	}
	isDecided := slices.ContainsFunc(p.Order.Spec.Decisions, func(decision changev1alpha1.Decision) bool {
		return decision.Stage == stage && (decision.Type == changev1alpha1.DecisionApprove || decision.Type == changev1alpha1.DecisionForce)
	})
	var members []string
	for _, name := range p.variants {
		_, isSelected := slices.BinarySearch(selected, name)
		switch planned := p.planned[name]; {
		case planned == stage, planned == "" && isSelected && !isDecided:
			members = append(members, name)
		case planned == "" && isSelected:
			p.warn("Space %s came to stage %s after its approval, and needs another order", name, stage)
		}
	}
	return members
}

// withRollbackApprovals requires an approval for each gated stage of a rollback. It enters the last stage first, so no earlier one has
// proven it, and it can revert any change.
func withRollbackApprovals(facts Facts, spec changev1alpha1.WorkflowSpec) changev1alpha1.WorkflowSpec {
	if !facts.isEnforced() {
		return spec
	}
	spec.Stages = slices.Clone(spec.Stages)
	for i, stage := range spec.Stages {
		if slices.Contains(facts.Spaces[facts.Order.Spec.Space].Status.Protection.Stages, stage.Name) {
			spec.Stages[i].Approvals = max(stage.Approvals, 1)
		}
	}
	return spec
}

// isImpostor reports whether the order that the hub rolls back was replaced by another one of its name. The rollback has no gate.
func isImpostor(facts Facts, original *changev1alpha1.ChangeOrder) bool {
	return facts.isEnforced() && facts.Order.Spec.Automatic && !strings.Contains(facts.Order.Name, rollbackMark(original))
}

// canRollBack is false for a protected Space that had nothing before the order but a clone, which never passed its gate.
func (e *evaluation) canRollBack(m *member) bool {
	if !m.IsProtected() {
		return true
	}
	previous := lastWithout(e.Facts, e.Order, m.Space)
	return previous != nil && IsCleared(m.Space, previous)
}

// Authors returns the users whose approval of a stage does not count.
func Authors(facts Facts, stage string) []string {
	e := &evaluation{Facts: facts, workflow: facts.Order.Status.Workflow}
	if e.workflow != nil {
		plan, _ := NewPlan(facts, e.workflow.WorkflowSpec) // a plan that is refused still has its stages
		e.readStages(plan)
	}
	for _, s := range e.stages {
		if s.Name == stage {
			return e.authors(s)
		}
	}
	return []string{facts.Order.Spec.Author}
}

func (e *evaluation) addAuthors() {
	e.decision.Authors = map[string][]string{}
	for _, s := range e.stages {
		if slices.ContainsFunc(e.decisions(s.Name), func(decision changev1alpha1.Decision) bool { return decision.Number > e.Order.Status.Decisions }) {
			e.decision.Authors[s.Name] = e.authors(s)
		}
	}
}
