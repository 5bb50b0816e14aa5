package change_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/simulated"
)

// git starts a server with an empty repository for external publishers.
func (t *team) git() (*gitserver.Server, string, *git.Remote) {
	t.Helper()
	server, err := gitserver.Start(t.Context(), t.TempDir(), "", "")
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, server.Stop()) })
	url, err := server.Create(t.Context(), "old")
	testkit.Must(t, err)
	remotes, err := git.NewRemotes(t.TempDir(), true)
	testkit.Must(t, err)
	remote, err := remotes.Get(url, git.Credentials{})
	testkit.Must(t, err)
	return server, url, remote
}

// push publishes a revision of the package web in git.
func (t *team) push(remote *git.Remote, number int, at time.Time) {
	t.Helper()
	_, err := remote.Publish(t.Context(), git.Publication{
		Branch: "main", Directory: "web", Tag: fmt.Sprint("web/v", number), ID: fmt.Sprint(number), Author: "carol", Time: at,
		Files: settings("web", fmt.Sprint("hello-", number)),
	})
	testkit.Must(t, err)
}

// When a repository with existing history is connected, its old revisions reach no cluster.
func TestOnlyNewestGitRevisionIsDelivered(t *testing.T) {
	team := newTeam(t)
	server, url, remote := team.git()
	const newest = 12
	for number := range newest {
		team.push(remote, number+1, time.Now())
	}
	// The next tag has no files, and does not block the release.
	object, err := server.Git(t.Context(), "old", "mktree")
	testkit.Must(team, err)
	object, err = server.Git(t.Context(), "old", "commit-tree", "-m", "empty", object)
	testkit.Must(team, err)
	_, err = server.Git(t.Context(), "old", "tag", fmt.Sprint("web/v", newest+1), object)
	testkit.Must(team, err)
	space := &changev1alpha1.Space{ObjectMeta: team.named("web"), Spec: changev1alpha1.SpaceSpec{
		Package: changev1alpha1.SpacePackage{Repository: "old", Name: "web"}, Target: &corev1alpha1.ApplicationPlacement{Clusters: simulated.Names(2)},
	}}
	testkit.Must(team, team.admin.Client.Create(t.Context(), space))
	changes, err := team.admin.Client.Watch(t.Context(), &changev1alpha1.SpaceList{}, client.InNamespace(team.namespace))
	testkit.Must(team, err)
	defer changes.Stop()
	testkit.Must(team, team.admin.Client.Create(t.Context(), &packagev1alpha1.Repository{ObjectMeta: team.named("old"), Spec: packagev1alpha1.RepositorySpec{
		Type: packagev1alpha1.RepositoryTypeGit, Git: &packagev1alpha1.GitRepository{Repo: url},
	}}))
	for event := range changes.ResultChan() {
		seen, ok := event.Object.(*changev1alpha1.Space)
		if !ok {
			t.Fatalf("the watch ends with %v", event.Object)
		}
		if release := seen.Status.Release; release != nil && release.Revision != newest {
			t.Fatalf("revision %d is delivered", release.Revision)
		}
		if meta.IsStatusConditionTrue(seen.Status.Conditions, condition.Healthy) {
			return
		}
	}
}

// An external push is new to the hub, regardless of its commit date. The hub may discover it only when it allocates the
// next revision number.
func TestDraftIsStaleAfterExternalPush(t *testing.T) {
	team := newTeam(t)
	_, url, remote := team.git()
	team.push(remote, 1, time.Now())
	testkit.Must(team, team.admin.Client.Create(t.Context(), &changev1alpha1.Space{ObjectMeta: team.named("web"), Spec: changev1alpha1.SpaceSpec{
		Package: changev1alpha1.SpacePackage{Repository: "old", Name: "web"},
	}}))
	testkit.Must(team, team.admin.Client.Create(t.Context(), &packagev1alpha1.Repository{ObjectMeta: team.named("old"), Spec: packagev1alpha1.RepositorySpec{
		Type: packagev1alpha1.RepositoryTypeGit, Git: &packagev1alpha1.GitRepository{Repo: url, Poll: &metav1.Duration{Duration: time.Hour}},
	}}))
	draft := team.newDraft("old", "web", "slow", "old.web.v1")
	team.awaitNextSecond(draft)
	team.push(remote, 2, draft.CreationTimestamp.Add(-time.Hour))
	published := team.publishHeld(draft, "revision 2 was published after this draft was created")
	testkit.Must(team, team.bob.Hub.Delete(t.Context(), draft.Name))
	if err := <-published; err == nil {
		t.Error("it was published")
	}
}

// An approval that is reported as failed must not publish the revision later.
func TestFailedApprovalIsWithdrawn(t *testing.T) {
	team := newTeam(t)
	shop := team.moveToGit()
	team.space("shop", "", "Base", settings("shop", "hello"))
	draft := team.newDraft("shop", "shop", "late", "shop.shop.first")
	useSecret := func(value string) {
		testkit.Must(team, team.admin.Client.Patch(t.Context(), shop, client.RawPatch(types.MergePatchType, []byte(`{"spec": {"git": {"secretRef": `+value+`}}}`))))
		testkit.Eventually(team, waitTimeout, func() string {
			if testkit.Must(team, team.admin.Client.Get(t.Context(), client.ObjectKeyFromObject(shop), shop)); shop.Status.ObservedGeneration != shop.Generation {
				return "the hub has not reconciled the Repository"
			}
			return ""
		})
	}
	await := func(what string, done func() bool) {
		testkit.Eventually(team, waitTimeout, func() string {
			current, err := team.admin.Get(t.Context(), draft.Name)
			testkit.Must(team, err)
			if draft = current; !done() {
				return fmt.Sprintf("%s: %+v", what, draft.Status)
			}
			return ""
		})
	}
	useSecret(`{"name": "missing"}`)
	ctx, cancel := context.WithCancel(t.Context())
	published := make(chan error, 1)
	go func(draft *packagev1alpha1.PackageRevision) {
		_, err := team.bob.Hub.Publish(ctx, draft)
		published <- err
	}(draft)
	await("it does not wait for git", func() bool {
		return strings.Contains(meta.FindStatusCondition(draft.Status.Conditions, condition.Ready).Message, "Secret missing")
	})
	withdrawal := client.RawPatch(types.MergePatchType, []byte(`{"spec": {"lifecycle": "Proposed", "approval": null}}`))
	if err := team.alice.Client.Patch(t.Context(), draft.DeepCopy(), withdrawal); err == nil || !strings.Contains(err.Error(), "alice cannot withdraw the approval") {
		t.Errorf("without the permission to approve: %v", err)
	}
	cancel()
	if err := <-published; err == nil || !strings.Contains(err.Error(), "the approval is withdrawn") {
		t.Fatalf("giving up: %v", err)
	}
	useSecret("null")
	await("it keeps its number", func() bool { return draft.Status.Revision == 0 && draft.Status.Lifecycle == packagev1alpha1.Proposed })
	next := team.edit("shop", "first", "next", "welcome")
	if next.Status.Revision != 2 {
		t.Errorf("the next revision has number %d", next.Status.Revision)
	}
	if err := team.bob.Client.Patch(t.Context(), next, withdrawal); err == nil || !strings.Contains(err.Error(), "it is Published and cannot become Proposed") {
		t.Errorf("withdrawing the approval of a published revision: %v", err)
	}
}

// A hub restored from a backup finds the revisions that its orders have published in git since, but not how these
// orders ended.
func TestRevisionOfLostOrderIsHeld(t *testing.T) {
	team := newTeam(t)
	shop := team.moveToGit()
	team.component()
	target := team.target("shop-dev", nil)
	base := team.edit("shop", "first", "welcome", "welcome")
	order := team.order("greeting")
	team.promote("greeting", "dev")
	team.awaitOrder("greeting", changev1alpha1.PhaseWaiting, "it has no target, and is never released")
	team.abort("greeting")
	team.delete(order)
	team.dropFromHub("greeting")
	team.awaitInGit("shop.shop-dev.v2")

	// The order is as it was before it was aborted.
	team.order("greeting")
	team.promote("greeting", "dev")
	team.target("shop-dev", target)
	team.awaitSpace("shop-dev", condition.Ready, "ChangeOrder greeting, which published revision 2, may have been aborted since")
	team.awaitOrder("greeting", changev1alpha1.PhaseWaiting, "package shop-dev of Space shop-dev was not cloned from package shop")

	// A user releases it anyway, following the Space's message.
	team.awaitSpace("shop-dev", condition.Ready, "wheel pkg upgrade shop.shop-dev.v2 --from UPSTREAM --to UPSTREAM")
	team.abort("greeting")
	upstream := packagev1alpha1.PackageRevisionRef{Name: base.Name}
	team.publish("shop-dev", "copy", packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeUpgrade, Upgrade: &packagev1alpha1.PackageUpgradeTaskSpec{
		OldUpstream: upstream, NewUpstream: upstream, LocalPackageRevisionRef: packagev1alpha1.PackageRevisionRef{Name: "shop.shop-dev.v2"},
	}}, nil)
	team.awaitSpace("shop-dev", condition.Succeeded, "revision 3 was healthy")
	if got := team.greeting("shop-dev"); got != "welcome" {
		t.Errorf("dev has %s", got)
	}
	team.edit("shop", "v2", "second", "good day")
	team.order("next")
	team.promote("next", "dev")
	team.awaitSpace("shop-dev", condition.Succeeded, "revision 4 was healthy")

	// Other Repositories with the same URL see an ordinary revision.
	testkit.Must(team, team.admin.Client.Create(t.Context(), &packagev1alpha1.Repository{ObjectMeta: team.named("other"), Spec: shop.Spec}))
	if found := team.awaitInGit("other.shop-dev.v2"); found.Labels[changev1alpha1.StoppedLabel] != "" {
		t.Errorf("another Repository has it with the labels %v", found.Labels)
	}
}

// abort ends an order, as alice.
func (t *team) abort(name string) {
	t.Helper()
	_, err := t.alice.Change(t.Context(), name, func(order *changev1alpha1.ChangeOrder) error {
		order.Spec.Decisions = []changev1alpha1.Decision{{Number: 1, Type: changev1alpha1.DecisionAbort, By: "alice", Reason: "it is broken"}}
		return nil
	})
	testkit.Must(t, err)
	t.awaitOrder(name, changev1alpha1.PhaseAborted, "")
}

// moveToGit switches the team's Repository to git.
func (t *team) moveToGit() *packagev1alpha1.Repository {
	t.Helper()
	_, url, _ := t.git()
	testkit.Must(t, t.admin.Client.Delete(t.Context(), &packagev1alpha1.Repository{ObjectMeta: t.named("shop")}))
	shop := &packagev1alpha1.Repository{ObjectMeta: t.named("shop"), Spec: packagev1alpha1.RepositorySpec{
		Type: packagev1alpha1.RepositoryTypeGit, Git: &packagev1alpha1.GitRepository{Repo: url},
	}}
	testkit.Must(t, t.admin.Client.Create(t.Context(), shop))
	testkit.Eventually(t, waitTimeout, func() string {
		if testkit.Must(t, t.admin.Client.Get(t.Context(), client.ObjectKeyFromObject(shop), shop)); shop.Status.ObservedGeneration != shop.Generation {
			return "the hub has not reconciled the Repository"
		}
		return ""
	})
	return shop
}

// dropFromHub deletes an order's published revisions from the hub, but not from git.
func (t *team) dropFromHub(order string) {
	t.Helper()
	hub := t.client("system:serviceaccount:" + hubNamespace + ":wheelwright-hub")
	published := &packagev1alpha1.PackageRevisionList{}
	testkit.Must(t, hub.List(t.Context(), published, client.InNamespace(t.namespace), client.MatchingLabels{changev1alpha1.OrderLabel: order}))
	for i := range published.Items {
		testkit.Must(t, hub.Patch(t.Context(), &published.Items[i], client.RawPatch(types.MergePatchType, []byte(`{"metadata": {"finalizers": null}}`))))
		testkit.Must(t, hub.Delete(t.Context(), &published.Items[i]))
	}
}

// awaitInGit waits until the hub has read a revision from git.
func (t *team) awaitInGit(name string) *packagev1alpha1.PackageRevision {
	t.Helper()
	found := &packagev1alpha1.PackageRevision{ObjectMeta: t.named(name)}
	testkit.Eventually(t, waitTimeout, func() string {
		err := t.admin.Client.Get(t.Context(), client.ObjectKeyFromObject(found), found)
		if err != nil || found.Status.PublishTimestamp == nil {
			return fmt.Sprintf("the hub has not read PackageRevision %s: %v, %+v", name, err, found.Status.Conditions)
		}
		return ""
	})
	return found
}

// newDraft drafts the next revision of a package, as bob.
func (t *team) newDraft(repository, name, workspace, from string) *packagev1alpha1.PackageRevision {
	t.Helper()
	edit := &packagev1alpha1.PackageEditTaskSpec{Source: packagev1alpha1.PackageRevisionRef{Name: from}}
	draft, err := t.bob.Hub.Create(t.Context(), packagev1alpha1.PackageRevisionSpec{
		Repository: repository, PackageName: name, WorkspaceName: workspace,
		Tasks: []packagev1alpha1.Task{{Type: packagev1alpha1.TaskTypeEdit, Edit: edit}},
	})
	testkit.Must(t, err)
	return draft
}

// awaitNextSecond waits until new objects are younger than the draft. Timestamps have a resolution of one second.
func (t *team) awaitNextSecond(draft *packagev1alpha1.PackageRevision) {
	t.Helper()
	testkit.Eventually(t, waitTimeout, func() string {
		if time.Since(draft.CreationTimestamp.Time) < time.Second {
			return "the draft is less than a second old"
		}
		return ""
	})
}
