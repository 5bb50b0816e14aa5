package packages

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/internal/packages/packagerevision"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

var catalog = &v1alpha1.Repository{ObjectMeta: metav1.ObjectMeta{Name: "catalog"}, Spec: v1alpha1.RepositorySpec{Git: &v1alpha1.GitRepository{Directory: "./apps/"}}}

// importedRevision returns the imported revision for a tag of the package web. Its commit ID is the tag's label.
func importedRevision(label string) v1alpha1.PackageRevision {
	revision := revisionForTag(catalog, "web", label)
	revision.Status = v1alpha1.PackageRevisionStatus{Lifecycle: v1alpha1.Published, Revision: numberInGit(revision), SelfLock: lockOf("", "", "", label)}
	if revision.Status.Resources = publishedName(revision); revision.Status.Revision > 0 {
		revision.Status.PublishTimestamp = &metav1.Time{}
	}
	return *revision
}

func TestCompareTags(t *testing.T) {
	references := map[string]string{"refs/heads/main": "a", "refs/tags/elsewhere/v1": "a", "refs/tags/apps/web/v1.0.0": "tag", "refs/tags/apps/web/v1.0.0^{}": "v1.0.0"}
	for _, tag := range []string{"web/v1", "web/v2", "web/v1.1", "web/v1.2.3-RC.1+b7", "web/sub/v2.0.0", "web/v0.9.0", "web/v3.0.0", "Web/v1.0.0", "web/latest", "web/v0", "v1.0.0"} {
		references["refs/tags/apps/"+tag] = "v1"
	}
	// A user's revision that looks like a version.
	lookalike := revisionForTag(catalog, "web", "v3.0.0")
	lookalike.Spec.Approval = &v1alpha1.Approval{By: "bob"}
	report := compareTags(catalog, references, []v1alpha1.PackageRevision{importedRevision("v1"), importedRevision("v1.0.0"), importedRevision("v0.9.0"), *lookalike})
	var missing []string
	for _, revision := range report.missing {
		missing = append(missing, revision.Name+" "+packagerevision.Version(revision))
		if IsUnread(revision) != (packagerevision.Version(revision) == "") {
			t.Errorf("%s: Spaces must wait for numbered revisions only", revision.Name)
		}
	}
	slices.Sort(missing)
	want := []string{"catalog.web.sub.v2-0-0 v2.0.0", "catalog.web.v1-1 v1.1", "catalog.web.v1-2-3-rc-1-b7 v1.2.3-RC.1+b7", "catalog.web.v2 "}
	if diff := cmp.Diff(want, missing); diff != "" {
		t.Errorf("new revisions (-want +got)\n%s", diff)
	}
	var listed []string
	for _, warning := range report.warnings() {
		_, tags, _ := strings.Cut(warning, ": ")
		listed = append(listed, tags)
	}
	if diff := cmp.Diff([]string{"apps/web/v0.9.0", "apps/Web/v1.0.0", "apps/web/v3.0.0", "apps/v1.0.0, apps/web/latest, apps/web/v0"}, listed); diff != "" {
		t.Errorf("reported tags (-want +got)\n%s", diff)
	}
	for i := range 1000 {
		references[fmt.Sprint("refs/tags/apps/build-", i)] = "a"
	}
	if message := strings.Join(compareTags(catalog, references, nil).warnings(), ""); len(message) > 1000 || !strings.Contains(message, "and 993 more") {
		t.Errorf("many tags are reported as %q", message)
	}
}

func TestReplaceableCommits(t *testing.T) {
	unreadable := importedRevision("v3")
	unreadable.Status = v1alpha1.PackageRevisionStatus{Lifecycle: v1alpha1.Draft, Revision: 3, SelfLock: unreadable.Status.SelfLock}
	siblings := []v1alpha1.PackageRevision{importedRevision("v1"), importedRevision("v1.9.0"), importedRevision("v1.10.0"), importedRevision("v2"), unreadable}
	for source, want := range map[string]string{
		"catalog.web.v2": "[v2 v1] v1.10.0", "catalog.web.v1-10-0": "[v2 v1 v1.10.0] v1.9.0", "catalog.web.v1.9.0": "[v2 v1 v1.9.0] v1.10.0",
	} {
		draft := &v1alpha1.PackageRevision{Spec: v1alpha1.PackageRevisionSpec{Tasks: []v1alpha1.Task{{Edit: &v1alpha1.PackageEditTaskSpec{Source: v1alpha1.PackageRevisionRef{Name: source}}}}}}
		if commits, highest := replaceable(draft, siblings); fmt.Sprint(commits, " ", labelOf(highest)) != want {
			t.Errorf("an edit of %s: got %v and %s, want %s", source, commits, labelOf(highest), want)
		}
	}
	if commits, _ := replaceable(&v1alpha1.PackageRevision{}, nil); commits == nil {
		t.Error("a package without revisions may replace any tag")
	}
}
