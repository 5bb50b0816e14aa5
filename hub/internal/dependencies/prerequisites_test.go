package dependencies

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"wheelwright.dev/wheelwright/hub/rollout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// revisions has one published revision for each letter, which is its commit. An upper-case letter is a draft.
func revisions(commits string) (all []packagev1alpha1.PackageRevision) {
	for i, commit := range strings.Split(commits, "") {
		var revision packagev1alpha1.PackageRevision
		revision.UID, revision.Spec.Commit = types.UID(commit), &packagev1alpha1.Commit{ID: strings.ToLower(commit)}
		if commit == revision.Spec.Commit.ID {
			revision.Status.Revision, revision.Status.PublishTimestamp = int64(i+1), &metav1.Time{}
		}
		all = append(all, revision)
	}
	return all
}

func TestDependentWaitsOnlyForSharedCommits(t *testing.T) {
	for name, test := range map[string]struct {
		dependency, dependent history
		want                  string
	}{
		"dependent is ahead":                {history{revisions("ab"), 1}, history{revisions("ab"), 2}, "b"},
		"dependent skipped the commit":      {history{revisions("ab"), 1}, history{revisions("abc"), 3}, "b"},
		"the commit is being published":     {history{revisions("aB"), 1}, history{revisions("ab"), 2}, "b"},
		"both have it":                      {history{revisions("abc"), 3}, history{revisions("ab"), 2}, ""},
		"neither has it":                    {history{revisions("ab"), 1}, history{revisions("ab"), 1}, ""},
		"a hotfix passes another's soak":    {history{revisions("ab"), 1}, history{revisions("ac"), 2}, ""},
		"new chart match, same commit":      {history{revisions("aa"), 1}, history{revisions("a"), 1}, ""},
		"the dependent does not follow git": {history{revisions("ab"), 1}, history{}, ""},
	} {
		if got := test.dependency.lacks(test.dependent); got != test.want {
			t.Errorf("%s: it waits for %q, want %q", name, got, test.want)
		}
	}
}

func TestSpaceNotReadyUntilReleased(t *testing.T) {
	for want, test := range map[string]struct {
		release   *changev1alpha1.Release
		published string
	}{
		"no published revision":   {},
		"not released revision 1": {published: "a"},
		"not released revision 2": {&changev1alpha1.Release{UID: "a", Generation: 2}, "ab"},
		"its last edit":           {&changev1alpha1.Release{UID: "a", Generation: 1}, "a"},
		"":                        {&changev1alpha1.Release{UID: "b", Generation: 2}, "ab"},
	} {
		space := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Generation: 2}, Status: changev1alpha1.SpaceStatus{Release: test.release}}
		if got := obstacleOf(space, revisions(test.published), ""); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestCrossNamespaceMessagesAreRedacted(t *testing.T) {
	to := reference{"Space", types.NamespacedName{Namespace: "platform", Name: "operator"}}
	absent := resolution{}.prerequisite(to, false, false)
	present := resolution{exists: true, providers: []rollout.Provider{{Obstacle: ": private"}}}.prerequisite(to, false, false)
	for _, message := range []string{absent.Missing, present.Missing, present.Unready, present.Providers[0].Obstacle} {
		if message != "waiting for Space platform/operator, which is missing or not ready on this cluster" {
			t.Errorf("a tenant reads %q", message)
		}
	}
}
