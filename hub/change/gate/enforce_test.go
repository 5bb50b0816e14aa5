package gate_test

import (
	"slices"
	"testing"
	"time"

	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/hub/change/simulation"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// enforce declares the workflow in the base, and does what the controller of Spaces does under the hub's default.
func (f *fleet) enforce() {
	f.Spaces["shop"].Spec.Workflow = ptr.To(changev1alpha1.SpaceWorkflow(f.workflow))
	for _, space := range f.Spaces {
		space.Status.Protection = gate.Protect(space, f.Spaces, true)
		if space.IsProtected() && space.Status.Release != nil {
			space.Status.Protection.TrustedRevision = space.Status.Release.Revision
		}
	}
}

func ownWorkflow(spec *changev1alpha1.ChangeOrderSpec) { spec.Workflow.Space = "shop" }

func TestGatedStages(t *testing.T) {
	type stage = changev1alpha1.WorkflowStage
	healthy := []changev1alpha1.Prerequisite{changev1alpha1.PrerequisiteHealthy}
	for name, tc := range map[string]struct {
		stages []stage
		want   []string
	}{
		"no gate":                        {[]stage{{Name: "a"}, {Name: "b"}}, nil},
		"nothing proves the first stage": {[]stage{{Name: "a", Prerequisites: healthy}, {Name: "b"}}, nil},
		"an approval of the first":       {[]stage{{Name: "a", Approvals: 1}}, []string{"a"}},
		"behind a gate":                  {[]stage{{Name: "a"}, {Name: "b", Soak: minutes(1)}, {Name: "c"}}, []string{"b", "c"}},
		"after a stage that rolls back":  {[]stage{{Name: "a", OnFailure: changev1alpha1.StageFailureRollback}, {Name: "b"}}, []string{"b"}},
	} {
		if got := gate.GatedStages(changev1alpha1.WorkflowSpec{Stages: tc.stages}); !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %v, want %v", name, got, tc.want)
		}
	}
}

func TestProtect(t *testing.T) {
	all := []string{"staging", "prod"}
	for name, tc := range map[string]struct {
		edit      func(*fleet)
		space     string
		protected bool
		stages    []string
	}{
		"the base":                 {nil, "shop", false, all},
		"before the gates":         {nil, "shop-dev", false, all},
		"behind a gate":            {nil, "shop-prod-eu", true, []string{"prod"}},
		"the upstream of prod":     {func(f *fleet) { f.Spaces["shop-prod-eu"].Spec.Upstream = "shop-dev" }, "shop-dev", true, []string{"prod"}},
		"the base opts out":        {func(f *fleet) { f.Spaces["shop"].Spec.EnforceWorkflow = ptr.To(false) }, "shop-prod-eu", false, []string{"prod"}},
		"the base is gone":         {func(f *fleet) { delete(f.Spaces, "shop") }, "shop-prod-eu", true, []string{"prod"}},
		"a broken selector":        {func(f *fleet) { f.workflow.Stages[3].WhereSpace = "Labels.Stage =" }, "shop-dev", true, []string{"prod"}},
		"a base that runs nowhere": {func(f *fleet) { f.Spaces["shop"].Labels["Stage"] = "Production" }, "shop", false, all},
	} {
		f := newFleet(t)
		f.enforce()
		if tc.edit != nil {
			tc.edit(f)
		}
		space := f.Spaces[tc.space]
		space.Status.Protection = gate.Protect(space, f.Spaces, true)
		if space.IsProtected() != tc.protected || !slices.Equal(space.Status.Protection.Stages, tc.stages) {
			t.Errorf("%s: got %+v", name, space.Status.Protection)
		}
	}
}

func (f *fleet) settle() (last gate.Decision) {
	for range 5 {
		last = f.run()
		f.Pass(time.Hour)
	}
	return last
}

func TestEnforcedOrderKeepsPlan(t *testing.T) {
	f := newFleet(t)
	f.workflow.Stages[3].Approvals = 1
	f.enforce()
	f.change("change", ownWorkflow)
	f.Spaces["shop-prod-eu"].Labels["Stage"] = "Development"
	delete(f.Spaces["shop-prod-us"].Labels, "Component")
	f.enforce()
	f.expect("relabeled", f.settle(), "dev staging", "stage prod needs 1 more approval")
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionApprove, Stage: "prod", By: "bob"})
	late := f.Add("shop-late", "shop", 1, labels("Production"))
	late.Status.Release = nil
	f.enforce()
	f.expect("approved", f.run(), "dev staging prod-eu prod-us", "")
}

func TestOrderSkipsNewlyGatedSpace(t *testing.T) {
	f := newFleet(t)
	f.enforce()
	f.change("change", ownWorkflow)
	f.Spaces["shop-dev"].Labels["Stage"] = "Production"
	f.enforce()
	f.expect("relabeled", f.run(), "", "it is behind the gate of stage prod now")
}

// The order can see a Space's old status, for example just after a relabel.
func TestGateClearsLaterProtectedSpace(t *testing.T) {
	f := newFleet(t)
	f.enforce()
	f.change("change", ownWorkflow)
	prod, dev := f.Spaces["shop-prod-eu"], f.Spaces["shop-dev"]
	protection := prod.Status.Protection
	prod.Status.Protection = dev.Status.Protection
	f.settle()

	facts := f.Facts(f.get("change"))
	for space, want := range map[*changev1alpha1.Space]bool{prod: true, dev: false} {
		space.Status.Protection, space.Status.Release = protection, nil
		revision := facts.Latest(space).DeepCopy()
		if revision.Labels[changev1alpha1.OrderLabel] != "change" || gate.IsCleared(space, revision) != want {
			t.Errorf("%s: revision %s has the approval %+v, want it cleared: %t", space.Name, revision.Name, revision.Spec.Approval, want)
		}
		revision.Spec.Lifecycle, revision.Status.Lifecycle, revision.Status.PublishTimestamp = packagev1alpha1.Published, packagev1alpha1.Proposed, nil
		if gate.LacksClearance(space, revision) == want {
			t.Errorf("%s: before it is published, it needs another approval: %t", space.Name, want)
		}
	}
}

func TestEnforcedRollbackNeedsApproval(t *testing.T) {
	f := newFleet(t)
	f.enforce()
	f.change("change", ownWorkflow)
	f.settle()
	f.create("back", ownWorkflow, func(spec *changev1alpha1.ChangeOrderSpec) { spec.Reverts, spec.PromoteTo = "change", "base" })
	f.expect("unapproved", f.run(), "", "stage prod needs 1 more approval")
}

func TestNoRollbackToClone(t *testing.T) {
	f := newFleet(t)
	f.workflow.Stages[2].OnFailure = changev1alpha1.StageFailureRollback
	f.Spaces["shop-staging"].Status.Release = nil
	f.enforce()
	f.change("change", ownWorkflow)
	f.run()
	f.set("shop-staging", simulation.Failed, simulation.Failed)
	decision := f.run()
	if f.expect("failed", decision, "dev staging", "2 clusters failed"); decision.Rollback != nil {
		t.Errorf("it is rolled back by %+v", decision.Rollback.Spec)
	}
}
