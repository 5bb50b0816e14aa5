package fault

import (
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// edits lists manual edits to the state of a running workflow.
var edits = []struct {
	name  string
	kind  types.PatchType
	patch string
}{
	{"run-removed", types.MergePatchType, `{"status":{"workflowRun":null}}`},
	{"run-emptied", types.JSONPatchType, `[{"op":"replace","path":"/status/workflowRun","value":{}}]`},
	{"run-unreadable", types.JSONPatchType, `[{"op":"replace","path":"/status/workflowRun","value":{"changeID":5}}]`},
	{"run-at-no-element", types.MergePatchType, `{"status":{"workflowRun":{"element":99}}}`},
	{"run-succeeded", types.MergePatchType, `{"status":{"workflowRun":{"phase":"succeeded"}}}`},
	{"lifecycle-removed", types.MergePatchType, `{"status":{"lifecycle":null}}`},
	{"state-replaced", types.MergePatchType, `{"status":{"workflow":{"job":["nonsense"]}}}`},
	{"status-removed", types.JSONPatchType, `[{"op":"replace","path":"/status","value":{}}]`},
}

// The running step is not recorded yet, so its notification may repeat. All other effects are rediscovered by their
// identity.
func TestEditedStatusRepeatsNoSteps(t *testing.T) {
	for _, running := range []bool{true, false} {
		name := "while the agent runs"
		if !running {
			name = "while no agent runs"
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := newTestEnv(t)
			e.start()
			for _, edit := range edits {
				held := e.hold()
				e.create(e.fullComponent(edit.name, "r1", "a"))
				held.await()
				if !running {
					testkit.Must(e.t, e.agent.Kill())
				}
				e.patchStatus(edit.name, edit.kind, edit.patch)
				held.resume()
				if !running {
					e.start()
				}
				if edit.name == "lifecycle-removed" || edit.name == "status-removed" {
					e.wantHaltUntilRestart(edit.name)
				} else {
					e.awaitHealthy(edit.name, "r1")
					e.wantEffects(edit.name, "create", edit.name)
					e.wantNotified(edit.name, "create", edit.name, 2)
				}
				e.wantDeleted(edit.name)
			}
		})
	}
}

// wantHaltUntilRestart checks that a Component that lost its lifecycle status runs nothing until a user restarts it.
func (e *testEnv) wantHaltUntilRestart(name string) {
	e.t.Helper()
	e.awaitReason(name, condition.Ready, condition.ReasonStatusLost)
	if got := e.effects(name); got.Jobs["before"] != 1 || got.Jobs["behind"] != 0 || got.Release != "1 deployed" {
		e.t.Errorf("while %s waits for a decision: %s", name, pretty(got))
	}
	e.wantNotified(name, "create", name, 1)
	e.patch(name, types.MergePatchType, fmt.Sprintf(`{"metadata":{"annotations":{%q:"restart/1"}}}`, corev1alpha1.WorkflowRequestAnnotation))
	e.awaitHealthy(name, "r1")
	if got := e.effects(name); got.Jobs["behind"] != 1 || got.Text != "A" {
		e.t.Errorf("after the restart of %s: %s", name, pretty(got))
	}
}

// wantDeleted deletes a fullComponent, and checks that its delete workflow ran once and left nothing.
func (e *testEnv) wantDeleted(name string) {
	e.t.Helper()
	e.delete(name)
	e.awaitGone(name)
	left := e.effects(name)
	if left.Jobs["undo"] != 1 || left.Release != "" || len(left.Objects) > 0 {
		e.t.Errorf("after the deletion of %s: %s", name, pretty(left))
	}
	e.wantNotified(name, "delete", "deletion", 1)
}
