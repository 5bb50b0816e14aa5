package gate

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/hub/change/where"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/cue"
)

// Attributes returns the attributes of a Space that whereSpace expressions can read.
func Attributes(space *changev1alpha1.Space, spaces map[string]*changev1alpha1.Space) where.Space {
	attributes := where.Space{
		Slug: space.Name, SpaceID: string(space.UID), CreatedAt: space.CreationTimestamp.Time, Labels: space.Labels, Annotations: space.Annotations,
	}
	if upstream := spaces[space.Spec.Upstream]; upstream != nil {
		attributes.UpstreamSpaceID = string(upstream.UID)
	}
	return attributes
}

// Plan assigns the Spaces that receive a change to stages.
type Plan struct {
	// Stages holds the sorted Space names of each stage.
	Stages [][]string
	// Warnings describe likely misconfigurations.
	Warnings []string
	// outOfScope are, for each stage, the Spaces that only spec.inScopeSpaces keeps out of it.
	outOfScope [][]string
}

// isBeyondScope reports whether the order's scope ends before a stage. An empty stage before one with Spaces is not: it is their proof.
func (p *Plan) isBeyondScope(i int) bool {
	return len(p.outOfScope[i]) > 0 && !slices.ContainsFunc(p.Stages[i:], func(members []string) bool { return len(members) > 0 })
}

// NewPlan resolves the stages of a workflow for an order. It returns an error if the plan cannot work.
func NewPlan(facts Facts, workflow changev1alpha1.WorkflowSpec) (*Plan, error) {
	p := &planner{Facts: facts, workflow: workflow, stageOf: map[string]string{}, planned: facts.plannedStages()}
	base := facts.Spaces[facts.Order.Spec.Space]
	if base == nil {
		return nil, fmt.Errorf("there is no Space %s in namespace %s", facts.Order.Spec.Space, facts.Order.Namespace)
	}
	p.chooseVariants(base)
	for _, name := range facts.Order.Spec.InScopeSpaces {
		if facts.Spaces[name] == nil && facts.Order.Status.Stages == nil { // a Space deleted after planning has simply left
			p.refuse("spec.inScopeSpaces names Space %s, which does not exist", name)
		}
	}
	plan := &Plan{}
	for _, stage := range workflow.Stages {
		plan.Stages = append(plan.Stages, p.membersOf(stage))
		plan.outOfScope = append(plan.outOfScope, p.selected(stage, p.outOfScope))
	}
	p.checkEmpty(plan)
	if from := facts.Order.Spec.Workflow.Space; facts.Spaces[from] != nil && facts.Spaces[from].Spec.Workflow == nil && !isStageRollback(facts.Order) &&
		slices.ContainsFunc(p.variants, func(name string) bool { return facts.Spaces[name].Spec.Upstream == from }) {
		p.warn("the ChangeWorkflow is in Space %s, from where each variant gets a copy: put it into a Space of its own", from)
	}
	p.checkUpstreams(plan.Stages)
	p.checkShared()
	p.checkWorkflow(plan.Stages)
	p.checkGates(plan)
	var unstaged []string
	for _, name := range p.variants {
		if p.stageOf[name] == "" && name != base.Name {
			unstaged = append(unstaged, name)
		}
	}
	if len(unstaged) > 0 {
		p.warn("in no stage, and so unchanged: %s", strings.Join(unstaged, ", "))
	}
	if keepsBase(facts) {
		p.warn("Space %s keeps the change, and its next revision reintroduces it: fix or revert it there", base.Name)
	} else if facts.Order.Spec.Reverts != "" && p.stageOf[base.Name] == "" {
		p.warn("Space %s is in no stage, and keeps the change: publish it without that, or the next order reintroduces it", base.Name)
	}
	plan.Warnings = p.warnings
	if len(p.problems) > 0 {
		return plan, errors.New(strings.Join(p.problems, "; "))
	}
	return plan, nil
}

type planner struct {
	Facts
	workflow changev1alpha1.WorkflowSpec
	// variants are the Spaces of the component that are in scope, sorted.
	variants []string
	// outOfScope are the others, sorted.
	outOfScope []string
	// planned is the stage that a Space must stay in.
	planned map[string]string
	// stageOf maps each Space to its stage.
	stageOf            map[string]string
	problems, warnings []string
}

func (p *planner) refuse(format string, args ...any) {
	p.problems = append(p.problems, fmt.Sprintf(format, args...))
}
func (p *planner) warn(format string, args ...any) {
	p.warnings = append(p.warnings, fmt.Sprintf(format, args...))
}

// chooseVariants finds the Spaces of the same component that are downstream of the base. A rollback uses its own pinned
// change, because the original order may have been deleted or its name reused.
func (p *planner) chooseVariants(base *changev1alpha1.Space) {
	component, scope := base.Labels[changev1alpha1.ComponentLabel], p.Order.Spec.InScopeSpaces
	for name, space := range p.Spaces {
		if !isOfComponent(space, base) && p.planned[name] == "" || p.Order.Spec.Reverts != "" && !mayHaveChange(p.Facts, space) {
			continue
		}
		if name == base.Name && keepsBase(p.Facts) {
			continue
		}
		if len(scope) > 0 && !slices.Contains(scope, name) && name != base.Name {
			if p.descendsFrom(space, base.Name) {
				p.outOfScope = append(p.outOfScope, name)
			}
			continue
		}
		if !p.descendsFrom(space, base.Name) {
			if component != "" {
				p.warn("Space %s is of component %s, but takes no changes from %s: see its spec.upstream", name, component, base.Name)
			}
			continue
		}
		p.variants = append(p.variants, name)
	}
	slices.Sort(p.variants)
	slices.Sort(p.outOfScope)
	slices.Sort(p.warnings)
}

func (p *planner) descendsFrom(space *changev1alpha1.Space, base string) bool {
	for steps := 0; space != nil && steps <= len(p.Spaces); steps++ {
		if space.Name == base {
			return true
		}
		space = p.Spaces[space.Spec.Upstream]
	}
	return false
}

// membersOf returns the variants that a stage selects.
func (p *planner) membersOf(stage changev1alpha1.WorkflowStage) []string {
	members := p.keepPlanned(stage.Name, p.selected(stage, p.variants))
	for _, name := range members {
		if other := p.stageOf[name]; other != "" {
			p.refuse("Space %s is in stage %s and in stage %s: change one of their whereSpace", name, other, stage.Name)
		}
		p.stageOf[name] = stage.Name
	}
	return members
}

// checkEmpty warns of stages without Spaces. These are normal in a rollback, if the change never reached them.
func (p *planner) checkEmpty(plan *Plan) {
	for i, stage := range p.workflow.Stages {
		switch outside := plan.outOfScope[i]; {
		case p.Order.Spec.Reverts != "" && len(outside) > 0:
			p.warn("not in spec.inScopeSpaces, and so keeping the change: %s", abbreviate(outside))
		case p.Order.Spec.Reverts != "" || len(plan.Stages[i]) > 0:
		case plan.isBeyondScope(i):
			p.warn("stage %s is skipped: spec.inScopeSpaces leaves out %s", stage.Name, abbreviate(outside))
		case len(outside) > 0:
			p.warn("stage %s has no Spaces in scope, and blocks the later stages: spec.inScopeSpaces leaves out %s", stage.Name, abbreviate(outside))
		default:
			p.warn("stage %s has no Spaces%s", stage.Name, p.nearMiss(stage))
		}
	}
}

func (p *planner) selected(stage changev1alpha1.WorkflowStage, among []string) []string {
	if len(among) == 0 {
		return nil
	}
	selector, err := where.Parse(stage.WhereSpace)
	if err != nil { // it was checked when the workflow was published
		p.refuse("stage %s: whereSpace: %v", stage.Name, err)
		return nil
	}
	var members []string
	for _, name := range among {
		if selector.Matches(Attributes(p.Spaces[name], p.Spaces)) {
			members = append(members, name)
		}
	}
	return members
}

// nearMiss suggests existing labels or values for a selector that matches nothing.
func (p *planner) nearMiss(stage changev1alpha1.WorkflowStage) string {
	selector, err := where.Parse(stage.WhereSpace)
	if err != nil {
		return ""
	}
	for _, attribute := range selector.Attributes() {
		label, isLabel := strings.CutPrefix(attribute, "Labels.")
		if !isLabel {
			continue
		}
		var values, keys []string
		for _, name := range slices.Concat(p.variants, p.outOfScope) {
			for key, value := range p.Spaces[name].Labels {
				keys = append(keys, key)
				if key == label {
					values = append(values, value)
				}
			}
		}
		slices.Sort(values)
		if values = slices.Compact(values); len(values) == 0 {
			if near := cue.Nearest(label, keys); near != "" {
				return fmt.Sprintf(": no Space has the label %s: did you mean %s?", label, near)
			}
			return fmt.Sprintf(": no Space has the label %s", label)
		}
		for _, wanted := range selector.Wanted(attribute) {
			if near := cue.Nearest(wanted, values); near != "" && near != wanted {
				return fmt.Sprintf(": no Space has %s = '%s': did you mean '%s'?", attribute, wanted, near)
			}
		}
		if len(selector.Wanted(attribute)) > 0 {
			return fmt.Sprintf(": the values of %s are %s", attribute, strings.Join(values, ", "))
		}
	}
	return ""
}

// checkUpstreams refuses a plan in which a Space's upstream does not receive the change in an earlier stage.
func (p *planner) checkUpstreams(stages [][]string) {
	if p.Order.Spec.Reverts != "" { // each Space reverts to its own previous revision
		return
	}
	reached := map[string]bool{p.Order.Spec.Space: true}
	for i, members := range stages {
		for _, name := range members {
			if upstream := p.Spaces[name].Spec.Upstream; name != p.Order.Spec.Space && !reached[upstream] {
				p.refuse("Space %s of stage %s takes its changes from %s, which does not have this one by then: put %s into an earlier stage, and into scope",
					name, p.workflow.Stages[i].Name, upstream, upstream)
			}
		}
		for _, name := range members {
			reached[name] = true
		}
	}
}

// checkShared refuses an automatic order that would publish into the package of a Space outside the stage. That Space would release the
// change past its own gates, and no user reviews the plan beforehand.
func (p *planner) checkShared() {
	if !p.Order.Spec.Automatic || p.Order.Spec.Reverts != "" {
		return
	}
	members := map[changev1alpha1.SpacePackage]string{}
	for _, name := range p.variants {
		if p.stageOf[name] != "" && name != p.Order.Spec.Space {
			members[p.Spaces[name].Spec.Package] = name
		}
	}
	for _, name := range sortedKeys(p.Spaces) {
		if member := members[p.Spaces[name].Spec.Package]; member != "" && p.stageOf[name] != p.stageOf[member] {
			p.refuse("Space %s of stage %s has the same package as Space %s, which is not in that stage: give each a package of its own", member, p.stageOf[member], name)
		}
	}
}

// checkGates warns of gates that can never open.
func (p *planner) checkGates(plan *Plan) {
	if p.Order.Spec.Reverts != "" { // a Space without a target has nothing to prove then
		return
	}
	stages := plan.Stages
	for len(stages) > 0 && plan.isBeyondScope(len(stages)-1) {
		stages = stages[:len(stages)-1]
	}
	warnIfUnsatisfiable := func(members []string, gate string, prerequisites []changev1alpha1.Prerequisite, soak bool) {
		if len(prerequisites) == 0 && !soak {
			return
		}
		for _, name := range members {
			if p.Spaces[name].Spec.Target == nil {
				p.warn("%s can never be met, since Space %s has no target: it is never released", gate, name)
			}
		}
	}
	for i, stage := range p.workflow.Stages[:len(stages)] {
		if i > 0 {
			warnIfUnsatisfiable(stages[i-1], "the gate of stage "+stage.Name, stage.Prerequisites, stage.Soak != nil && stage.Soak.Duration > 0)
		}
	}
	if len(stages) > 0 {
		warnIfUnsatisfiable(stages[len(stages)-1], "final", p.workflow.Final.Prerequisites, false)
	}
}

// Describe summarizes the plan.
func (p *Plan) Describe() string {
	total := 0
	for _, members := range p.Stages {
		total += len(members)
	}
	return fmt.Sprintf("%s in %s", condition.Count(total, "Space"), condition.Count(len(p.Stages), "stage"))
}
