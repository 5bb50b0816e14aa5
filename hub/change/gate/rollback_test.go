package gate_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/hub/change/gate"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// run creates an order and lets the hub work for a number of rounds. Each stage takes about two.
func (s *scenario) run(name string, rounds int, edit func(*changev1alpha1.ChangeOrderSpec)) *changev1alpha1.ChangeOrder {
	s.Helper()
	s.create(name, edit)
	s.orders[name] = &orderInfo{}
	return s.resume(name, rounds)
}

func (s *scenario) resume(name string, rounds int) *changev1alpha1.ChangeOrder {
	for range rounds {
		s.Pass(time.Minute)
		s.runHub()
	}
	return s.get(name)
}

func everywhere(*changev1alpha1.ChangeOrderSpec) {}

func reverting(order string) func(*changev1alpha1.ChangeOrderSpec) {
	return func(spec *changev1alpha1.ChangeOrderSpec) { spec.Reverts, spec.PromoteTo = order, "base" }
}

func (s *scenario) expectKeys(want string, spaces ...string) {
	s.Helper()
	for _, space := range spaces {
		if got := strings.Join(slices.Sorted(maps.Keys(s.keys(space))), " "); got != want {
			s.fail("%s has %q, want %q", space, got, want)
		}
	}
}

var allSpaces = []string{"shop", "shop-dev", "shop-staging", "shop-prod-eu", "shop-prod-us"}

// A Space that caught up by many revisions does not cause the others to be rolled back as far.
func TestRollbackWarnsOfKeptChanges(t *testing.T) {
	s := newScenario(t, 0)
	s.edit("shop", "a")
	s.run("most", 8, func(spec *changev1alpha1.ChangeOrderSpec) {
		spec.InScopeSpaces = []string{"shop-dev", "shop-staging", "shop-prod-eu"}
	})
	s.edit("shop", "b")
	s.run("all", 8, everywhere)
	back := s.run("back", 10, reverting("all"))
	s.expectKeys("a first", "shop", "shop-dev", "shop-staging", "shop-prod-eu")
	s.expectKeys("first", "shop-prod-us")
	want := "Space shop keeps the changes of its revisions 2, which other Spaces had before ChangeOrder all: the next order promotes them to shop-prod-us again"
	if back.Status.Phase != changev1alpha1.PhaseComplete || !slices.Equal(back.Status.Warnings, []string{want}) {
		t.Errorf("phase = %s, warnings = %q", back.Status.Phase, back.Status.Warnings)
	}
}

// The base's own rollback can lie among the revisions that an order brings.
func TestRollbackDoesNotRestoreRevertedChanges(t *testing.T) {
	s := newScenario(t, 0)
	s.edit("shop", "a")
	s.run("first", 8, everywhere)
	s.edit("shop", "b")
	s.run("first-back", 10, func(spec *changev1alpha1.ChangeOrderSpec) {
		reverting("first")(spec)
		spec.InScopeSpaces = []string{"shop-dev", "shop-staging", "shop-prod-eu"}
	})
	s.edit("shop", "c")
	s.run("second", 8, everywhere)
	s.expectKeys("b c first", allSpaces...)
	s.run("second-back", 12, reverting("second"))
	s.expectKeys("first", allSpaces...)
}

func TestAbortedRollbackCanBeRepeated(t *testing.T) {
	for rounds := 1; rounds < 4; rounds++ {
		s := newScenario(t, 0)
		s.edit("shop", "a")
		s.run("waiting", 0, func(spec *changev1alpha1.ChangeOrderSpec) { spec.PromoteTo = "" })
		s.edit("shop", "b")
		// Without gates, being overtaken by a newer change does not end it.
		s.get("waiting").Status.Workflow.Stages[2].Prerequisites, s.get("waiting").Status.Workflow.Stages[3].Prerequisites = nil, nil
		s.get("waiting").Spec.Paused, s.get("waiting").Status.Workflow.Final = true, changev1alpha1.WorkflowFinal{}
		s.run("both", 8, everywhere)
		s.run("back", rounds, reverting("both"))
		s.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionAbort, By: "alice", Reason: "r"})
		if again := s.run("again", 10, reverting("both")); again.Status.Phase != changev1alpha1.PhaseComplete || !contains(s.has("again"), "prod-eu") {
			t.Errorf("after %d rounds: phase = %s, and has published in %q", rounds, again.Status.Phase, s.has("again"))
		}
		s.expectKeys("first", allSpaces...)
		if phase := s.get("waiting").Status.Phase; phase != changev1alpha1.PhaseSuperseded {
			t.Errorf("the order for the earlier revision is %s, and could bring it again", phase)
		}
	}
}

// Earlier releases moved approvals by one stage, and took only the last revision from the base. Such a rollback can be under way.
func TestLegacyRollbackCompletes(t *testing.T) {
	s := newScenario(t, 0)
	s.edit("shop", "a")
	s.edit("shop", "b")
	s.run("both", 8, everywhere)
	s.run("back", 0, reverting("both")).Status.Workflow.Stages[3].Approvals = 1
	s.resume("back", 6)
	draft, err := gate.Upgrade(s.Facts(s.get("back")), s.Spaces["shop"])
	if err != nil {
		t.Fatal(err)
	}
	draft.Spec.Tasks[0].Upgrade.NewUpstream = packagev1alpha1.PackageRevisionRef{Name: "simulated.shop.r2"}
	files, upstream := s.apply(draft)
	s.ship(s.Spaces["shop"], draft, files, upstream, "back")
	s.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionApprove, Stage: "base", By: "carol"})
	if phase := s.resume("back", 4).Status.Phase; phase != changev1alpha1.PhaseComplete {
		t.Errorf("phase = %s", phase)
	}
	s.expectKeys("first", allSpaces...)
}

func TestRollbackKeepsStageApprovals(t *testing.T) {
	f := newFleet(t)
	f.change("change")
	f.finish("change")
	f.workflow.Stages[3].Approvals = 1
	f.rollBack("back", "change")
	f.expect("no approvals", f.run(), "", "stage prod needs 1 more approval")
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionApprove, Stage: "prod", By: "carol"})
	if phase := f.finish("back"); phase != changev1alpha1.PhaseComplete || len(f.get("back").Status.Warnings) > 0 {
		t.Errorf("phase = %s, warnings = %q", phase, f.get("back").Status.Warnings)
	}
}
