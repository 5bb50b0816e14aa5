package gate_test

import (
	"slices"
	"testing"
	"time"

	"wheelwright.dev/wheelwright/hub/change/gate"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// A rollback starts with the last stage that has the change. An aborted change advances no further.
func TestRollback(t *testing.T) {
	f := newFleet(t)
	f.change("change", func(spec *changev1alpha1.ChangeOrderSpec) { spec.PromoteTo = "staging" })
	f.run()
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionAbort, By: "alice", Reason: "it is broken"})
	if decision := f.run(); decision.Phase != changev1alpha1.PhaseAborted || decision.Message != "alice has aborted it: it is broken" {
		t.Errorf("got %s: %s", decision.Phase, decision.Message)
	}
	upstream := f.Latest(f.Spaces["shop-staging"]).Status.Upstream
	f.create("back", func(spec *changev1alpha1.ChangeOrderSpec) { spec.Reverts, spec.PromoteTo = "change", "base" })
	f.expect("staging first, as prod never had it", f.run(), "staging dev shop", "rolled back in all stages; waiting for Space shop-staging of stage staging")
	f.Pass(time.Hour)
	if decision := f.run(); decision.Phase != changev1alpha1.PhaseComplete || f.Latest(f.Spaces["shop-staging"]).Status.Upstream == upstream {
		t.Errorf("got %s: %s", decision.Phase, decision.Message)
	}
}

// Rolling back a fix does not restore the aborted change that it fixed.
func TestRollbackSkipsAbortedRevision(t *testing.T) {
	f := newFleet(t)
	good := f.Latest(f.Spaces["shop-staging"]).Status.Upstream
	f.change("broken", func(spec *changev1alpha1.ChangeOrderSpec) { spec.PromoteTo = "staging" })
	f.run()
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionAbort, By: "alice", Reason: "r"})
	f.run()
	f.change("fix")
	for range 3 {
		f.run()
		f.Pass(time.Hour)
	}
	if phase := f.get("fix").Status.Phase; phase != changev1alpha1.PhaseComplete {
		t.Fatalf("the fix is %s", phase)
	}
	f.create("back", func(spec *changev1alpha1.ChangeOrderSpec) { spec.Reverts, spec.PromoteTo = "fix", "base" })
	f.run()
	f.Pass(time.Hour)
	f.run()
	if got := f.Latest(f.Spaces["shop-staging"]).Status.Upstream; got != good {
		t.Errorf("staging has upstream %s again, want %s", got, good)
	}
}

// finish advances the clock until an order has ended, and returns its phase.
func (f *fleet) finish(name string) changev1alpha1.ChangeOrderPhase {
	f.Helper()
	f.order = name
	for range 10 {
		f.run()
		f.Pass(time.Hour)
	}
	order := f.get(name)
	if !order.Status.Phase.HasEnded() {
		f.Fatalf("%s has not ended: %+v", name, order.Status.Conditions)
	}
	return order.Status.Phase
}

// rollBack creates an order that reverts a change in all stages.
func (f *fleet) rollBack(name, reverts string) {
	f.create(name, func(spec *changev1alpha1.ChangeOrderSpec) { spec.Reverts, spec.PromoteTo = reverts, "base" })
}

func (f *fleet) upstreamOf(space string) string { return f.Latest(f.Spaces[space]).Status.Upstream }

// A rollback and the next order do not deadlock, and the later order does not restore the reverted change.
func TestRollbackTakesPriority(t *testing.T) {
	f := newFleet(t)
	good := f.upstreamOf("shop-prod-eu")
	f.change("broken")
	f.finish("broken")
	f.change("later")
	f.run()
	f.Pass(time.Second)
	f.rollBack("back", "broken")
	if phase := f.finish("back"); phase != changev1alpha1.PhaseComplete {
		t.Errorf("the rollback is %s", phase)
	}
	if phase := f.finish("later"); phase != changev1alpha1.PhaseSuperseded {
		t.Errorf("the later order is %s", phase)
	}
	later := f.get("later").Status.PackageRevision
	for name, want := range map[string]string{"shop-dev": later, "shop-staging": later, "shop-prod-eu": good} { // the later change stays in place
		if got := f.upstreamOf(name); got != want {
			t.Errorf("%s has upstream %s, want %s", name, got, want)
		}
	}
}

// A later change survives a rollback, and can be rolled back itself.
func TestRollbackKeepsLaterChanges(t *testing.T) {
	f := newFleet(t)
	for _, name := range []string{"first", "second"} {
		f.change(name)
		f.finish(name)
	}
	f.rollBack("first-back", "first")
	f.finish("first-back")
	f.rollBack("second-back", "second")
	f.finish("second-back")
	if got := f.has("second-back"); got != "prod-eu prod-us staging dev shop" {
		t.Errorf("%s were rolled back", got)
	}
}

// A workflow can leave out the base.
func TestRollbackWarnsIfBaseKeepsChange(t *testing.T) {
	f := newFleet(t)
	f.workflow.Stages = f.workflow.Stages[1:]
	f.change("broken")
	f.finish("broken")
	f.create("back", func(spec *changev1alpha1.ChangeOrderSpec) { spec.Reverts, spec.PromoteTo = "broken", "dev" })
	want := "Space shop is in no stage, and keeps the change: publish it without that, or the next order reintroduces it"
	if got := f.get("back").Status.Warnings; !slices.Contains(got, want) {
		t.Errorf("the warnings are %q", got)
	}
}

// A Space that received several changes together can revert one of them.
func TestRollbackOfBatchedChange(t *testing.T) {
	f := newFleet(t)
	good := f.Latest(f.Spaces["shop"]).Name
	broken := f.change("broken", func(spec *changev1alpha1.ChangeOrderSpec) { spec.PromoteTo = "dev" }).Status.PackageRevision
	f.run()
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionAbort, By: "alice", Reason: "r"})
	f.run()
	later := f.change("later").Status.PackageRevision
	f.finish("later")
	f.rollBack("back", "broken")
	draft, err := gate.Upgrade(f.Facts(f.get("back")), f.Spaces["shop-prod-eu"])
	if err != nil {
		t.Fatal(err)
	}
	if task := draft.Spec.Tasks[0].Upgrade; task.OldUpstream.Name != broken || task.NewUpstream.Name != good {
		t.Errorf("prod goes from %s to %s, want from %s to %s", task.OldUpstream.Name, task.NewUpstream.Name, broken, good)
	}
	if phase := f.finish("back"); phase != changev1alpha1.PhaseComplete || f.upstreamOf("shop-prod-eu") != later {
		t.Errorf("the rollback is %s, and prod has upstream %s, want %s", phase, f.upstreamOf("shop-prod-eu"), later)
	}
}

// A base revision published by an aborted rollback can be promoted.
func TestOrderAfterAbortedRollback(t *testing.T) {
	f := newFleet(t)
	f.change("broken")
	f.finish("broken")
	f.rollBack("back", "broken")
	f.run()
	f.Pass(time.Hour)
	f.expect("all were rolled back", f.run(), "prod-eu prod-us staging dev shop", "rolled back in all stages; waiting for Space shop-")
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionAbort, By: "alice", Reason: "r"})
	f.run()
	f.create("next")
	if phase := f.finish("next"); phase != changev1alpha1.PhaseComplete {
		t.Errorf("the next order is %s", phase)
	}
}

// The base is rolled back last. Revisions published before then still have the change, and must not redeliver it.
func TestRollbackSupersedesConcurrentOrders(t *testing.T) {
	f := newFleet(t)
	f.change("broken")
	f.finish("broken")
	f.rollBack("back", "broken")
	f.run()
	f.set("shop-prod-eu", failed)
	f.Pass(time.Minute)
	f.change("later")
	if decision := f.run(); decision.Phase != changev1alpha1.PhaseSuperseded || !contains(decision.Message, "ChangeOrder back rolls back change 2, which is in this one too") {
		t.Errorf("the concurrent order is %s: %s", decision.Phase, decision.Message)
	}
	f.change("last")
	f.set("shop-prod-eu", healthy, healthy, healthy)
	if phase := f.finish("back"); phase != changev1alpha1.PhaseComplete {
		t.Errorf("the rollback is %s", phase)
	}
	if phase := f.finish("last"); phase != changev1alpha1.PhaseSuperseded {
		t.Errorf("the order reconciled after the rollback is %s", phase)
	}
	f.create("rest")
	if phase := f.finish("rest"); phase != changev1alpha1.PhaseComplete || f.upstreamOf("shop-prod-eu") != f.Latest(f.Spaces["shop"]).Name {
		t.Errorf("the rest is %s, and prod has upstream %s", phase, f.upstreamOf("shop-prod-eu"))
	}
}

// A Space created after the change has no revision without it, but is still rolled back.
func TestRollbackIncludesNewSpace(t *testing.T) {
	f := newFleet(t)
	good := f.upstreamOf("shop-prod-eu")
	f.change("broken")
	f.finish("broken")
	f.Add("shop-prod-young", "shop", 1, labels("Production"))
	f.rollBack("back", "broken")
	f.finish("back")
	if got := f.upstreamOf("shop-prod-young"); got != good {
		t.Errorf("it has upstream %s, want %s", got, good)
	}
}

// A change whose rollback was aborted is a valid rollback target. Orders that reuse a name are distinct.
func TestAbortedRollbackAndReusedName(t *testing.T) {
	f := newFleet(t)
	f.change("first")
	f.finish("first")
	first := f.upstreamOf("shop-dev")
	f.rollBack("back", "first")
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionAbort, By: "alice", Reason: "r"})
	f.finish("back")
	f.change("second")
	f.finish("second")
	f.rollBack("second-back", "second")
	f.finish("second-back")
	if got := f.upstreamOf("shop-dev"); got != first {
		t.Errorf("dev has upstream %s, want %s", got, first)
	}
	f.Orders = nil
	f.change("again")
	f.get("again").UID = "another"
	f.order = "again"
	f.run()
	f.Revisions[len(f.Revisions)-1].Labels[changev1alpha1.OrderUIDLabel] = "another"
	order := f.get("again")
	order.UID = "a third"
	if facts := f.Facts(order); len(facts.Drafts) != 0 {
		t.Errorf("it has the revisions of another order: %v", facts.Drafts)
	}
}

// A rollback completes even if the original order is deleted or replaced.
func TestRollbackOutlivesOriginalOrder(t *testing.T) {
	for name, after := range map[string]func(*fleet){
		"deleted":  func(*fleet) {},
		"replaced": func(f *fleet) { f.change("broken", func(spec *changev1alpha1.ChangeOrderSpec) { spec.PromoteTo = "" }) },
	} {
		f := newFleet(t)
		good := f.upstreamOf("shop-prod-eu")
		f.change("broken")
		f.finish("broken")
		f.rollBack("back", "broken")
		f.run()
		f.Orders = slices.DeleteFunc(f.Orders, func(order changev1alpha1.ChangeOrder) bool { return order.Name == "broken" })
		after(f)
		if phase := f.finish("back"); phase != changev1alpha1.PhaseComplete {
			t.Errorf("%s: the rollback is %s", name, phase)
		}
		if got := f.has("back"); got != "prod-eu prod-us staging dev shop" {
			t.Errorf("%s: %s were rolled back", name, got)
		}
		for _, space := range []string{"shop-dev", "shop-staging", "shop-prod-eu"} {
			if got := f.upstreamOf(space); got != good {
				t.Errorf("%s: %s has upstream %s, want %s", name, space, got, good)
			}
		}
	}
}
