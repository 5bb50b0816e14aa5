package gate_test

import (
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"wheelwright.dev/wheelwright/hub/change/gate"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// The revision that a gate checks is the one that is promoted.
func TestProvenRevisionIsPromoted(t *testing.T) {
	f := newFleet(t)
	f.Spaces["shop-prod-eu"].Spec.Upstream = "shop-staging"
	f.Publish(f.Spaces["shop-prod-eu"], f.Latest(f.Spaces["shop-staging"]).Name, "")
	f.change("change")
	f.run()
	f.set("shop-staging", failed)
	fixed := f.Publish(f.Spaces["shop-staging"], f.upstreamOf("shop-staging"), "").Name
	f.Pass(time.Hour)
	f.run()
	if got := f.upstreamOf("shop-prod-eu"); got != fixed {
		t.Errorf("prod takes %s, want %s, which is healthy", got, fixed)
	}

	f = newFleet(t)
	f.Add("shop-here", "", 1, labels("Base"))
	for _, space := range f.Spaces {
		if space.Spec.Upstream == "shop" {
			space.Spec.Upstream = "shop-here"
			f.Publish(space, f.Latest(f.Spaces["shop-here"]).Name, "")
		}
	}
	delete(f.Spaces, "shop")
	f.workflow.Stages[1].Prerequisites = []changev1alpha1.Prerequisite{changev1alpha1.PrerequisiteHealthy}
	f.Publish(f.Spaces["shop-here"], "", "")
	f.create("change", func(spec *changev1alpha1.ChangeOrderSpec) { spec.Space = "shop-here" })
	f.set("shop-here", failed)
	f.expect("the base fails with it", f.run(), "", "waiting for Space shop-here of stage base")
	f.Publish(f.Spaces["shop-here"], "", "")
	f.Pass(time.Hour)
	if decision := f.run(); decision.Phase != changev1alpha1.PhaseSuperseded || f.has("change") != "" {
		t.Errorf("the base is healthy with another revision: phase = %s, and in %q", decision.Phase, f.has("change"))
	}
}

// A retry replaces only failed drafts, and keeps any that are progressing or that users have edited or resolved.
func TestRetryReplacesOnlyFailedDrafts(t *testing.T) {
	f := newFleet(t)
	order := f.change("change")
	original, err := gate.Upgrade(f.Facts(order), f.Spaces["shop-dev"])
	if err != nil {
		t.Fatal(err)
	}
	original.Spec.Tasks[0].Upgrade.Conflict = packagev1alpha1.ConflictFail // which is the default
	original.Status.Conditions = []metav1.Condition{{Type: condition.Ready, Status: metav1.ConditionFalse, Reason: condition.ReasonConflicts}}
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionRetry, By: "dave"})
	for name, tc := range map[string]struct {
		change func(draft *packagev1alpha1.PackageRevision, task *packagev1alpha1.PackageUpgradeTaskSpec)
		stays  bool
	}{
		"it has failed": {func(*packagev1alpha1.PackageRevision, *packagev1alpha1.PackageUpgradeTaskSpec) {}, false},
		"it is ready": {func(draft *packagev1alpha1.PackageRevision, _ *packagev1alpha1.PackageUpgradeTaskSpec) {
			draft.Status.Conditions[0].Status = metav1.ConditionTrue
		}, true},
		"it waits": {func(draft *packagev1alpha1.PackageRevision, _ *packagev1alpha1.PackageUpgradeTaskSpec) {
			draft.Status.Conditions[0].Reason = condition.ReasonWaiting
		}, true},
		"it has other files": {func(draft *packagev1alpha1.PackageRevision, _ *packagev1alpha1.PackageUpgradeTaskSpec) {
			draft.Spec.Resources = "push-mine"
		}, true},
		"it has other files, which its spec does not name any more": {func(draft *packagev1alpha1.PackageRevision, _ *packagev1alpha1.PackageUpgradeTaskSpec) {
			draft.Status.Pushed = "push-mine"
		}, true},
		"one side is taken": {func(_ *packagev1alpha1.PackageRevision, task *packagev1alpha1.PackageUpgradeTaskSpec) {
			task.Conflict = packagev1alpha1.ConflictOurs
		}, true},
		"one value is chosen": {func(_ *packagev1alpha1.PackageRevision, task *packagev1alpha1.PackageUpgradeTaskSpec) {
			task.Resolve = make([]packagev1alpha1.ConflictResolution, 1)
		}, true},
		"it was made from something else": {func(draft *packagev1alpha1.PackageRevision, _ *packagev1alpha1.PackageUpgradeTaskSpec) {
			draft.Name, draft.Spec.WorkspaceName, draft.Status.Conditions = "x", "x", nil
		}, false},
	} {
		draft := original.DeepCopy()
		tc.change(draft, draft.Spec.Tasks[0].Upgrade)
		if got := gate.IsCurrent(f.Facts(order), f.Spaces["shop-dev"], draft); got != tc.stays {
			t.Errorf("%s: IsCurrent() = %t", name, got)
		}
	}
}

// An approval does not cover a different revision that reuses the name.
func TestReplacedRevisionSupersedesOrder(t *testing.T) {
	f := newFleet(t)
	f.workflow.Stages[1].Approvals = 1
	f.change("change")
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionApprove, Stage: "dev", By: "carol"})
	f.Revisions = f.Revisions[:len(f.Revisions)-1]
	if other := f.Publish(f.Spaces["shop"], "", ""); other.Name != f.get("change").Status.PackageRevision {
		t.Fatalf("it is named %s", other.Name)
	}
	if decision := f.run(); decision.Phase != changev1alpha1.PhaseSuperseded || f.has("change") != "" {
		t.Errorf("phase = %s: %s, and in %q", decision.Phase, decision.Message, f.has("change"))
	}
}

// A Space held back by an aborted order gets the change from the next order, and users cannot publish it there first.
func TestAbortedChangeIsPromotedAgain(t *testing.T) {
	f := newFleet(t)
	f.change("broken", func(spec *changev1alpha1.ChangeOrderSpec) { spec.PromoteTo = "dev" })
	f.run()
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionAbort, By: "alice", Reason: "r"})
	f.run()
	f.create("again", func(spec *changev1alpha1.ChangeOrderSpec) { spec.PromoteTo = "" })
	order := f.get("again")
	if !gate.Overtakes(f.Facts(order), order, f.Spaces["shop-dev"], order.Status.PackageRevision) {
		t.Error("a user can publish the change in dev by hand")
	}
	f.expect("not promoted", f.run(), "", "stage dev is waiting for promotion: wheel changeorder promote again --to dev -n simulation")
	order.Spec.PromoteTo = "prod"
	f.expect("promoted", f.run(), "dev staging", "waiting for Space shop-staging")
}

// A Space that cannot merge the change is reported, and counts as failed.
func TestUnclonedSpaceFails(t *testing.T) {
	f := newFleet(t)
	f.Publish(f.Spaces["shop-staging"], "", "")
	f.Add("shop-staging-us", "shop", 1, labels("Staging"))
	f.workflow.Stages[2].MaxFailures = &intstr.IntOrString{Type: intstr.Int}
	f.change("change")
	f.expect("it has no upstream", f.run(), "dev staging-us", "Space shop-staging of stage staging: package shop-staging of Space shop-staging was not cloned")
	f.get("change").Status.Workflow.Stages[2].MaxFailures.IntVal = 1
	f.Pass(time.Hour)
	f.expect("one may fail", f.run(), "dev staging-us prod-eu prod-us", "")
}

// An empty stage can be forced. The stage before it then serves as evidence.
func TestForceEmptyStage(t *testing.T) {
	f := newFleet(t)
	f.change("change")
	delete(f.Spaces, "shop-staging")
	f.expect("staging is gone", f.run(), "dev", "stage staging has no Spaces")
	if got := f.get("change").Status.Warnings; !slices.Contains(got, "stage staging has no Spaces: the values of Labels.Stage are Base, Development, Production") {
		t.Errorf("the warnings are %q", got)
	}
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionForce, Stage: "staging", By: "carol", Reason: "it is closed"})
	f.set("shop-dev", failed)
	f.expect("forced, with a failure in dev", f.run(), "dev", "waiting for Space shop-dev of stage dev")
	f.set("shop-dev", healthy, healthy)
	f.expect("forced", f.run(), "dev prod-eu prod-us", "")
}

// Approvals and rejections also apply to the first stage, although it needs no evidence.
func TestFirstStageApprovals(t *testing.T) {
	f := newFleet(t)
	f.workflow.Stages = f.workflow.Stages[3:]
	f.workflow.Stages[0].Approvals = 1
	f.change("change")
	f.expect("no approvals", f.run(), "", "stage prod needs 1 more approval from users other than alice")
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionReject, Stage: "prod", By: "carol", Reason: "too late"})
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionApprove, Stage: "prod", By: "bob"})
	f.expect("carol has rejected it", f.run(), "", "carol has rejected stage prod: too late")
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionApprove, Stage: "prod", By: "carol"})
	f.expect("both have approved", f.run(), "prod-eu prod-us", "")

	f = newFleet(t)
	f.workflow.Stages[0].WhereSpace, f.workflow.Stages[1].Approvals = "Labels.Stage = 'None'", 1
	f.change("change")
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionForce, Stage: "base", By: "carol", Reason: "it is empty"})
	f.expect("the stage before was forced", f.run(), "", "stage dev needs 1 more approval")
}

func TestDecisionsAreOrderedByNumber(t *testing.T) {
	f := newFleet(t)
	f.change("change")
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionApprove, Stage: "dev", By: "carol"})
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionReject, Stage: "dev", By: "carol", Reason: "r"})
	slices.Reverse(f.get("change").Spec.Decisions)
	f.get("change").Status.Workflow.Stages[0].WhereSpace = "Labels.Stage = 'Base'"
	f.expect("rejected", f.run(), "", "carol has rejected stage dev")
}

// Users cannot manually publish an order's change, even while its stage is in progress.
func TestOvertaking(t *testing.T) {
	f := newFleet(t)
	f.workflow.Stages[3].MaxConcurrency = &intstr.IntOrString{Type: intstr.Int, IntVal: 1}
	old := f.Latest(f.Spaces["shop"]).Name
	f.change("change")
	carried := f.Latest(f.Spaces["shop"]).Name
	f.run()
	f.Pass(time.Hour)
	f.run()
	order := f.get("change")
	facts := f.Facts(order)
	for _, tc := range []struct {
		space, from string
		want        bool
	}{{"shop-prod-us", carried, true}, {"shop-prod-us", old, false}, {"shop-prod-eu", carried, false}, {"shop-staging", carried, false}} {
		if got := gate.Overtakes(facts, order, f.Spaces[tc.space], tc.from); got != tc.want {
			t.Errorf("%s from %s: %t", tc.space, tc.from, got)
		}
	}
}
