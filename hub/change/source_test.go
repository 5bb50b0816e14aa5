package change_test

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/changes"
	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/wheel/deploy"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/simulated"
)

// gitFixture is an ordinary repository that the Space shop of a team follows.
type gitFixture struct {
	*team
	server  *gitserver.Server
	url     string
	files   content.Files
	fetches int
}

func newGitFixture(t *testing.T) *gitFixture {
	f := &gitFixture{team: newTeam(t), files: content.Files{}}
	f.server, f.url, _ = f.git()
	return f
}

// commit adds or replaces files, and returns the commit.
func (f *gitFixture) commit(subject string, files content.Files) string {
	f.Helper()
	maps.Copy(f.files, files)
	commit, err := f.server.Commit(f.Context(), "old", subject, f.files)
	testkit.Must(f, err)
	return commit
}

func greet(greeting string) content.Files {
	return content.Files{"deploy/settings.yaml": settings("shop", greeting)["settings.yaml"]}
}

// base is a Space that fetches only when it is asked to.
func (f *gitFixture) base() *changev1alpha1.Space {
	return &changev1alpha1.Space{ObjectMeta: f.named("shop"), Spec: changev1alpha1.SpaceSpec{
		Package: changev1alpha1.SpacePackage{Repository: "shop", Name: "shop"},
		Git:     &changev1alpha1.GitSource{Repo: f.url, Directory: "deploy", Poll: &metav1.Duration{Duration: time.Hour}},
	}}
}

func (f *gitFixture) variant(name string) *changev1alpha1.Space {
	return &changev1alpha1.Space{ObjectMeta: f.named(name), Spec: changev1alpha1.SpaceSpec{
		Package: changev1alpha1.SpacePackage{Repository: "shop", Name: name}, Upstream: "shop", CloneUpstream: true,
		Target: &corev1alpha1.ApplicationPlacement{Clusters: simulated.Names(1)},
	}}
}

func (f *gitFixture) patch(as changes.Hub, object client.Object, patch string) error {
	return as.Client.Patch(f.Context(), object, client.RawPatch(types.MergePatchType, []byte(patch)))
}

// fetch triggers a fetch, as a user who may not approve, and waits for a message.
func (f *gitFixture) fetch(message string) *changev1alpha1.Space {
	f.Helper()
	f.fetches++
	testkit.Must(f, f.patch(f.alice, f.base(), fmt.Sprintf(`{"metadata": {"annotations": {%q: "%d"}}}`, changev1alpha1.FetchAnnotation, f.fetches)))
	var space *changev1alpha1.Space
	testkit.Eventually(f, waitTimeout, func() string {
		if space = f.awaitSpace("shop", condition.SourceReady, message); space.Status.Git.LastHandledFetch != fmt.Sprint(f.fetches) {
			return "the fetch is not handled"
		}
		return ""
	})
	return space
}

func (f *gitFixture) awaitRelease(name string, number int64) (space *changev1alpha1.Space) {
	f.Helper()
	testkit.Eventually(f, waitTimeout, func() string {
		if space = f.awaitSpace(name, condition.Ready, ""); space.Status.Release == nil || space.Status.Release.Revision != number {
			return fmt.Sprintf("Space %s has not released revision %d: %+v", name, number, space.Status)
		}
		return ""
	})
	return space
}

// awaitRevisions waits until the base has exactly these revisions, each as its number and lifecycle.
func (f *gitFixture) awaitRevisions(want string) {
	f.Helper()
	testkit.Eventually(f, waitTimeout, func() string {
		all, got := &packagev1alpha1.PackageRevisionList{}, []string(nil)
		testkit.Must(f, f.admin.Client.List(f.Context(), all, client.InNamespace(f.namespace), client.MatchingFields{"spec.packageName": "shop"}))
		for _, revision := range all.Items {
			got = append(got, fmt.Sprint(revision.Status.Revision, revision.Status.Lifecycle))
		}
		if slices.Sort(got); strings.Join(got, " ") != want {
			return fmt.Sprintf("the revisions are %v, want %s", got, want)
		}
		return ""
	})
}

func TestSpaceFollowsBranch(t *testing.T) {
	f := newGitFixture(t)
	first := f.commit("Add the shop", greet("hello"))
	space := f.base()
	space.Spec.Target, space.Spec.Git.RevisionHistoryLimit = &corev1alpha1.ApplicationPlacement{Clusters: simulated.Names(1)}, 2
	testkit.Must(f, f.bob.Client.Create(t.Context(), space))
	space = f.awaitSpace("shop", condition.SourceReady, "is published as revision 1")
	revision, err := f.admin.Get(t.Context(), space.Status.Git.PackageRevision)
	testkit.Must(f, err)
	if commit := revision.Spec.Commit; commit.ID != first || commit.Subject != "Add the shop" || commit.Author != "test <test@example.com>" {
		t.Errorf("the revision records %+v", commit)
	}

	unrelated := f.commit("Edit the code", content.Files{"main.go": "package main"})
	f.fetch(unrelated[:7] + " of main is published as revision 1")
	f.commit("Break the syntax", content.Files{"deploy/settings.yaml": "kind: ["})
	f.fetch("revision 1 stays")
	f.commit("Break the schema", content.Files{"deploy/settings.yaml": "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: many}}"})
	f.fetch("spec.replicas")
	f.commit("Encrypt it", content.Files{"deploy/settings.yaml": "{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {password: 'ENC[AES256_GCM,data:AAAA,type:str]'}}"})
	f.fetch("settings.yaml:1 is encrypted with SOPS")
	f.commit("Fix it", greet("hi"))
	space = f.fetch("is published as revision 2")
	f.awaitRevisions("1Published 2Published")

	// A revision that a user publishes, such as a rollback, stays until the content changes in git.
	f.edit("shop", strings.TrimPrefix(space.Status.Git.PackageRevision, "shop.shop."), "hotfix", "urgent")
	f.fetch("revision 3 is not from git")
	f.commit("Greet as at first", greet("hello"))
	testkit.Must(f, f.patch(f.bob, f.base(), `{"spec": {"git": {"poll": "1s"}}}`))
	f.awaitSpace("shop", condition.SourceReady, "is published as revision 4")
	f.commit("Greet again", greet("polled"))
	f.awaitSpace("shop", condition.SourceReady, "is published as revision 5")
	f.awaitRevisions("3Published 4Published 5Published")

	testkit.Must(f, os.Rename(f.server.Dir("old"), f.server.Dir("moved")))
	f.awaitSpace("shop", condition.SourceReady, "revision 5 stays")
	f.awaitRelease("shop", 5)
	if got := f.greeting("shop"); got != "polled" {
		t.Errorf("the Space delivers %q", got)
	}
}

func TestSourceRequiresApprovePermission(t *testing.T) {
	f := newGitFixture(t)
	f.commit("Add the shop", greet("hello"))
	refused := func(err error, message string) {
		t.Helper()
		if !apierrors.IsForbidden(err) && !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), message) {
			t.Fatalf("got %v, want a refusal with %q", err, message)
		}
	}
	testkit.Must(f, f.patch(f.admin, &packagev1alpha1.Repository{ObjectMeta: f.named("shop")}, `{"spec": {"approvalPolicy": "SecondPerson"}}`))
	testkit.Eventually(f, waitTimeout, func() string { // admission has a cache of its own
		if err := f.bob.Client.Create(t.Context(), f.base(), client.DryRunAll); !strings.Contains(fmt.Sprint(err), "set spec.proposedBy") {
			return fmt.Sprint("a source without a proposer: got ", err)
		}
		return ""
	})
	space, variant := f.base(), f.variant("shop-dev")
	space.Spec.ProposedBy, variant.Spec.ProposedBy = "alice", "alice"
	refused(f.alice.Client.Create(t.Context(), space), "packagerevisions/approval")
	refused(f.alice.Client.Create(t.Context(), variant), "packagerevisions/approval")
	refused(f.bob.Client.Create(t.Context(), space), "spec.proposedBy must be")
	space.Spec.ProposedBy = "bob"
	testkit.Must(f, f.bob.Client.Create(t.Context(), space))
	refused(f.patch(f.alice, f.base(), `{"spec": {"git": {"branch": "mine"}}}`), "packagerevisions/approval")
	refused(f.patch(f.bob, f.base(), `{"spec": {"git": {"secretRef": {"name": "admin"}}}}`), "cannot use the Secret")
	refused(f.patch(f.bob, f.base(), `{"spec": {"git": {"commitStatus": {"provider": "GitHub", "secretRef": {"name": "admin"}}}}}`), "cannot use the Secret admin")
	refused(f.patch(f.bob, f.base(), `{"spec": {"git": {"dependencies": {"credentials": [{"url": "https://example.com", "secretRef": {"name": "admin"}}]}}}}`), "cannot use the Secret admin")
	refused(f.patch(f.bob, f.base(), `{"spec": {"git": {"repo": "https://bob:secret@git.example.com/shop"}}}`), "must not contain a password")

	f.awaitSpace("shop", condition.SourceReady, "waits for approval")
	second := f.commit("Greet otherwise", greet("hi"))
	space = f.fetch(second[:7] + " of main: it is proposed")
	f.awaitRevisions("0Proposed")
	revision, err := f.admin.Get(t.Context(), space.Status.Git.PackageRevision)
	testkit.Must(f, err)

	// Users cannot make the hub approve other files.
	testkit.Must(f, f.patch(f.alice, revision, `{"spec": {"lifecycle": "Draft"}}`))
	f.awaitSpace("shop", condition.SourceReady, "was rejected")
	refused(f.patch(f.alice, revision, `{"spec": {"resources": "push-mine"}}`), "cannot be changed")
	refused(f.patch(f.alice, revision, `{"spec": {"commit": {"author": "carol"}}}`), "only the hub sets")
	refused(f.patch(f.alice, revision, `{"metadata": {"labels": {"`+changev1alpha1.SourceLabel+`": null}}}`), "only the hub sets")

	f.commit("Greet politely", greet("welcome"))
	revision, err = f.admin.Get(t.Context(), f.fetch("waits for approval").Status.Git.PackageRevision)
	testkit.Must(f, err)
	approve := func(as changes.Hub, user string) error {
		return f.patch(as, revision, fmt.Sprintf(`{"spec": {"lifecycle": "Published", "approval": {"by": %q, "resources": %q}}}`, user, revision.Status.Resources))
	}
	refused(approve(f.bob, "bob"), "second person")
	testkit.Must(f, approve(f.newUser("carol", rbacv1.PolicyRule{
		APIGroups: []string{"package.wheelwright.dev"}, Resources: []string{"packagerevisions", "packagerevisions/approval"}, Verbs: []string{"*"},
	}), "carol"))
	f.awaitSpace("shop", condition.SourceReady, "is published as revision 1")
}

func TestVariantsCloneTaggedChart(t *testing.T) {
	f := newGitFixture(t)
	for _, name := range []string{"shop-dev", "shop-prod"} { // before their upstream exists
		testkit.Must(f, f.bob.Client.Create(t.Context(), f.variant(name)))
	}
	tagged := f.commit("Add the chart", content.Files{"deploy/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}"})
	_, err := f.server.Git(t.Context(), "old", "tag", "--annotate", "--message", "1.0.0", "v1.0.0")
	testkit.Must(f, err)
	f.commit("Prepare the next version", content.Files{"deploy/values.yaml": "replicas: 2"})
	space := f.base()
	space.Spec.Git.Semver = "1.x"
	testkit.Must(f, f.bob.Client.Create(t.Context(), space))
	f.awaitSpace("shop", condition.SourceReady, tagged[:7]+" of v1.0.0 is published as revision 1")
	for _, name := range []string{"shop-dev", "shop-prod"} {
		f.awaitSpace(name, condition.SourceReady, "is published")
		if objects := f.awaitRelease(name, 1).Status.Objects; len(objects) != 1 || objects[0].Name != name {
			t.Errorf("Space %s has released %+v", name, objects)
		}
	}
}

func TestDeployFollowsGit(t *testing.T) {
	f := newGitFixture(t)
	f.commit("Add the shop", greet("hello"))
	run := func(d deploy.Deployment) error {
		d.Hub, d.Name, d.Repository, d.Report = f.admin.Hub, "shop", "shop", func(string) {}
		d.DeletionProtection = ptr.To(false) // simulated agents do not list that capability
		outcome, err := d.Run(t.Context())
		if err == nil && outcome != rollouts.Healthy {
			t.Fatalf("the outcome is %s", outcome)
		}
		return err
	}
	testkit.Must(f, run(deploy.Deployment{Git: &deploy.Git{Repo: f.url, Directory: "deploy", Poll: time.Hour}, Target: &corev1alpha1.ApplicationPlacement{Clusters: simulated.Names(1)}}))
	f.commit("Greet otherwise", greet("hi"))
	testkit.Must(f, run(deploy.Deployment{Git: &deploy.Git{Repo: f.url}}))
	if got := f.greeting("shop"); got != "hi" {
		t.Errorf("the Space delivers %q", got)
	}
	for message, d := range map[string]deploy.Deployment{
		"push a commit there": {Files: settings("shop", "local")},
		"has no branch next":  {Git: &deploy.Git{Repo: f.url, Branch: "next"}},
	} {
		if err := run(d); !strings.Contains(fmt.Sprint(err), message) {
			t.Errorf("got %v, want %q", err, message)
		}
	}
}

func TestClearedExecutableBitReachesGit(t *testing.T) {
	f := newGitFixture(t)
	testkit.Must(f, f.admin.Client.Create(t.Context(), &packagev1alpha1.Repository{ObjectMeta: f.named("old"), Spec: packagev1alpha1.RepositorySpec{
		Type: packagev1alpha1.RepositoryTypeGit, Git: &packagev1alpha1.GitRepository{Repo: f.url},
	}}))
	for _, tc := range []struct {
		executables []string
		mode        string
	}{{[]string{"run.sh"}, "100755"}, {nil, "100644"}} {
		files := settings("web", "hello")
		files["run.sh"] = "true"
		files.SetExecutables(tc.executables)
		testkit.Must(f, (&deploy.Deployment{Hub: f.admin.Hub, Name: "web", Repository: "old", Files: files, Report: func(string) {}}).Publish(t.Context()))
		if entry, err := f.server.Git(t.Context(), "old", "ls-tree", "main", "web/run.sh"); !strings.HasPrefix(entry, tc.mode) {
			t.Errorf("the branch has %q, want the mode %s (%v)", entry, tc.mode, err)
		}
	}
}
