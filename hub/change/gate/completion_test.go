package gate_test

import (
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/hub/change/gate"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func inScope(spaces ...string) func(*changev1alpha1.ChangeOrderSpec) {
	return func(spec *changev1alpha1.ChangeOrderSpec) { spec.InScopeSpaces = spaces }
}

func TestOrderReportsMergeWarnings(t *testing.T) {
	f := newFleet(t)
	f.change("change")
	f.run()
	for i := range f.Revisions {
		f.Revisions[i].Status.Conditions = append(f.Revisions[i].Status.Conditions, metav1.Condition{Type: condition.MergeWarnings, Message: "it stays deleted"})
	}
	if got := f.run().Warnings; len(got) != 2 || !contains(got[0], "Space shop-dev") || !contains(got[1], "shop-staging.r2) warns: it stays deleted") {
		t.Errorf("warnings = %q", got)
	}
}

func TestOrderCompletesAtEndOfScope(t *testing.T) {
	f := newFleet(t)
	f.change("change", inScope("shop-dev"))
	f.expect("dev is not proven", f.run(), "dev", "all stages in scope have the change; waiting for Space shop-dev")
	f.Pass(time.Hour)
	decision := f.run()
	want := []string{"stage staging is skipped: spec.inScopeSpaces leaves out shop-staging", "stage prod is skipped: spec.inScopeSpaces leaves out shop-prod-eu, shop-prod-us"}
	if decision.Phase != changev1alpha1.PhaseComplete || !slices.Equal(decision.Warnings, want) {
		t.Errorf("phase = %s, warnings = %q", decision.Phase, decision.Warnings)
	}
	f.change("next")
	if phase := f.finish("next"); phase != changev1alpha1.PhaseComplete {
		t.Errorf("the next order is %s", phase)
	}
}

// A scope cannot bypass the stages that prove a change.
func TestScopeCannotSkipStage(t *testing.T) {
	f := newFleet(t)
	f.change("change", inScope("shop-dev", "shop-prod-eu"))
	f.expect("staging is not in scope", f.run(), "dev", "spec.inScopeSpaces leaves out shop-staging. Abort the order and create one with a wider scope, or skip the stage: wheel changeorder approve change --stage staging --force")
}

func TestNoOpWarnings(t *testing.T) {
	f := newFleet(t)
	f.create("early")
	if decision := f.run(); decision.Phase != changev1alpha1.PhaseComplete || !contains(decision.Message, "it changed nothing") || len(decision.Warnings) != 1 {
		t.Errorf("phase = %s: %s, warnings = %q", decision.Phase, decision.Message, decision.Warnings)
	}
	f.change("change").Spec.PromoteTo = "prd"
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionApprove, Stage: "live", By: "carol"})
	decision := f.run()
	f.expect("a typo", decision, "", "spec.promoteTo names stage prd, which ChangeWorkflow simulated does not have: choose one of base, dev, staging, prod")
	if !slices.Equal(decision.Warnings, []string{"decision 1 has no effect: ChangeWorkflow simulated has no stage live"}) {
		t.Errorf("warnings = %q", decision.Warnings)
	}
}

// Neither completing nor being deleted lifts a stop from the clusters that still wait for the change.
func TestStoppedOrderStaysStopped(t *testing.T) {
	f := newFleet(t)
	f.change("change")
	f.run()
	f.Pass(time.Hour)
	f.run()
	f.get("change").Spec.Paused = true
	f.Pass(time.Hour)
	if decision := f.run(); decision.Phase != changev1alpha1.PhaseWaiting || gate.Stopped(f.get("change")) == "" {
		t.Errorf("paused, phase = %s: %s", decision.Phase, decision.Message)
	}
	f.get("change").Spec.Paused = false
	f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionAbort, By: "alice", Reason: "r"})
	if gate.Stopped(f.get("change")) == "" {
		t.Error("it is not stopped until its status says so")
	}
}
