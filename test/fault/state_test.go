package fault

import (
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// edits are what a person may do to the state of a workflow that is under way.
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

// What is under way was not recorded, so its notification may be sent once more. All else is found again by its identity.
func TestStateThatIsEditedByHandDoesNothingTwice(t *testing.T) {
	for _, running := range []bool{true, false} {
		name := "while the agent runs"
		if !running {
			name = "while no agent runs"
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLane(t)
			l.start()
			for _, edit := range edits {
				held := l.hold()
				l.create(l.wholeComponent(edit.name, "r1", "a"))
				held.await()
				if !running {
					testkit.Must(l.t, l.agent.Kill())
				}
				l.patchStatus(edit.name, edit.kind, edit.patch)
				held.letGo()
				if !running {
					l.start()
				}
				if edit.name == "lifecycle-removed" || edit.name == "status-removed" {
					l.wantHaltUntilRestart(edit.name)
				} else {
					l.awaitHealthy(edit.name, "r1")
					l.wantEffects(edit.name, "create", edit.name)
					l.wantTold(edit.name, "create", edit.name, 2)
				}
				l.wantDeleted(edit.name)
			}
		})
	}
}

// wantHaltUntilRestart is for a Component that no longer knows which change it is in. Nothing may run again until a user asks for that.
func (l *lane) wantHaltUntilRestart(name string) {
	l.t.Helper()
	l.awaitReason(name, condition.Ready, condition.ReasonStatusLost)
	if found := l.effects(name); found.Jobs["before"] != 1 || found.Jobs["behind"] != 0 || found.Release != "1 deployed" {
		l.t.Errorf("while %s waits for a decision: %s", name, pretty(found))
	}
	l.wantTold(name, "create", name, 1)
	l.patch(name, types.MergePatchType, fmt.Sprintf(`{"metadata":{"annotations":{%q:"restart/1"}}}`, corev1alpha1.WorkflowRequestAnnotation))
	l.awaitHealthy(name, "r1")
	if found := l.effects(name); found.Jobs["behind"] != 1 || found.Text != "A" {
		l.t.Errorf("after the restart of %s: %s", name, pretty(found))
	}
}

// wantDeleted deletes a whole Component, and demands that its delete event ran once and left nothing.
func (l *lane) wantDeleted(name string) {
	l.t.Helper()
	l.delete(name)
	l.awaitGone(name)
	left := l.effects(name)
	if left.Jobs["undo"] != 1 || left.Release != "" || len(left.Objects) > 0 {
		l.t.Errorf("after the deletion of %s: %s", name, pretty(left))
	}
	l.wantTold(name, "delete", "deletion", 1)
}
