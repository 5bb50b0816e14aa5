package gate_test

import (
	"testing"

	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/hub/change/gate"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

func TestUnchangedStageSkipsSoak(t *testing.T) {
	for name, tc := range map[string]struct {
		afterAbort     bool
		unchangedSince int64
		waitsFor       changev1alpha1.WaitingFor
	}{
		"changed":                          {false, 0, changev1alpha1.WaitingForSoak},
		"unchanged":                        {false, 1, changev1alpha1.WaitingForApproval},
		"changed by an order that aborted": {true, 2, changev1alpha1.WaitingForSoak},
		"changed by neither order":         {true, 1, changev1alpha1.WaitingForApproval},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t)
			prod := &f.workflow.Stages[3]
			prod.Soak, prod.Approvals, prod.Checks = minutes(600), 1, []changev1alpha1.Check{{Name: "errors", Query: "errors", Max: ptr.To(1.0)}}
			if tc.afterAbort {
				f.order = "earlier"
				f.change("earlier")
				f.settle()
				f.decide(changev1alpha1.Decision{Type: changev1alpha1.DecisionAbort, By: "bob"})
				f.run()
			}
			f.order = "change"
			f.change("change")
			f.settle()
			f.Spaces["shop-staging"].Status.Release.UnchangedSince = tc.unchangedSince
			if got := f.run(); got.WaitingFor != tc.waitsFor {
				t.Errorf("it waits for %s: %s", got.WaitingFor, got.Message)
			}
			f.set("shop-staging", failed)
			if got := f.run(); got.WaitingFor != changev1alpha1.WaitingForPrerequisites {
				t.Errorf("with an unhealthy stage, it waits for %s: %s", got.WaitingFor, got.Message)
			}
		})
	}
}

func TestUnchangedLastStageSkipsFinalSoak(t *testing.T) {
	f := newFleet(t)
	f.workflow.Final.Soak = minutes(600)
	f.change("change")
	f.settle()
	for i, name := range []string{"shop-prod-eu", "shop-prod-us"} {
		f.Spaces[name].Status.Release.UnchangedSince = 1
		if got := f.run(); (got.Phase == changev1alpha1.PhaseComplete) != (i == 1) {
			t.Errorf("with %d unchanged Spaces, it is %s: %s", i+1, got.Phase, got.Message)
		}
	}
}

func TestOwnedVariantKeepsGate(t *testing.T) {
	f := newFleet(t)
	base, variant := f.Spaces["shop"], f.Spaces["shop-staging"]
	variant.Annotations, variant.Labels = map[string]string{changev1alpha1.OwnedByAnnotation: "shop"}, nil
	f.workflow.Stages[2].WhereSpace, f.workflow.Stages[2].Target = "", &changev1alpha1.StageTarget{}
	f.enforce()
	if !variant.IsProtected() || variant.Status.Protection.Stage != "staging" {
		t.Fatalf("its protection is %+v", variant.Status.Protection)
	}
	base.Spec.Workflow = nil
	if got := gate.Protect(variant, f.Spaces, true); got == nil || !got.Gated {
		t.Errorf("without its stage, its protection is %+v", got)
	}
}
