package why

import (
	"strings"
	"testing"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestShowConflicts(t *testing.T) {
	order := &changev1alpha1.ChangeOrder{}
	order.Name, order.Status.Phase = "fix", changev1alpha1.PhaseWaiting
	order.Status.Held = []changev1alpha1.HeldSpace{{Space: "prod", Reason: condition.ReasonConflicts, PackageRevision: "draft"}}
	for count, suggests := range map[int32]bool{0: false, 1: true, 60: false} {
		revision := &packagev1alpha1.PackageRevision{Status: packagev1alpha1.PackageRevisionStatus{ConflictCount: count}}
		for range min(count, 50) {
			revision.Status.Conflicts = append(revision.Status.Conflicts, packagev1alpha1.Conflict{File: "s.yaml", Path: "data.size", Base: "small", Ours: "\x1b[2Jlarge"})
		}
		answer := ExplainOrder(order)
		answer.ShowConflicts(revision)
		if strings.Contains(answer.Next, "--conflict") != suggests || !strings.Contains(answer.Next, "retry fix --space prod") {
			t.Errorf("%d conflicts: the next command is %s", count, answer.Next)
		}
		shows := strings.Contains(answer.Because, "s.yaml data.size") && strings.Contains(answer.Because, "large") && strings.Contains(answer.Because, "(absent)")
		if shows != (count > 0) || strings.Contains(answer.Because, "\x1b") {
			t.Errorf("%d conflicts: got %q", count, answer.Because)
		}
	}
}
