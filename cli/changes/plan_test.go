package changes

import (
	"testing"

	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

func TestStartCondition(t *testing.T) {
	stages := []v1alpha1.WorkflowStage{{Name: "dev"}, {Name: "prod", Prerequisites: []v1alpha1.Prerequisite{v1alpha1.PrerequisiteHealthy}, Approvals: 2}}
	for i, want := range []string{"at once", "when dev is healthy with it, and after 2 approvals"} {
		if got := startCondition(stages, i); got != want {
			t.Errorf("stage %s begins %s, want %s", stages[i].Name, got, want)
		}
	}
	if got := startCondition(stages[1:], 0); got != "after 2 approvals" {
		t.Errorf("the first stage begins %s", got)
	}
}
