package hubtarget

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/packages/hubset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

func TestMergePreservesUserPause(t *testing.T) {
	var live *unstructured.Unstructured
	apply := func(step string, spec map[string]any, wantPaused, wantDeclared bool) {
		desired := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
		desired.SetGroupVersionKind(changev1alpha1.GroupVersion.WithKind("Space"))
		desired.SetName("shop")
		live = merge(live, desired, client.ObjectKey{Namespace: "fleet", Name: "fleet"})
		space := &changev1alpha1.Space{}
		space.Annotations = live.GetAnnotations()
		if paused, _, _ := unstructured.NestedBool(live.Object, "spec", "paused"); paused != wantPaused || hubset.DeclaresPause(space) != wantDeclared {
			t.Errorf("%s: got %v", step, live.Object)
		}
	}
	apply("created", map[string]any{}, false, false)
	live.Object["spec"] = map[string]any{"paused": true}
	apply("paused by a user", map[string]any{"path": "prod"}, true, false)
	apply("resumed in git", map[string]any{"paused": false}, false, true)
	apply("paused in git", map[string]any{"paused": true}, true, true)
	apply("removed from git", map[string]any{}, false, false)
}
