package dispatch

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// A query whose hash changes is written to every cluster again, so a new field of ObservationSpec must not appear in those that omit it.
func TestQueryFormatIsStable(t *testing.T) {
	asked := metav1.NewMicroTime(time.Date(2026, 1, 31, 10, 30, 0, 1234, time.FixedZone("", 3600)))
	for released, spec := range map[string]corev1alpha1.ObservationSpec{
		`{"question":"Alive","asked":"2026-01-31T09:30:00.000001Z"}`: {Question: corev1alpha1.QuestionAlive, Asked: &asked},
		`{"question":"Cause","component":{"namespace":"shop","name":"web","revision":"r1"}}`: {
			Question: corev1alpha1.QuestionCause, Component: &corev1alpha1.ObservedComponent{Namespace: "shop", Name: "web", Revision: "r1"},
		},
		`{"question":"Deployed","object":{"apiVersion":"a/v1","kind":"B","name":"c","specHash":"d"}}`: {
			Question: corev1alpha1.QuestionDeployed, Object: &corev1alpha1.ObservedObject{APIVersion: "a/v1", Kind: "B", Name: "c", SpecHash: "d"},
		},
	} {
		object := &unstructured.Unstructured{}
		err := object.UnmarshalJSON([]byte(`{"apiVersion":"core.wheelwright.dev/v1alpha1","kind":"Observation",` +
			`"metadata":{"namespace":"agent","name":"query"},"spec":` + released + `}`))
		if err != nil {
			t.Fatal(err)
		}
		want, err := NewSignedContent(object, corev1alpha1.GroupVersion.WithResource("observations"))
		if err != nil {
			t.Fatal(err)
		}
		got, err := NewQuery("agent", "query", spec)
		if err != nil {
			t.Fatal(err)
		}
		if got.Hash() != want.Hash() || got.WorkName() != want.WorkName() {
			t.Errorf("got %v, want the spec %s", got.object, released)
		}
	}
}
