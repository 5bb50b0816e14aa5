package packages

import (
	"fmt"
	"testing"

	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Without the admission policies, an invalid proposal fails once and is not retried.
func TestBlockedProposalIsNotRetried(t *testing.T) {
	revision := &v1alpha1.PackageRevision{Spec: v1alpha1.PackageRevisionSpec{Lifecycle: v1alpha1.Proposed}}
	revision.Generation = 2
	revision.Status = v1alpha1.PackageRevisionStatus{Lifecycle: v1alpha1.Draft, Resources: "a", Invalid: "a.yaml:1: Service web: the field spec is missing"}
	r := &Reconciler{}
	failure := r.runStep(t.Context(), revision, nextStep(revision))
	setConditions(revision, failure)
	if failure == nil || revision.Status.Lifecycle != v1alpha1.Draft || nextStep(revision) != stepNone {
		t.Errorf("got error %v, lifecycle %s and next step %d", failure, revision.Status.Lifecycle, nextStep(revision))
	}
}

// An oversized repository or an invalid commit does not change, and each refetch would cost disk space.
func TestPermanentGitErrorsAreNotRetried(t *testing.T) {
	for err, want := range map[error]bool{git.ErrTooLarge: true, git.ContentError{Err: git.ErrNotFound}: true, git.ErrBusy: false, git.ErrNotFound: false} {
		if reason := reasonOf(retriable(fmt.Errorf("git repository a %w", err))); isFinal(reason) != want {
			t.Errorf("%v: got %s", err, reason)
		}
	}
}

func TestMergeWarningsSurviveDraftEdits(t *testing.T) {
	status, rendered := &v1alpha1.PackageRevisionStatus{}, &v1alpha1.RenderStatus{}
	rendered.Result.Items = []v1alpha1.FunctionResult{{Image: "set-labels", Results: []v1alpha1.ResultItem{{Message: "of a function"}}}}
	if recordMergeWarnings(status, rendered); len(status.Conditions) != 0 {
		t.Errorf("function results set the conditions %v", status.Conditions)
	}
	upgraded := rendered.DeepCopy()
	upgraded.Result.Items = append(upgraded.Result.Items, v1alpha1.FunctionResult{
		Image: string(v1alpha1.TaskTypeUpgrade), Results: []v1alpha1.ResultItem{{Message: "it stays deleted", File: &v1alpha1.ResultFile{Path: "a.yaml"}}},
	})
	recordMergeWarnings(status, upgraded)
	if recordMergeWarnings(status, rendered); len(status.Conditions) != 1 || status.Conditions[0].Message != "a.yaml: it stays deleted" {
		t.Errorf("the conditions are %v", status.Conditions)
	}
}
