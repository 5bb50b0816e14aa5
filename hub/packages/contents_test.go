package packages_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func kptfile(name, more string) string {
	return "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: " + name + "\n" + more
}

func settings(key, value string) string {
	return "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  " + key + ": " + value + "\n"
}

// push replaces the contents of a draft, as a kubectl user would.
func (t *team) push(revision *v1alpha1.PackageRevision, files content.Files) {
	t.Helper()
	pushed := &v1alpha1.PackageRevisionResources{ObjectMeta: t.named("")}
	pushed.GenerateName, pushed.Spec.Resources = v1alpha1.PushPrefix, files
	testkit.Must(t, t.alice.Create(t.Context(), pushed))
	testkit.Must(t, t.change(t.alice, revision, func(spec *v1alpha1.PackageRevisionSpec) { spec.Resources = pushed.Name }))
}

func (t *team) awaitDeleted(name string) {
	t.Helper()
	if problem := testkit.Await(timeout, func() string {
		if err := t.admin.Get(t.Context(), client.ObjectKey{Namespace: t.namespace, Name: name}, &v1alpha1.PackageRevisionResources{}); !apierrors.IsNotFound(err) {
			return "the contents " + name + " stay"
		}
		return ""
	}); problem != "" {
		t.Error(problem)
	}
}

func TestPushedContentsAreRendered(t *testing.T) {
	team := newTeam(t, v1alpha1.RepositorySpec{})
	web := team.draft("first", initTask())
	testkit.Must(team, team.alice.Create(t.Context(), web))
	team.await(web, ready)

	team.push(web, content.Files{"Kptfile": kptfile("web", "pipeline:\n  mutators:\n  - image: set-namespace\n    configMap: {namespace: shop}\n"), "a.yaml": settings("a", "b")})
	team.await(web, ready)
	if text := team.files(web)["a.yaml"]; !strings.Contains(text, "namespace: shop") {
		t.Errorf("it is not rendered:\n%s", text)
	}
	team.awaitDeleted(web.Spec.Resources)
	good := web.Status.Resources

	broken := content.Files{"Kptfile": kptfile("web", "pipeline:\n  mutators:\n  - image: example.com/missing:v1\n"), "a.yaml": settings("a", "c")}
	team.push(web, broken)
	team.await(web, fails(condition.ReasonTaskFailed, "example.com/missing:v1"))
	if web.Status.Resources != good || web.Status.RenderStatus == nil || web.Status.RenderStatus.Result.ExitCode != 1 {
		t.Errorf("want the previous contents and a render error: %+v", web.Status)
	}
	testkit.Must(team, team.change(team.alice, web, func(spec *v1alpha1.PackageRevisionSpec) { spec.OnRenderFailure = v1alpha1.RenderFailureKeep }))
	team.await(web, fails(condition.ReasonRenderFailed, "example.com/missing:v1"))
	if diff := cmp.Diff(broken, team.files(web)); diff != "" {
		t.Errorf("the pushed files were not kept:\n%s", diff)
	}
	if err := team.change(team.alice, web, propose("alice")); err == nil {
		t.Error("a package that cannot be rendered was proposed")
	}

	// Restore the previous contents.
	testkit.Must(team, team.change(team.alice, web, func(spec *v1alpha1.PackageRevisionSpec) { spec.Resources = good }))
	team.await(web, ready)
	if web.Status.Resources != good || len(web.Status.History) != 3 {
		t.Errorf("got contents %s and history %v", web.Status.Resources, web.Status.History)
	}
}

func TestGatesMustBeMet(t *testing.T) {
	team := newTeam(t, v1alpha1.RepositorySpec{})
	web := team.draft("first", initTask())
	testkit.Must(team, team.alice.Create(t.Context(), web))
	team.await(web, ready)
	gate := "info:\n  readinessGates:\n  - conditionType: reviewed\n"
	team.push(web, content.Files{"Kptfile": kptfile("web", gate)})
	team.await(web, fails(condition.ReasonGatesNotMet, "reviewed"))
	team.push(web, content.Files{"Kptfile": kptfile("web", gate+"status:\n  conditions:\n  - type: reviewed\n    status: \"True\"\n")})
	team.await(web, ready)
}

func TestPackagesDoNotOverlap(t *testing.T) {
	team := newTeam(t, v1alpha1.RepositorySpec{})
	named := func(name string) *v1alpha1.PackageRevision {
		return &v1alpha1.PackageRevision{ObjectMeta: team.named("blueprints." + strings.ReplaceAll(name, "/", ".") + ".main"), Spec: v1alpha1.PackageRevisionSpec{
			Repository: "blueprints", PackageName: name, WorkspaceName: "main",
		}}
	}
	first := named("apps/web")
	testkit.Must(team, team.alice.Create(t.Context(), first))
	team.await(first, ready)
	for _, name := range []string{"apps", "apps/web/front"} {
		other := named(name)
		testkit.Must(team, team.alice.Create(t.Context(), other))
		team.await(other, fails(condition.ReasonTaskFailed, "package "+name+" overlaps with package apps/web"))
	}
	sibling := named("apps/web-2")
	testkit.Must(team, team.alice.Create(t.Context(), sibling))
	team.await(sibling, ready)
}

// A draft can store invalid objects, but cannot be proposed.
func TestInvalidObjectsCannotBeProposed(t *testing.T) {
	team := newTeam(t, v1alpha1.RepositorySpec{})
	web := team.draft("first", initTask())
	testkit.Must(team, team.alice.Create(t.Context(), web))
	team.await(web, ready)
	service := "apiVersion: v1\nkind: Service\nmetadata:\n  name: web\nspec:\n  ports:\n  - port: "
	team.push(web, content.Files{"Kptfile": kptfile("web", ""), "service.yaml": service + "http\n"})
	team.await(web, fails(condition.ReasonInvalidObject, "service.yaml:7: Service web: spec.ports[0].port must be of type integer"))
	if err := team.change(team.alice, web, propose("alice")); err == nil || !strings.Contains(err.Error(), "service.yaml:7") {
		t.Errorf("it was proposed: %v", err)
	}
	team.push(web, content.Files{"Kptfile": kptfile("web", ""), "service.yaml": service + "80\n"})
	team.await(web, ready)
}

// A package is cloned, edited and upgraded with a conflict, which the task's conflict strategy then resolves.
func TestUpgradeWithConflict(t *testing.T) {
	team := newTeam(t, v1alpha1.RepositorySpec{})
	testkit.Must(team, team.admin.Create(t.Context(), &v1alpha1.Repository{ObjectMeta: team.named("deployments"), Spec: v1alpha1.RepositorySpec{Deployment: true}}))
	upstream := team.draft("first", initTask())
	testkit.Must(team, team.alice.Create(t.Context(), upstream))
	team.await(upstream, ready)
	team.push(upstream, content.Files{"Kptfile": kptfile("web", ""), "a.yaml": settings("color", "red")})
	team.publish(upstream)

	shop := &v1alpha1.PackageRevision{ObjectMeta: team.named("deployments.apps.shop.first"), Spec: v1alpha1.PackageRevisionSpec{
		Repository: "deployments", PackageName: "apps/shop", WorkspaceName: "first", Tasks: []v1alpha1.Task{initTask(), cloneOf("blueprints.web.v1"), {Type: v1alpha1.TaskTypeRender}},
	}}
	testkit.Must(team, team.alice.Create(t.Context(), shop))
	team.await(shop, ready)
	files := team.files(shop)
	if !strings.Contains(files["package-context.yaml"], "name: shop") || !strings.Contains(files["a.yaml"], "color: red") || shop.Status.Tasks != 3 {
		t.Errorf("[init, clone, render] made %v", files)
	}
	files["a.yaml"] = strings.Replace(files["a.yaml"], "red", "blue", 1)
	team.push(shop, files)
	team.publish(shop)
	team.await(upstream, func(revision *v1alpha1.PackageRevision) string {
		if revision.Status.Downstreams != 1 {
			return "status.downstreams is not 1"
		}
		return ""
	})
	testkit.Must(team, team.change(team.alice, upstream, to(v1alpha1.DeletionProposed)))
	team.await(upstream, ready)
	if err := team.alice.Delete(t.Context(), upstream); err == nil || !strings.Contains(err.Error(), "1 other revisions have it as their upstream") {
		t.Errorf("an upstream that is needed was deleted: %v", err)
	}

	second := team.draft("second", v1alpha1.Task{Type: v1alpha1.TaskTypeEdit, Edit: &v1alpha1.PackageEditTaskSpec{Source: v1alpha1.PackageRevisionRef{Name: upstream.Name}}})
	testkit.Must(team, team.alice.Create(t.Context(), second))
	team.await(second, ready)
	team.push(second, content.Files{"Kptfile": kptfile("web", ""), "a.yaml": settings("color", "green")})
	team.publish(second)
	team.await(upstream, func(revision *v1alpha1.PackageRevision) string {
		if _, labeled := revision.Labels[v1alpha1.LatestRevisionLabel]; labeled {
			return "it still has the latest-revision label"
		}
		return ""
	})

	upgrade := v1alpha1.Task{Type: v1alpha1.TaskTypeUpgrade, Upgrade: &v1alpha1.PackageUpgradeTaskSpec{
		OldUpstream: v1alpha1.PackageRevisionRef{Name: "blueprints.web.v1"}, NewUpstream: v1alpha1.PackageRevisionRef{Name: "blueprints.web.v2"},
		LocalPackageRevisionRef: v1alpha1.PackageRevisionRef{Name: "deployments.apps.shop.v1"},
	}}
	next := shop.DeepCopy()
	next.ObjectMeta = team.named("deployments.apps.shop.second")
	next.Spec = v1alpha1.PackageRevisionSpec{Repository: "deployments", PackageName: "apps/shop", WorkspaceName: "second", Tasks: []v1alpha1.Task{upgrade}}
	testkit.Must(team, team.alice.Create(t.Context(), next))
	team.await(next, fails(condition.ReasonConflicts, "there is 1 conflict"))
	want := []v1alpha1.Conflict{{File: "a.yaml", Resource: "ConfigMap settings", Path: "data.color", Base: "red", Ours: "blue", Theirs: "green"}}
	if diff := cmp.Diff(want, next.Status.Conflicts); diff != "" || next.Status.Resources != "" {
		t.Errorf("conflicts (-want +got):\n%s\ncontents %q", diff, next.Status.Resources)
	}
	testkit.Must(team, team.change(team.alice, next, func(spec *v1alpha1.PackageRevisionSpec) { spec.Tasks[0].Upgrade.Conflict = v1alpha1.ConflictTheirs }))
	team.await(next, ready)
	if text := team.files(next)["a.yaml"]; !strings.Contains(text, "color: green") || next.Status.Conflicts != nil || next.Status.Upstream != second.Name {
		t.Errorf("after the decision it is\n%s\n%+v", text, next.Status)
	}
	testkit.Must(team, team.change(team.alice, next, func(spec *v1alpha1.PackageRevisionSpec) { spec.Tasks[0].Upgrade.Conflict = v1alpha1.ConflictOurs }))
	team.await(next, fails(condition.ReasonTaskFailed, "the first 1 task of spec.tasks are complete and cannot change"))
}

func cloneOf(name string) v1alpha1.Task {
	return v1alpha1.Task{Type: v1alpha1.TaskTypeClone, Clone: &v1alpha1.PackageCloneTaskSpec{
		Upstream: v1alpha1.UpstreamPackage{UpstreamRef: &v1alpha1.PackageRevisionRef{Name: name}},
	}}
}

// A revision waits for the objects that its tasks reference, and continues once they exist.
func TestRevisionWaitsForUpstream(t *testing.T) {
	team := newTeam(t, v1alpha1.RepositorySpec{})
	shop := &v1alpha1.PackageRevision{ObjectMeta: team.named("deployments.shop.first"), Spec: v1alpha1.PackageRevisionSpec{
		Repository: "deployments", PackageName: "shop", WorkspaceName: "first", Tasks: []v1alpha1.Task{cloneOf("blueprints.web.first")},
	}}
	testkit.Must(team, team.alice.Create(t.Context(), shop))
	team.await(shop, fails(condition.ReasonWaiting, "there is no Repository deployments"))
	testkit.Must(team, team.admin.Create(t.Context(), &v1alpha1.Repository{ObjectMeta: team.named("deployments")}))
	team.await(shop, fails(condition.ReasonWaiting, "there is no PackageRevision blueprints.web.first"))
	web := team.draft("first", initTask())
	testkit.Must(team, team.alice.Create(t.Context(), web))
	team.await(shop, fails(condition.ReasonWaiting, "blueprints.web.first must be published first"))
	team.publish(web)
	team.await(shop, ready)
}

// Concurrently approved revisions get distinct, consecutive numbers.
func TestRevisionNumbersAreUnique(t *testing.T) {
	team := newTeam(t, v1alpha1.RepositorySpec{})
	numbers := map[int64]string{}
	var revisions []*v1alpha1.PackageRevision
	for _, name := range []string{"a", "b", "c", "d", "e", "f"} {
		revision := team.draft(name, initTask())
		testkit.Must(team, team.alice.Create(t.Context(), revision))
		revisions = append(revisions, revision)
	}
	for _, revision := range revisions {
		team.await(revision, ready)
		testkit.Must(team, team.change(team.alice, revision, propose("alice")))
	}
	for _, revision := range revisions {
		team.await(revision, ready)
	}
	for _, revision := range revisions {
		testkit.Must(team, team.change(team.bob, revision, team.approval("bob", revision)))
	}
	for _, revision := range revisions {
		team.await(revision, ready)
		if other, ok := numbers[revision.Status.Revision]; ok {
			t.Errorf("%s and %s are both revision %d", other, revision.Name, revision.Status.Revision)
		}
		numbers[revision.Status.Revision] = revision.Name
	}
	for number := range int64(len(revisions)) {
		if numbers[number+1] == "" {
			t.Errorf("no revision has the number %d: %v", number+1, numbers)
		}
	}
}
