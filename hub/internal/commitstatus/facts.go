package commitstatus

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/change/workflow"
	"wheelwright.dev/wheelwright/hub/packages"
	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// facts holds a Space that follows git and its related objects. They belong to the cache.
type facts struct {
	base *changev1alpha1.Space
	// spaces holds all Spaces in the namespace, by name.
	spaces map[string]*changev1alpha1.Space
	// orders are the base's orders, oldest first.
	orders []*changev1alpha1.ChangeOrder
	stages []stage
	// revisions holds the revisions of the base, the stage members and their upstreams, by name.
	revisions map[string]*packagev1alpha1.PackageRevision
	// published are the published revisions of each of these packages, oldest first.
	published map[changev1alpha1.SpacePackage][]*packagev1alpha1.PackageRevision
}

// stage has one status on each commit. Its name is empty for the base's own target.
type stage struct {
	name string
	// members are its Spaces that have a target. There are none until the hub has created the variant of a stage.
	members []*changev1alpha1.Space
}

// gather reads orders, Spaces and revisions in that order. Each kind refers to the next, so every referenced object is
// already cached.
func gather(ctx context.Context, cache client.Reader, base *changev1alpha1.Space) (*facts, error) {
	orders, spaces := &changev1alpha1.ChangeOrderList{}, &changev1alpha1.SpaceList{}
	for _, list := range []client.ObjectList{orders, spaces} {
		if err := cache.List(ctx, list, client.InNamespace(base.Namespace), client.UnsafeDisableDeepCopy); err != nil {
			return nil, fmt.Errorf("listing the orders and variants of Space %s: %w", base.Name, err)
		}
	}
	f := newFacts(base, spaces.Items, orders.Items)
	for pkg := range f.packages() {
		revisions, err := packages.Revisions(ctx, cache, base.Namespace, pkg.Repository, pkg.Name)
		if err != nil {
			return nil, err
		}
		f.addRevisions(pkg, revisions)
	}
	return f, nil
}

func newFacts(base *changev1alpha1.Space, spaces []changev1alpha1.Space, orders []changev1alpha1.ChangeOrder) *facts {
	planned := gate.NewFacts(&changev1alpha1.ChangeOrder{Spec: changev1alpha1.ChangeOrderSpec{Space: base.Name}}, spaces, nil, nil, nil)
	planned.Spaces[base.Name] = base
	f := &facts{
		base: base, spaces: planned.Spaces, revisions: map[string]*packagev1alpha1.PackageRevision{},
		published: map[changev1alpha1.SpacePackage][]*packagev1alpha1.PackageRevision{},
	}
	for i := range orders {
		if orders[i].Spec.Space == base.Name {
			f.orders = append(f.orders, &orders[i])
		}
	}
	slices.SortFunc(f.orders, func(a, b *changev1alpha1.ChangeOrder) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	spec := f.workflow()
	plan, _ := gate.NewPlan(planned, spec) // the order reports a plan that cannot work
	isBaseInStage := false
	for i, declared := range spec.Stages {
		next := stage{name: declared.Name}
		for _, name := range plan.Stages[i] {
			if f.spaces[name].Spec.Target != nil {
				next.members, isBaseInStage = append(next.members, f.spaces[name]), isBaseInStage || name == base.Name
			}
		}
		hasTarget := slices.ContainsFunc(base.TargetedStages(), func(s changev1alpha1.WorkflowStage) bool { return s.Name == next.name })
		if (len(next.members) > 0 || hasTarget) && !f.hasStage(next.name) {
			f.stages = append(f.stages, next)
		}
	}
	if base.Spec.Target != nil && !isBaseInStage {
		f.stages = append(f.stages, stage{members: []*changev1alpha1.Space{base}})
	}
	return f
}

// workflow returns the workflow declared in a Space's spec, or else the workflow that the last order pinned from a
// package.
func (f *facts) workflow() changev1alpha1.WorkflowSpec {
	owner := f.base
	if automatic := f.base.Spec.AutomaticOrders; automatic != nil && automatic.Workflow != nil {
		owner = f.spaces[automatic.Workflow.Space]
	}
	if owner != nil && owner.Spec.Workflow != nil {
		return workflow.Declared(owner)
	}
	for _, order := range slices.Backward(f.orders) {
		if order.Spec.Reverts == "" && order.Status.Workflow != nil {
			return order.Status.Workflow.WorkflowSpec
		}
	}
	return changev1alpha1.WorkflowSpec{}
}

func (f *facts) hasStage(name string) bool {
	return slices.ContainsFunc(f.stages, func(s stage) bool { return s.name == name })
}

func (f *facts) packages() sets.Set[changev1alpha1.SpacePackage] {
	found := sets.New(f.base.Spec.Package)
	for _, s := range f.stages {
		for _, space := range s.members {
			for ; space != f.base; space = f.spaces[space.Spec.Upstream] { // every planned Space descends from the base
				found.Insert(space.Spec.Package)
			}
		}
	}
	return found
}

func (f *facts) addRevisions(pkg changev1alpha1.SpacePackage, revisions []packagev1alpha1.PackageRevision) {
	for i := range revisions {
		if f.revisions[revisions[i].Name] = &revisions[i]; isPublished(&revisions[i]) {
			f.published[pkg] = append(f.published[pkg], &revisions[i])
		}
	}
	slices.SortFunc(f.published[pkg], func(a, b *packagev1alpha1.PackageRevision) int {
		return cmp.Compare(a.Status.Revision, b.Status.Revision)
	})
}

func isPublished(revision *packagev1alpha1.PackageRevision) bool {
	return revision != nil && revision.Status.PublishTimestamp != nil
}

// latest returns the newest published revision of a Space, or nil.
func (f *facts) latest(space *changev1alpha1.Space) *packagev1alpha1.PackageRevision {
	if all := f.published[space.Spec.Package]; len(all) > 0 {
		return all[len(all)-1]
	}
	return nil
}

// released returns the revision that a Space delivers, or nil.
func (f *facts) released(space *changev1alpha1.Space) *packagev1alpha1.PackageRevision {
	release := ptr.Deref(space.Status.Release, changev1alpha1.Release{})
	if revision := f.revisions[release.PackageRevision]; revision != nil && revision.UID == release.UID && space.DeletionTimestamp == nil {
		return revision
	}
	return nil
}

// origin returns the revision of the base that a member's revision derives from. Both can be nil.
func (f *facts) origin(member *changev1alpha1.Space, revision *packagev1alpha1.PackageRevision) *packagev1alpha1.PackageRevision {
	for ; member != f.base && revision != nil; member = f.spaces[member.Spec.Upstream] {
		revision = f.revisions[revision.Status.Upstream]
	}
	if revision == nil || !slices.Contains(f.published[f.base.Spec.Package], revision) {
		return nil
	}
	return revision
}

// original returns the revision of the base that wheel rollout undo has copied, or else the revision itself, which may be nil.
func (f *facts) original(revision *packagev1alpha1.PackageRevision) *packagev1alpha1.PackageRevision {
	for _, earlier := range slices.Backward(f.published[f.base.Spec.Package]) { // it can be a copy too
		if revision != nil && packagerevision.Restores(revision) == earlier.Status.Revision {
			revision = earlier
		}
	}
	return revision
}

// conditionOf returns the zero value for a condition that is missing.
func conditionOf(conditions []metav1.Condition, typ string) metav1.Condition {
	return ptr.Deref(meta.FindStatusCondition(conditions, typ), metav1.Condition{})
}
