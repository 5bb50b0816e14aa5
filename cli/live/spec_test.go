package live

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/gzipped"
	"wheelwright.dev/wheelwright/shared/sign"
)

func signed(t *testing.T, spec string) *corev1alpha1.Envelope {
	t.Helper()
	envelope, err := sign.NewRing().Sign(sign.Statement{Revision: "r1", Spec: gzipped.Encode([]byte(spec))})
	if err != nil {
		t.Fatal(err)
	}
	return envelope
}

func TestWholeSpec(t *testing.T) {
	broken := signed(t, `{"type":5}`)
	for name, c := range map[string]struct{ shown, want corev1alpha1.ComponentSpec }{
		"unsigned": {corev1alpha1.ComponentSpec{Type: "a"}, corev1alpha1.ComponentSpec{Type: "a"}},
		"from the hub": {
			corev1alpha1.ComponentSpec{Type: "a", Revision: "r1", Signed: signed(t, `{"type":"a","properties":{"n":9007199254740993},"traits":[{"type":"b"}]}`)},
			corev1alpha1.ComponentSpec{
				Type: "a", Revision: "r1", Properties: &runtime.RawExtension{Raw: []byte(`{"n":9007199254740993}`)}, Traits: []corev1alpha1.ComponentTrait{{Type: "b"}},
			},
		},
		"altered": {
			corev1alpha1.ComponentSpec{Type: "a", Properties: &runtime.RawExtension{Raw: []byte(`{"n":2}`)}, Signed: signed(t, `{"type":"a","properties":{"n":1}}`)},
			corev1alpha1.ComponentSpec{Type: "a", Properties: &runtime.RawExtension{Raw: []byte(`{"n":1}`)}},
		},
		"undecodable": {corev1alpha1.ComponentSpec{Type: "a", Signed: broken}, corev1alpha1.ComponentSpec{Type: "a", Signed: broken}},
	} {
		if diff := cmp.Diff(c.want, WholeSpec(c.shown)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestShowWholeKeepsLargeNumbers(t *testing.T) {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&corev1alpha1.Component{
		Spec: corev1alpha1.ComponentSpec{Type: "a", Signed: signed(t, `{"type":"a","properties":{"n":9007199254740993}}`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	component := &unstructured.Unstructured{Object: content}
	if err := ShowWhole(component); err != nil {
		t.Fatal(err)
	}
	shown, err := json.Marshal(component.Object["spec"])
	if want := `{"properties":{"n":9007199254740993},"type":"a"}`; err != nil || string(shown) != want {
		t.Errorf("got %s, %v, want %s", shown, err, want)
	}
}
