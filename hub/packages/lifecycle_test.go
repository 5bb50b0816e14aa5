package packages_test

import (
	"fmt"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// ready is an await check for a revision that matches its spec.
func ready(revision *v1alpha1.PackageRevision) string {
	found := meta.FindStatusCondition(revision.Status.Conditions, condition.Ready)
	if found == nil || found.Status != "True" || revision.Status.Lifecycle != revision.Spec.Lifecycle {
		return "it is not ready"
	}
	return ""
}

// fails returns an await check for a revision that is not ready, with the given reason and message.
func fails(reason, message string) func(*v1alpha1.PackageRevision) string {
	return func(revision *v1alpha1.PackageRevision) string {
		found := meta.FindStatusCondition(revision.Status.Conditions, condition.Ready)
		if found == nil || found.Status == "True" || found.Reason != reason || !strings.Contains(found.Message, message) {
			return "Ready does not report " + reason + ": " + message
		}
		return ""
	}
}

func to(lifecycle v1alpha1.Lifecycle) func(*v1alpha1.PackageRevisionSpec) {
	return func(spec *v1alpha1.PackageRevisionSpec) { spec.Lifecycle = lifecycle }
}

// propose returns the spec edit that proposes a revision.
func propose(by string) func(*v1alpha1.PackageRevisionSpec) {
	return func(spec *v1alpha1.PackageRevisionSpec) { spec.Lifecycle, spec.ProposedBy = v1alpha1.Proposed, by }
}

// publish proposes a revision as alice and approves it as bob.
func (t *team) publish(revision *v1alpha1.PackageRevision) {
	t.Helper()
	t.await(revision, ready)
	testkit.Must(t, t.change(t.alice, revision, propose("alice")))
	t.await(revision, ready)
	testkit.Must(t, t.change(t.bob, revision, t.approval("bob", revision)))
	t.await(revision, ready)
}

func (t *team) approval(by string, revision *v1alpha1.PackageRevision) func(*v1alpha1.PackageRevisionSpec) {
	resources := revision.Status.Resources
	return func(spec *v1alpha1.PackageRevisionSpec) {
		spec.Lifecycle, spec.Approval = v1alpha1.Published, &v1alpha1.Approval{By: by, Resources: resources}
	}
}

func initTask() v1alpha1.Task {
	return v1alpha1.Task{Type: v1alpha1.TaskTypeInit, Init: &v1alpha1.PackageInitTaskSpec{Description: "a web server"}}
}

// The API server rejects every invalid lifecycle transition with an actionable message.
func TestLifecycleAdmission(t *testing.T) {
	team := newTeam(t, v1alpha1.RepositorySpec{})
	refused := func(name string, err error, want string) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), want) || !apierrors.IsForbidden(err) && !apierrors.IsInvalid(err) {
			t.Errorf("%s: got %v, want %q", name, err, want)
		}
	}
	published := team.draft("early", initTask())
	published.Spec.Lifecycle = v1alpha1.Published
	refused("create as Published", team.bob.Create(t.Context(), published), "a package revision begins as a Draft")
	refused("a number as workspace", team.alice.Create(t.Context(), team.draft("v3", initTask())), "names of published revisions")
	labeled := team.draft("labeled", initTask())
	labeled.Labels = map[string]string{v1alpha1.LatestRevisionLabel: "true"}
	refused("set the label", team.alice.Create(t.Context(), labeled), "only the hub sets the labels")

	broken := team.draft("broken", v1alpha1.Task{Type: v1alpha1.TaskTypeEdit, Edit: &v1alpha1.PackageEditTaskSpec{Source: v1alpha1.PackageRevisionRef{Name: "missing"}}})
	testkit.Must(team, team.alice.Create(t.Context(), broken))
	team.await(broken, fails(condition.ReasonWaiting, "there is no PackageRevision missing"))
	refused("propose an unready draft", team.change(team.alice, broken, propose("alice")), "it cannot be proposed yet: task edit: there is no PackageRevision missing")
	testkit.Must(team, team.alice.Delete(t.Context(), broken))

	web := team.draft("first", initTask())
	testkit.Must(team, team.alice.Create(t.Context(), web))
	team.await(web, ready)
	refused("publish a draft", team.change(team.bob, web, team.approval("bob", web)), "it is Draft and cannot become Published: propose it first")
	refused("propose as another", team.change(team.alice, web, func(spec *v1alpha1.PackageRevisionSpec) {
		spec.Lifecycle, spec.ProposedBy = v1alpha1.Proposed, "bob"
	}), "spec.proposedBy must be the user who proposes it: alice")
	testkit.Must(team, team.change(team.alice, web, propose("alice")))
	team.await(web, ready)

	addTask := func(spec *v1alpha1.PackageRevisionSpec) {
		spec.Tasks = append(spec.Tasks, v1alpha1.Task{Type: v1alpha1.TaskTypeRender})
	}
	refused("edit a proposed revision", team.change(team.alice, web, addTask), "only a Draft can be changed: reject it first")
	refused("approve without permission", team.change(team.alice, web, team.approval("alice", web)), "alice cannot approve it")
	refused("approve as another", team.change(team.bob, web, team.approval("alice", web)), "spec.approval.by must be the user who approves it: bob")
	old := web.DeepCopy()
	old.Status.Resources = "other"
	refused("approve other contents", team.change(team.bob, web, team.approval("bob", old)), "which are now "+web.Status.Resources)
	testkit.Must(team, team.change(team.alice, web, to(v1alpha1.Draft)))
	team.await(web, ready)
	team.publish(web)
	if web.Status.Revision != 1 || web.Status.Resources != "blueprints.web.v1" || web.Status.PublishedBy != "bob" || web.Labels[v1alpha1.LatestRevisionLabel] != "true" {
		t.Errorf("it is published as %+v with labels %v", web.Status, web.Labels)
	}

	refused("edit a published revision", team.change(team.bob, web, addTask), "only a Draft can be changed: create another revision with an edit task")
	refused("back to a draft", team.change(team.bob, web, to(v1alpha1.Draft)), "it is Published and cannot become Draft: create another revision")
	refused("delete a published revision", team.bob.Delete(t.Context(), web), "it is Published and cannot be deleted: propose its deletion first")
	refused("delete published contents", team.bob.Delete(t.Context(), team.contents(web)), "only the hub writes and deletes these contents")
	forged := team.contents(web)
	forged.ResourceVersion, forged.UID, forged.Name = "", "", "blueprints.web.v2"
	refused("write published contents", team.bob.Create(t.Context(), forged), "only the hub writes and deletes these contents")
	testkit.Must(team, team.change(team.alice, web, to(v1alpha1.DeletionProposed)))
	team.await(web, ready)
	testkit.Must(team, team.change(team.alice, web, to(v1alpha1.Published)))
	team.await(web, ready)
	refused("delete after the proposal was withdrawn", team.alice.Delete(t.Context(), web), "propose its deletion first")
	testkit.Must(team, team.change(team.alice, web, to(v1alpha1.DeletionProposed)))
	team.await(web, ready)
	if stored := team.contents(web); !metav1.IsControlledBy(stored, web) { // needed for garbage collection
		t.Errorf("the contents belong to %v", stored.OwnerReferences)
	}
	refused("delete without permission to approve", team.alice.Delete(t.Context(), web), "alice cannot delete it, since it is published")
	testkit.Must(team, team.bob.Delete(t.Context(), web))
}

// With the SecondPerson policy, the proposer cannot approve.
func TestSecondPersonApproval(t *testing.T) {
	team := newTeam(t, v1alpha1.RepositorySpec{ApprovalPolicy: v1alpha1.ApprovalSecondPerson})
	web := team.draft("first", initTask())
	testkit.Must(team, team.bob.Create(t.Context(), web))
	team.await(web, ready)
	if err := team.change(team.bob, web, to(v1alpha1.Proposed)); err == nil || !strings.Contains(err.Error(), "set spec.proposedBy to your user name, bob") {
		t.Errorf("a proposal without proposedBy was not rejected: %v", err)
	}
	testkit.Must(team, team.change(team.bob, web, propose("bob")))
	team.await(web, ready)
	testkit.Eventually(t, timeout, func() string { // the policy learns of new Repositories a moment later
		testkit.Must(team, team.admin.Get(t.Context(), client.ObjectKeyFromObject(web), web))
		approved := web.DeepCopy()
		team.approval("bob", web)(&approved.Spec)
		if err := team.bob.Update(t.Context(), approved, client.DryRunAll); err == nil || !strings.Contains(err.Error(), "bob has proposed it and cannot approve it") {
			return fmt.Sprintf("the author approved alone: %v", err)
		}
		return ""
	})
	testkit.Must(team, team.change(team.bob, web, to(v1alpha1.Draft)))
	team.await(web, ready)
	testkit.Must(team, team.change(team.alice, web, propose("alice")))
	team.await(web, ready)
	testkit.Must(team, team.change(team.bob, web, team.approval("bob", web)))
	team.await(web, ready)
}

func (t *team) files(revision *v1alpha1.PackageRevision) content.Files {
	t.Helper()
	files, err := content.Unpack(t.contents(revision).Spec.Archive)
	testkit.Must(t, err)
	return files
}

// A reverted change returns with the next upgrade that contains it, regardless of other upstream changes. Local edits
// are preserved.
func TestUpgradeRestoresRevertedChange(t *testing.T) {
	team := newTeam(t, v1alpha1.RepositorySpec{})
	draft := func(name, workspace string, task v1alpha1.Task, replace ...string) *v1alpha1.PackageRevision {
		revision := team.draft(workspace, task)
		revision.Name, revision.Spec.PackageName = "blueprints."+name+"."+workspace, name
		testkit.Must(team, team.alice.Create(t.Context(), revision))
		team.await(revision, ready)
		if files := team.files(revision); replace != nil {
			files["a.yaml"] = strings.NewReplacer(replace...).Replace(files["a.yaml"])
			team.push(revision, files)
		}
		return revision
	}
	edit := func(source string) v1alpha1.Task {
		return v1alpha1.Task{Type: v1alpha1.TaskTypeEdit, Edit: &v1alpha1.PackageEditTaskSpec{Source: v1alpha1.PackageRevisionRef{Name: "blueprints." + source}}}
	}
	upgrade := func(from, to, local string) v1alpha1.Task {
		return v1alpha1.Task{Type: v1alpha1.TaskTypeUpgrade, Upgrade: &v1alpha1.PackageUpgradeTaskSpec{
			OldUpstream: v1alpha1.PackageRevisionRef{Name: "blueprints." + from}, NewUpstream: v1alpha1.PackageRevisionRef{Name: "blueprints." + to},
			LocalPackageRevisionRef: v1alpha1.PackageRevisionRef{Name: "blueprints." + local},
		}}
	}
	first := draft("web", "r1", initTask())
	team.push(first, content.Files{"Kptfile": kptfile("web", ""), "a.yaml": settings("a", "old\n  b: old\n  c: old\n  d: old")})
	team.publish(first)
	team.publish(draft("web", "r2", edit("web.r1"), "a: old", "a: new"))
	team.publish(draft("web", "r3", edit("web.r2"), "b: old", "b: new"))
	team.publish(draft("web", "r4", edit("web.r3"), "c: old", "c: new"))
	team.publish(draft("shop", "r1", cloneOf("blueprints.web.r1")))
	team.publish(draft("shop", "r2", upgrade("web.r1", "web.r2", "shop.r1")))
	team.publish(draft("shop", "r3", upgrade("web.r2", "web.r3", "shop.r2")))
	team.publish(draft("shop", "r4", upgrade("shop.r2", "shop.r1", "shop.r3"))) // reverts a
	team.publish(draft("shop", "r5", edit("shop.r4"), "d: old", "d: mine"))
	team.publish(draft("shop", "r6", upgrade("shop.r3", "shop.r2", "shop.r5"))) // reverts b too
	for _, tc := range []struct{ local, from, d string }{{"r4", "web.r3", "old"}, {"r5", "web.r3", "mine"}, {"r6", "web.r2", "mine"}} {
		text := team.files(draft("shop", "after-"+tc.local, upgrade(tc.from, "web.r4", "shop."+tc.local)))["a.yaml"]
		for _, want := range []string{"a: new", "b: new", "c: new", "d: " + tc.d} {
			if !strings.Contains(text, want) {
				t.Errorf("the upgrade of %s does not have %s:\n%s", tc.local, want, text)
			}
		}
	}

	const more = "\n---\napiVersion: v1\nkind: Secret\nmetadata:\n  name: more"
	team.publish(draft("web", "r5", edit("web.r1"), "d: old", "d: new"+more))
	team.publish(draft("web", "r6", edit("web.r5"), "b: old", "b: new"))
	team.publish(draft("web", "r7", edit("web.r1"), "b: old", "b: new", "d: old", "d: old"+more))
	team.publish(draft("store", "r1", cloneOf("blueprints.web.r1"), "d: old", "d: mine"))
	taken := upgrade("web.r1", "web.r5", "store.r1")
	taken.Upgrade.Conflict = v1alpha1.ConflictTheirs
	team.publish(draft("store", "r2", taken, "name: more", "name: more\n  labels: {here: only}"))
	team.publish(draft("store", "r3", edit("store.r2"), "c: old", "c: mine"))
	team.publish(draft("store", "r4", upgrade("store.r2", "store.r1", "store.r3"))) // restores the local d
	team.publish(draft("store", "r5", upgrade("web.r5", "web.r6", "store.r3")))
	team.publish(draft("store", "r6", upgrade("store.r2", "store.r1", "store.r5"))) // keeps b
	for local, from := range map[string]string{"r4": "web.r1", "r6": "web.r6"} {
		text := team.files(draft("store", "after-"+local, upgrade(from, "web.r7", "store."+local)))["a.yaml"]
		for _, want := range []string{"b: new", "c: mine", "d: mine", "name: more"} {
			if !strings.Contains(text, want) {
				t.Errorf("the upgrade of %s, which has settings of its own, does not have %s:\n%s", local, want, text)
			}
		}
	}

	team.publish(draft("mall", "r1", cloneOf("blueprints.web.r1")))
	second := draft("mall", "r2", edit("mall.r1"))
	team.publish(second)
	team.publish(draft("mall", "r3", edit("mall.r2")))
	testkit.Must(team, team.change(team.alice, second, to(v1alpha1.DeletionProposed)))
	team.await(second, ready)
	testkit.Must(team, team.bob.Delete(t.Context(), second))
	draft("mall", "r2", upgrade("web.r1", "web.r3", "mall.r1")) // reuses the name of r3's deleted source
	if text := team.files(draft("mall", "after-r3", upgrade("web.r1", "web.r3", "mall.r3")))["a.yaml"]; !strings.Contains(text, "b: new") {
		t.Errorf("the upgrade of a revision whose source was deleted, and whose name a draft has, does not have b: new:\n%s", text)
	}
}
