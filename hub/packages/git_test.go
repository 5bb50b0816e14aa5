package packages_test

import (
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// newGitTeam returns a team with a password-protected git Repository.
func newGitTeam(t *testing.T) (*team, *gitserver.Server) {
	server, err := gitserver.Start(t.Context(), t.TempDir(), "alice", "secret")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := server.Stop(); err != nil {
			t.Error(err)
		}
	})
	url, err := server.Create(t.Context(), "blueprints")
	if err != nil {
		t.Fatal(err)
	}
	return newTeam(t, v1alpha1.RepositorySpec{Type: v1alpha1.RepositoryTypeGit, Git: &v1alpha1.GitRepository{
		Repo: url, Directory: "./packages", SecretRef: &v1alpha1.SecretRef{Name: "git"}, Poll: &metav1.Duration{Duration: time.Second},
	}}), server
}

// allow lets the hub read the Secret with the credentials.
func (t *team) allow(password string) {
	t.Helper()
	testkit.Must(t, t.admin.Create(t.Context(), &corev1.Secret{ObjectMeta: t.named("git"), StringData: map[string]string{"username": "alice", "password": password}}))
	testkit.Must(t, t.admin.Create(t.Context(), &rbacv1.Role{ObjectMeta: t.named("git"), Rules: []rbacv1.PolicyRule{{
		APIGroups: []string{""}, Resources: []string{"secrets"}, ResourceNames: []string{"git"}, Verbs: []string{"get"},
	}}}))
	testkit.Must(t, t.admin.Create(t.Context(), &rbacv1.RoleBinding{
		ObjectMeta: t.named("git"), RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: "git"},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: hubNamespace, Name: "wheelwright-hub"}},
	}))
}

// awaitRepository waits until the Repository's Ready condition has the given status and message.
func (t *team) awaitRepository(status metav1.ConditionStatus, message string) *v1alpha1.Repository {
	t.Helper()
	repository := &v1alpha1.Repository{ObjectMeta: t.named("blueprints")}
	if last := testkit.Await(timeout, func() string {
		testkit.Must(t, t.admin.Get(t.Context(), client.ObjectKeyFromObject(repository), repository))
		ready := meta.FindStatusCondition(repository.Status.Conditions, condition.Ready)
		if ready == nil || ready.Status != status || !strings.Contains(ready.Message, message) {
			return "Ready does not report " + message
		}
		return ""
	}); last != "" {
		t.Fatalf("%s: %+v", last, repository.Status)
	}
	return repository
}

// imported waits until the hub has imported a revision from git and check returns "".
func (t *team) imported(workspace string, check func(*v1alpha1.PackageRevision) string) *v1alpha1.PackageRevision {
	t.Helper()
	found := t.draft(workspace)
	if last := testkit.Await(timeout, func() string {
		if err := t.admin.Get(t.Context(), client.ObjectKeyFromObject(found), found); err != nil {
			return err.Error()
		}
		return check(found)
	}); last != "" {
		t.Fatalf("%s: %s\n%+v", found.Name, last, found.Status)
	}
	return found
}

func TestPackagesArePublishedInGit(t *testing.T) {
	team, server := newGitTeam(t)
	team.awaitRepository(metav1.ConditionFalse, "give its ServiceAccount the permission to get this Secret")
	team.allow("secret")
	team.awaitRepository(metav1.ConditionTrue, "can be used")

	web := team.draft("first", initTask())
	testkit.Must(team, team.alice.Create(t.Context(), web))
	team.publish(web)
	if lock := web.Status.SelfLock; lock == nil || lock.Git.Ref != "packages/web/v1" || lock.Git.Directory != "packages/web" {
		t.Errorf("it is published at %+v", lock)
	}
	if out, err := server.Git(t.Context(), "blueprints", "show", "--stat", "--format=%an %s", "packages/web/v1"); err != nil || !strings.Contains(out, "bob Publish packages/web/v1") || !strings.Contains(out, "packages/web/Kptfile") {
		t.Errorf("git has %s: %v", out, err)
	}

	// Another writer publishes the next revision, with an annotated tag.
	remotes, err := git.NewRemotes(t.TempDir(), true)
	testkit.Must(team, err)
	remote, err := remotes.Get(team.awaitRepository(metav1.ConditionTrue, "").Spec.Git.Repo, git.Credentials{Username: "alice", Password: "secret"})
	testkit.Must(team, err)
	commit, err := remote.Publish(t.Context(), git.Publication{
		Branch: "main", Directory: "packages/web", Tag: "elsewhere", ID: "x", Author: "carol", Time: time.Now(),
		Files: content.Files{"Kptfile": kptfile("web", ""), "a.yaml": settings("a", "b")},
	})
	testkit.Must(team, err)
	_, err = server.Git(t.Context(), "blueprints", "tag", "-a", "-m", "second", "packages/web/v2", commit)
	testkit.Must(team, err)
	found := team.imported("v2", ready)
	if found.Status.Revision != 2 || team.files(found)["a.yaml"] != settings("a", "b") || found.Status.SelfLock.Git.Commit != commit {
		t.Errorf("imported status = %+v", found.Status)
	}

	// The next number is free in git too.
	third := team.draft("third", v1alpha1.Task{Type: v1alpha1.TaskTypeEdit, Edit: &v1alpha1.PackageEditTaskSpec{Source: v1alpha1.PackageRevisionRef{Name: found.Name}}})
	testkit.Must(team, team.alice.Create(t.Context(), third))
	team.publish(third)
	if third.Status.Revision != 3 {
		t.Errorf("it has the number %d", third.Status.Revision)
	}

	// A tag that is moved changes nothing, and is reported.
	_, err = server.Git(t.Context(), "blueprints", "tag", "-f", "packages/web/v1", commit)
	testkit.Must(team, err)
	team.awaitRepository(metav1.ConditionTrue, "tags that were moved since they were published, which changes nothing here: packages/web/v1")

	// A deleted revision is not imported again.
	testkit.Must(team, team.change(team.alice, found, to(v1alpha1.DeletionProposed)))
	team.await(found, ready)
	testkit.Must(team, team.bob.Delete(t.Context(), found))
	testkit.Eventually(t, timeout, func() string {
		if err := team.admin.Get(t.Context(), client.ObjectKeyFromObject(found), found); !apierrors.IsNotFound(err) {
			return "the deleted revision stays"
		}
		return ""
	})
	if out, err := server.Git(t.Context(), "blueprints", "tag", "--list", "packages/*"); err != nil || out != "packages/web/v1\npackages/web/v3" {
		t.Errorf("the tags are %q: %v", out, err)
	}
}

// An unreadable repository reports the reason without affecting others, and a clone from it resumes once the
// credentials are fixed.
func TestBrokenRepositoryIsIsolated(t *testing.T) {
	team, server := newGitTeam(t)
	team.allow("wrong")
	broken := team.awaitRepository(metav1.ConditionFalse, "refuses the credentials")
	testkit.Must(team, team.admin.Create(t.Context(), &v1alpha1.Repository{ObjectMeta: team.named("deployments")}))

	url := broken.Spec.Git.Repo
	remotes, err := git.NewRemotes(t.TempDir(), true)
	testkit.Must(team, err)
	remote, err := remotes.Get(url, git.Credentials{Username: "alice", Password: "secret"})
	testkit.Must(team, err)
	commit, err := remote.Publish(t.Context(), git.Publication{
		Branch: "main", Directory: "web", Tag: "web/v1", ID: "x", Author: "carol", Time: time.Now(), Files: content.Files{"Kptfile": kptfile("web", ""), "a.yaml": settings("a", "b")},
	})
	testkit.Must(team, err)
	secret := &corev1.Secret{ObjectMeta: team.named("git")}
	clone := &v1alpha1.PackageRevision{ObjectMeta: team.named("deployments.shop.main"), Spec: v1alpha1.PackageRevisionSpec{
		Repository: "deployments", PackageName: "shop", WorkspaceName: "main", Tasks: []v1alpha1.Task{{Type: v1alpha1.TaskTypeClone, Clone: &v1alpha1.PackageCloneTaskSpec{
			Upstream: v1alpha1.UpstreamPackage{Git: &v1alpha1.GitPackage{Repo: url, Ref: "v1", Directory: "/web", SecretRef: &v1alpha1.SecretRef{Name: secret.Name}}},
		}}},
	}}
	if err := team.alice.Create(t.Context(), clone); err == nil || !strings.Contains(err.Error(), "alice cannot use the Secrets that the tasks name") {
		t.Errorf("alice uses a Secret that she cannot read: %v", err)
	}
	testkit.Must(team, team.admin.Create(t.Context(), clone))
	team.await(clone, fails(condition.ReasonWaiting, "refuses the credentials"))
	testkit.Must(team, team.admin.Patch(t.Context(), secret, client.RawPatch("application/merge-patch+json", []byte(`{"stringData": {"password": "secret"}}`))))
	team.await(clone, ready)
	if lock := clone.Status.UpstreamLock; lock == nil || lock.Git.Commit != commit || !strings.Contains(team.files(clone)["Kptfile"], "commit: "+commit) {
		t.Errorf("upstream lock = %+v", lock)
	}
	team.awaitRepository(metav1.ConditionTrue, "")
	if _, err := server.Git(t.Context(), "blueprints", "fsck", "--strict"); err != nil {
		t.Error(err)
	}
}

// Branches and tags can move, so a missing folder can still appear.
func TestMovedReferencesAreReread(t *testing.T) {
	team, server := newGitTeam(t)
	team.allow("secret")
	url := team.awaitRepository(metav1.ConditionTrue, "").Spec.Git.Repo
	empty, err := server.Git(t.Context(), "blueprints", "mktree")
	testkit.Must(team, err)
	empty, err = server.Git(t.Context(), "blueprints", "commit-tree", "-m", "empty", empty)
	testkit.Must(team, err)
	for _, reference := range []string{"refs/heads/main", "refs/tags/packages/web/v4"} {
		_, err = server.Git(t.Context(), "blueprints", "update-ref", reference, empty)
		testkit.Must(team, err)
	}
	team.imported("v4", fails(condition.ReasonTaskFailed, "there is no such folder"))
	clone := team.draft("clone", v1alpha1.Task{Type: v1alpha1.TaskTypeClone, Clone: &v1alpha1.PackageCloneTaskSpec{
		Upstream: v1alpha1.UpstreamPackage{Git: &v1alpha1.GitPackage{Repo: url, Ref: "main", Directory: "packages/web", SecretRef: &v1alpha1.SecretRef{Name: "git"}}},
	}})
	clone.Name, clone.Spec.PackageName = "blueprints.shop.clone", "shop"
	testkit.Must(team, team.admin.Create(t.Context(), clone))
	team.await(clone, fails(condition.ReasonWaiting, "there is no such folder"))

	remotes, err := git.NewRemotes(t.TempDir(), true)
	testkit.Must(team, err)
	remote, err := remotes.Get(url, git.Credentials{Username: "alice", Password: "secret"})
	testkit.Must(team, err)
	commit, err := remote.Publish(t.Context(), git.Publication{
		Branch: "main", Directory: "packages/web", Tag: "elsewhere", ID: "x", Author: "carol", Time: time.Now(), Files: content.Files{"Kptfile": kptfile("web", "")},
	})
	testkit.Must(team, err)
	_, err = server.Git(t.Context(), "blueprints", "tag", "-f", "packages/web/v4", commit)
	testkit.Must(team, err)
	if found := team.imported("v4", ready); found.Status.Revision != 4 || found.Status.SelfLock.Git.Commit != commit {
		t.Errorf("imported status = %+v", found.Status)
	}
	team.await(clone, ready)
}

// An unresponsive git server blocks only the revisions that need it.
func TestUnresponsiveServerIsIsolated(t *testing.T) {
	team, _ := newGitTeam(t)
	team.allow("secret")
	url := team.awaitRepository(metav1.ConditionTrue, "").Spec.Git.Repo
	remotes, err := git.NewRemotes(t.TempDir(), true)
	testkit.Must(team, err)
	remote, err := remotes.Get(url, git.Credentials{Username: "alice", Password: "secret"})
	testkit.Must(team, err)
	_, err = remote.Publish(t.Context(), git.Publication{Branch: "main", Directory: "web", Tag: "web/v1", ID: "x", Author: "carol", Time: time.Now(), Files: content.Files{"Kptfile": kptfile("web", "")}})
	testkit.Must(team, err)
	silent, err := net.Listen("tcp", "127.0.0.1:0") // accepts connections but never responds
	testkit.Must(team, err)
	t.Cleanup(func() { testkit.Must(team, silent.Close()) })
	testkit.Must(team, team.admin.Create(t.Context(), &v1alpha1.Repository{ObjectMeta: team.named("deployments")}))
	draft := func(name string, task v1alpha1.Task) *v1alpha1.PackageRevision {
		revision := &v1alpha1.PackageRevision{ObjectMeta: team.named("deployments." + name + ".main"), Spec: v1alpha1.PackageRevisionSpec{
			Repository: "deployments", PackageName: name, WorkspaceName: "main", Tasks: []v1alpha1.Task{task},
		}}
		testkit.Must(team, team.admin.Create(t.Context(), revision))
		return revision
	}
	clone := func(name string, from v1alpha1.GitPackage) *v1alpha1.PackageRevision {
		return draft(name, v1alpha1.Task{Type: v1alpha1.TaskTypeClone, Clone: &v1alpha1.PackageCloneTaskSpec{Upstream: v1alpha1.UpstreamPackage{Git: &from}}})
	}
	for i := range 16 {
		clone(fmt.Sprint("waits-", i), v1alpha1.GitPackage{Repo: fmt.Sprintf("http://%s/%d.git", silent.Addr(), i), Ref: "main"})
	}
	cloned := clone("shop", v1alpha1.GitPackage{Repo: url, Ref: "v1", Directory: "web", SecretRef: &v1alpha1.SecretRef{Name: "git"}})
	team.await(draft("new", initTask()), ready)
	team.await(cloned, ready)
}
