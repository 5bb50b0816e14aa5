package operations

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// revisionsOf numbers revisions from 1. Each word is a commit, or the number of the revision that an undo has restored.
func revisionsOf(words string) (revisions []packagev1alpha1.PackageRevision) {
	for i, word := range strings.Fields(words) {
		revision := packagev1alpha1.PackageRevision{ObjectMeta: metav1.ObjectMeta{UID: types.UID(strconv.Itoa(i + 1))}}
		revision.Status.Revision, revision.Spec.Tasks = int64(i+1), make([]packagev1alpha1.Task, 1)
		if _, err := strconv.Atoi(word); err == nil {
			revision.Annotations = map[string]string{packagev1alpha1.RestoresAnnotation: word}
		} else {
			revision.Spec.Commit = &packagev1alpha1.Commit{ID: word}
		}
		revisions = append(revisions, revision)
	}
	return revisions
}

func TestChooseRevision(t *testing.T) {
	for _, tc := range []struct {
		revisions, released string
		to                  int64
		want                string
	}{
		{"a b c", "3", 0, "chosen 2"}, {"a b c", "3", 1, "chosen 1"}, {"a b c", "", 0, "chosen 2"},
		{"a b c", "1", 0, "chosen 1"}, // 2 has never run
		{"a b c", "3", 3, "newest one"}, {"a b c", "3", 7, "no revision 7"}, {"a", "1", 0, "before revision 1"},
	} {
		space := &changev1alpha1.Space{Status: changev1alpha1.SpaceStatus{Release: &changev1alpha1.Release{UID: types.UID(tc.released)}}}
		chosen, err := chooseRevision(space, revisionsOf(tc.revisions), tc.to)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint("chosen ", chosen.Status.Revision)
		}
		if !strings.Contains(got, tc.want) {
			t.Errorf("%+v: got %s", tc, got)
		}
	}
}

func TestGitAdvice(t *testing.T) {
	space := &changev1alpha1.Space{Spec: changev1alpha1.SpaceSpec{Git: &changev1alpha1.GitSource{}}}
	for _, tc := range []struct {
		revisions string
		kept      int64
		want      string
	}{
		{"a b", 1, "git revert b|"}, {"a b c", 1, "git revert c b|"}, {"a b c", 2, "git log b..c"},
		{"a b 1 c", 3, "git revert c b|"}, // revision 3 has the content of a
		{"a a", 1, "No commit caused"},
		{"a b 1", 2, ""}, // back to what git has
	} {
		if got := strings.Join(gitAdvice(space, revisionsOf(tc.revisions), tc.kept), "|"); !strings.Contains(got, tc.want) || tc.want == "" && got != "" {
			t.Errorf("%+v: got %q", tc, got)
		}
	}
}

func TestReintroducingRevision(t *testing.T) {
	base := &changev1alpha1.Space{Spec: changev1alpha1.SpaceSpec{Git: &changev1alpha1.GitSource{}, AutomaticOrders: &changev1alpha1.AutomaticOrders{}}}
	original := &changev1alpha1.ChangeOrder{Status: changev1alpha1.ChangeOrderStatus{RevisionNumber: 2}}
	aborted := []changev1alpha1.ChangeOrder{{Status: changev1alpha1.ChangeOrderStatus{PackageRevisionUID: "3", Phase: changev1alpha1.PhaseAborted}}}
	got := [3]int64{
		reintroducingRevision(base, original, revisionsOf("a b"), nil), reintroducingRevision(base, original, revisionsOf("a b c"), nil), reintroducingRevision(base, original, revisionsOf("a b c"), aborted),
	}
	if got != [3]int64{0, 3, 0} {
		t.Errorf("got %v", got)
	}
}

func TestFreeName(t *testing.T) {
	long := strings.Repeat("x", 50)
	taken := []changev1alpha1.ChangeOrder{{ObjectMeta: metav1.ObjectMeta{Name: long[:45] + "-back"}}}
	if got := freeName(taken, long, "-back"); got != long[:43]+"-back-2" {
		t.Errorf("got %s", got)
	}
}

func TestReportDriftPause(t *testing.T) {
	type target = corev1alpha1.WorkflowRequestTarget
	running := target{Cluster: "a", Result: corev1alpha1.RequestRunning}
	for want, targets := range map[string][]target{
		"false <nil>":      {running},
		"true <nil>":       {running, {Cluster: "b", Result: corev1alpha1.RequestPending, Unreachable: true}},
		"too old":          {running, {Cluster: "b", Result: corev1alpha1.RequestRefused, Message: "its agent is too old"}},
		"no answer yet":    {running, {Cluster: "a", Result: corev1alpha1.RequestPending}},
		"is on no cluster": nil,
	} {
		if got := fmt.Sprint(Operator{}.reportDriftPause(&corev1alpha1.WorkflowRequest{Status: corev1alpha1.WorkflowRequestStatus{Targets: targets}})); !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
