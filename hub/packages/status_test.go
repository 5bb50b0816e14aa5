package packages

import (
	"fmt"
	"testing"

	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// On a hub without the admission policies, a proposal that cannot be is refused once, and not tried again and again.
func TestABlockedProposalIsRefusedOnce(t *testing.T) {
	revision := &v1alpha1.PackageRevision{Spec: v1alpha1.PackageRevisionSpec{Lifecycle: v1alpha1.Proposed}}
	revision.Generation = 2
	revision.Status = v1alpha1.PackageRevisionStatus{Lifecycle: v1alpha1.Draft, Resources: "a", Invalid: "a.yaml:1: Service web: the field spec is missing"}
	r := &Reconciler{}
	failure := r.take(t.Context(), revision, due(revision))
	judge(revision, failure)
	if failure == nil || revision.Status.Lifecycle != v1alpha1.Draft || due(revision) != stepNone {
		t.Errorf("it gives %v, is %s, and the next step is %d", failure, revision.Status.Lifecycle, due(revision))
	}
}

// What is too large stays so, and so does a commit. Fetching them again takes a lot of room each time.
func TestWhatStaysSoInGitIsNotTriedAgain(t *testing.T) {
	for err, want := range map[error]bool{git.ErrTooLarge: true, git.ContentError{Err: git.ErrNotFound}: true, git.ErrBusy: false, git.ErrNotFound: false} {
		if reason := reasonOf(retriable(fmt.Errorf("git repository a %w", err))); isFinal(reason) != want {
			t.Errorf("%v: got %s", err, reason)
		}
	}
}

func TestMergeWarningsOutlastLaterChangesOfTheDraft(t *testing.T) {
	status, rendered := &v1alpha1.PackageRevisionStatus{}, &v1alpha1.RenderStatus{}
	rendered.Result.Items = []v1alpha1.FunctionResult{{Image: "set-labels", Results: []v1alpha1.ResultItem{{Message: "of a function"}}}}
	if noteMergeWarnings(status, rendered); len(status.Conditions) != 0 {
		t.Errorf("the results of a function give %v", status.Conditions)
	}
	upgraded := rendered.DeepCopy()
	upgraded.Result.Items = append(upgraded.Result.Items, v1alpha1.FunctionResult{
		Image: string(v1alpha1.TaskTypeUpgrade), Results: []v1alpha1.ResultItem{{Message: "it stays deleted", File: &v1alpha1.ResultFile{Path: "a.yaml"}}},
	})
	noteMergeWarnings(status, upgraded)
	if noteMergeWarnings(status, rendered); len(status.Conditions) != 1 || status.Conditions[0].Message != "a.yaml: it stays deleted" {
		t.Errorf("the conditions are %v", status.Conditions)
	}
}
