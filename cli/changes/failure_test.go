package changes

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/intstr"

	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestHasFailed(t *testing.T) {
	for name, row := range map[string]struct {
		reason    string
		tolerated int32
		failed    bool
		next      string
	}{
		"unhealthy":       {condition.ReasonUnhealthy, 0, true, "retry fix -n"},
		"a conflict":      {condition.ReasonConflicts, 0, true, "retry fix --space prod -n"},
		"tolerated":       {condition.ReasonConflicts, 1, false, "retry fix --space prod -n"},
		"progressing":     {condition.ReasonProgressing, 0, false, "why space prod"},
		"a closed window": {condition.ReasonWindowClosed, 0, false, "why space prod"},
	} {
		order, tolerated := &v1alpha1.ChangeOrder{}, intstr.FromInt32(row.tolerated)
		order.Name, order.Status = "fix", v1alpha1.ChangeOrderStatus{
			Phase:    v1alpha1.PhaseWaiting,
			Workflow: &v1alpha1.PinnedWorkflow{WorkflowSpec: v1alpha1.WorkflowSpec{Stages: []v1alpha1.WorkflowStage{{Name: "live", MaxFailures: &tolerated}}}},
			Stages:   []v1alpha1.StageStatus{{Name: "live", Members: 2, Failed: 1}},
			Held:     []v1alpha1.HeldSpace{{Space: "prod", Stage: "live", Reason: row.reason, PackageRevision: "draft"}},
		}
		if HasFailed(order) != row.failed || !strings.Contains(Next(order), row.next) {
			t.Errorf("%s: failed: %t, next: %s", name, HasFailed(order), Next(order))
		}
		if order.Generation++; HasFailed(order) {
			t.Errorf("%s: a stale status counts as failed", name)
		}
	}
}
