package packages

import (
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// A revision is numbered once its predecessors are published or have failed permanently.
func TestNextNumber(t *testing.T) {
	now := metav1.Now()
	revision := func(workspace string, lifecycle v1alpha1.Lifecycle, status v1alpha1.PackageRevisionStatus) v1alpha1.PackageRevision {
		return v1alpha1.PackageRevision{
			ObjectMeta: metav1.ObjectMeta{Name: "blueprints.web." + workspace, UID: types.UID(workspace)},
			Spec:       v1alpha1.PackageRevisionSpec{WorkspaceName: workspace, Lifecycle: lifecycle}, Status: status,
		}
	}
	unreadable := v1alpha1.PackageRevisionStatus{Revision: 5}
	meta.SetStatusCondition(&unreadable.Conditions, metav1.Condition{Type: condition.Ready, Status: metav1.ConditionFalse, Reason: condition.ReasonTaskFailed})
	approved := v1alpha1.PackageRevisionStatus{Lifecycle: v1alpha1.Proposed, Resources: "a", Revision: 5}
	latest := revision("fourth", v1alpha1.Published, v1alpha1.PackageRevisionStatus{Lifecycle: v1alpha1.Published, Resources: "a", Revision: 4, PublishTimestamp: &now})
	mine := revision("mine", v1alpha1.Published, v1alpha1.PackageRevisionStatus{Lifecycle: v1alpha1.Proposed, Resources: "a"})
	for name, tc := range map[string]struct {
		other v1alpha1.PackageRevision
		want  int64 // 0 if it must wait
	}{
		"a draft":                             {revision("other", v1alpha1.Draft, v1alpha1.PackageRevisionStatus{Lifecycle: v1alpha1.Draft, Resources: "a"}), 5},
		"a stale copy of itself":              {revision("mine", v1alpha1.Published, approved), 5},
		"being published":                     {revision("other", v1alpha1.Published, approved), 0},
		"found in git":                        {revision("v5", v1alpha1.Published, v1alpha1.PackageRevisionStatus{}), 0},
		"found in git, older than the latest": {revision("v3", v1alpha1.Published, v1alpha1.PackageRevisionStatus{}), 5},
		"found in git, but unreadable":        {revision("v5", v1alpha1.Published, unreadable), 6},
	} {
		got, err := nextNumber(&mine, []v1alpha1.PackageRevision{latest, tc.other})
		if got != tc.want || (err != nil) != (tc.want == 0) {
			t.Errorf("%s: got %d, %v, want %d", name, got, err, tc.want)
		}
	}
}
