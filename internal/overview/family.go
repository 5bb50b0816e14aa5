package overview

import (
	"cmp"
	"slices"
	"strings"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// member is a Space of a deployment.
type member struct {
	*changev1alpha1.Space
	// upstreams are the Spaces that it takes changes from, the base last.
	upstreams []*changev1alpha1.Space
	stage     string
}

func (m member) base() *changev1alpha1.Space {
	if len(m.upstreams) == 0 {
		return m.Space
	}
	return m.upstreams[len(m.upstreams)-1]
}

// families returns the members of each base, in the order of promotion.
func (x *index) families() map[*changev1alpha1.Space][]member {
	families := map[*changev1alpha1.Space][]member{}
	for _, space := range x.Spaces {
		m := member{Space: space, upstreams: x.upstreamsOf(space)}
		m.stage = stageOf(space, m.base())
		families[m.base()] = append(families[m.base()], m)
	}
	for base, members := range families {
		slices.SortFunc(members, func(a, b member) int {
			return cmp.Or(
				position(base, a)-position(base, b), len(a.upstreams)-len(b.upstreams),
				a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
		})
	}
	return families
}

// upstreamsOf follows the upstream chain until an upstream is missing. It returns nil if the chain has a cycle.
func (x *index) upstreamsOf(space *changev1alpha1.Space) (upstreams []*changev1alpha1.Space) {
	for {
		if space = x.spaces[key(space.Namespace, space.Spec.Upstream)]; space == nil {
			return upstreams
		}
		if slices.Contains(upstreams, space) {
			return nil
		}
		upstreams = append(upstreams, space)
	}
}

// stageOf names the stage of a Space. A variant that no stage is known to select is a stage of its own.
func stageOf(space, base *changev1alpha1.Space) string {
	if protection := space.Status.Protection; protection != nil && protection.Stage != "" {
		return protection.Stage
	}
	if label := space.Labels[changev1alpha1.StageLabel]; label != "" || space == base {
		return label
	}
	return strings.TrimPrefix(space.Name, base.Name+"-")
}

// position returns the index of a member's stage in the base's workflow. A base without a stage is first, and other Spaces without one are last.
func position(base *changev1alpha1.Space, m member) int {
	var stages []changev1alpha1.WorkflowStage
	if base.Spec.Workflow != nil {
		stages = base.Spec.Workflow.Stages
	}
	at := slices.IndexFunc(stages, func(stage changev1alpha1.WorkflowStage) bool { return strings.EqualFold(stage.Name, m.stage) })
	if at < 0 && m.Space != base {
		return len(stages)
	}
	return at
}
