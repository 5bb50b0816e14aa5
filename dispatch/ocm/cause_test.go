package ocm

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	workv1 "open-cluster-management.io/api/work/v1"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestAnswersCausesRequiresCapability(t *testing.T) {
	if answers, err := newHub(t).dispatcher().AnswersCauses(t.Context(), "dev-eu"); answers || err != nil {
		t.Errorf("got %v, %v", answers, err)
	}
}

func TestCauseIsTruncatedAndBoundToRevision(t *testing.T) {
	h := newHub(t)
	dispatcher := h.dispatcher()
	ask := func(revision string) Diagnosis {
		t.Helper()
		cause, err := dispatcher.Diagnose(t.Context(), types.NamespacedName{Namespace: "shop", Name: "shop"}, CauseQuery{"dev-eu", "shop-web", revision})
		if err != nil {
			t.Fatal(err)
		}
		return cause
	}
	ask("r1")
	works := &workv1.ManifestWorkList{}
	if err := h.api.List(t.Context(), works); err != nil || len(works.Items) != 1 {
		t.Fatalf("got %d works, %v", len(works.Items), err)
	}
	work := &works.Items[0]
	config := work.Spec.ManifestConfigs[0]
	id := config.ResourceIdentifier
	work.Status.ResourceStatus.Manifests = []workv1.ManifestCondition{{
		ResourceMeta: workv1.ManifestResourceMeta{Group: id.Group, Kind: "Observation", Namespace: id.Namespace, Name: id.Name},
		StatusFeedbacks: workv1.StatusFeedbackResult{Values: []workv1.FeedbackValue{{
			Name: config.FeedbackRules[0].JsonPaths[0].Name, Value: workv1.FieldValue{Type: workv1.String, String: ptr.To(strings.Repeat("x", 5000))},
		}, {
			Name: config.FeedbackRules[0].JsonPaths[1].Name, Value: workv1.FieldValue{Type: workv1.Boolean, Boolean: ptr.To(true)},
		}}},
	}}
	if err := h.api.Update(t.Context(), work); err != nil {
		t.Fatal(err)
	}
	if got := ask("r1"); len(got.Cause) != corev1alpha1.MaxCauseBytes || !got.CannotApply || h.writes != 1 {
		t.Errorf("got %d bytes and cannotApply %v after %d writes", len(got.Cause), got.CannotApply, h.writes)
	}
	if got := ask("r2"); got != (Diagnosis{}) {
		t.Errorf("the cause of r1 is reported for r2: %.20v", got)
	}
}
