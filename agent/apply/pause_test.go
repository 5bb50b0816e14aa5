package apply

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestKeepDrift(t *testing.T) {
	owner := object.Owner{Namespace: "shop", Name: "web", UID: "web"}
	live := func(ownedBy object.Owner, hash string) *unstructured.Unstructured {
		obj := &unstructured.Unstructured{}
		obj.SetLabels(map[string]string{corev1alpha1.ComponentUIDLabel: string(ownedBy.UID)})
		obj.SetAnnotations(map[string]string{corev1alpha1.AppliedHashAnnotation: hash})
		return obj
	}
	paused, delivered := Object{Hash: "a", KeepsDrift: true}, Object{Hash: "a", KeepsDrift: true, WasDelivered: true}
	for name, tc := range map[string]struct {
		desired Object
		last    string
		live    *unstructured.Unstructured
		kept    bool
	}{
		"edited":                    {paused, "a", live(owner, "a"), true},
		"replaced without the hash": {paused, "a", live(owner, ""), true},
		"edited, after a restart":   {paused, "", live(owner, "a"), true},
		"deleted":                   {paused, "a", nil, true},
		"deleted, after a restart":  {delivered, "", nil, true},
		"not paused":                {Object{Hash: "a"}, "a", live(owner, "a"), false},
		"new":                       {paused, "", nil, false},
		"rendered differently":      {delivered, "b", live(owner, "b"), false},
		"changed during a restart":  {delivered, "", live(owner, "b"), false},
		"of another Component":      {paused, "a", live(object.Owner{Namespace: "shop", Name: "db", UID: "db"}, "a"), false},
	} {
		state, kept := keepDrift(owner, tc.desired, applied{hash: tc.last}, tc.live, false)
		if kept != tc.kept || state.Unrepaired != (kept && tc.live == nil) {
			t.Errorf("%s: got %t, %+v", name, kept, state)
		}
	}
}
