package fault

import (
	"context"
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// install creates a definition with a name that is unique to the test.
func (e *testEnv) install(template, workflow string) *corev1alpha1.ComponentDefinition {
	e.t.Helper()
	installed := &corev1alpha1.ComponentDefinition{}
	installed.Name = e.ns + "-plain"
	installed.Spec.Files = definitionOf("plain", template, workflow).Files
	e.create(installed)
	e.t.Cleanup(func() { e.check(client.IgnoreNotFound(shared.client.Delete(context.Background(), installed))) })
	return installed
}

func (e *testEnv) awaitReason(name, typ, reason string) {
	e.t.Helper()
	e.eventually(fmt.Sprintf("%s has %s with reason %s", name, typ, reason), func() string {
		component := e.get(name)
		got := meta.FindStatusCondition(component.Status.Conditions, typ)
		if got == nil || got.Reason != reason || got.ObservedGeneration != component.Generation {
			return pretty(component.Status)
		}
		return ""
	})
}

func TestMissingOrInvalidDefinitionKeepsObjects(t *testing.T) {
	t.Parallel()
	const undo = `workflow: delete: [{type: "run-job", name: "undo", properties: {image: "tool:1", command: ["undo"]}}]`
	e := newTestEnv(t)
	e.start()
	installed := e.install(plain, undo)
	standalone := func(name string) {
		component := e.component(name, "", plainDefinition, text("a"))
		component.Spec.Type, component.Spec.DefinitionSnapshot = installed.Name, nil
		e.create(component)
		e.awaitReason(name, condition.Ready, condition.ReasonReady)
	}
	for _, name := range []string{"stays", "goes-without", "goes-with-broken"} {
		standalone(name)
	}
	before := e.uid("stays-config")

	testkit.Must(e.t, shared.client.Delete(t.Context(), installed))
	e.awaitReason("stays", condition.Rendered, condition.ReasonDefinitionNotFound)
	e.restart()
	e.patch("stays", types.MergePatchType, `{"spec":{"properties":{"text":"b"}}}`)
	e.awaitReason("stays", condition.Rendered, condition.ReasonDefinitionNotFound)
	e.wantPlain("stays", "a", "without its definition")
	e.delete("goes-without")
	e.awaitGone("goes-without")

	e.install("outputs: [{name: nothing}]", "")
	e.awaitReason("stays", condition.Rendered, condition.ReasonDefinitionInvalid)
	e.restart()
	e.awaitReason("stays", condition.Rendered, condition.ReasonDefinitionInvalid)
	e.wantPlain("stays", "a", "with a broken definition")
	e.delete("goes-with-broken")
	e.awaitGone("goes-with-broken")
	if jobs := len(e.jobs("goes-without")) + len(e.jobs("goes-with-broken")); jobs != 0 {
		t.Errorf("%d Jobs were created without a workflow", jobs)
	}

	fixed := &corev1alpha1.ComponentDefinition{}
	fixed.Name = installed.Name
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"files":{"template.cue":%q}}}`, plain))
	testkit.Must(e.t, shared.client.Patch(t.Context(), fixed, patch))
	e.awaitReason("stays", condition.Ready, condition.ReasonReady)
	e.wantPlain("stays", "b", "with its definition again")
	if e.uid("stays-config") != before {
		t.Error("the object was recreated")
	}
}
