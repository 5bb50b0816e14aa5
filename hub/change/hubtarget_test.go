package change_test

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/rollouts"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/wheel/deploy"
	"wheelwright.dev/wheelwright/internal/wheel/inventory"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/simulated"
)

// fleetRepo is a repository whose directory fleet is applied to the hub.
type fleetRepo struct{ *gitFixture }

// push replaces all files. HOME stands for the team's namespace, URL for the repository, and CLUSTER for a cluster.
func (f fleetRepo) push(files content.Files) {
	f.Helper()
	f.files = greet("hello")
	for name, text := range files {
		f.files[name] = strings.NewReplacer("HOME", f.namespace, "URL", f.url, "CLUSTER", simulated.Names(1)[0]).Replace(text)
	}
	f.commit("Change the fleet", nil)
}

// deploy runs wheel deploy fleet --hub as an administrator, and expects an outcome, which is empty for an error.
func (f fleetRepo) deploy(account string, want rollouts.Outcome, parts ...string) {
	f.Helper()
	var out strings.Builder
	deployment := &deploy.Deployment{
		Hub: f.admin.Hub, Name: "fleet", Repository: "shop", ServiceAccount: account, Target: &corev1alpha1.ApplicationPlacement{Hub: true},
		Git: &deploy.Git{Repo: f.url, Directory: "fleet", Poll: time.Hour}, Report: func(line string) { fmt.Fprintln(&out, line) },
	}
	ctx, cancel := context.WithTimeout(f.Context(), waitTimeout)
	defer cancel()
	outcome, err := deployment.Run(ctx)
	fmt.Fprintln(&out, err)
	if outcome != want || slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(out.String(), part) }) {
		space, _ := f.admin.Space(f.Context(), "fleet")
		f.Fatalf("the outcome is %q, want %q with %q:\n%s%+v", outcome, want, parts, &out, space)
	}
}

// exists reads an object, and reports whether it is there and not being deleted.
func (f fleetRepo) exists(object client.Object) bool {
	f.Helper()
	err := f.admin.Client.Get(f.Context(), client.ObjectKeyFromObject(object), object)
	testkit.Must(f, client.IgnoreNotFound(err))
	return err == nil && object.GetDeletionTimestamp() == nil
}

func (f fleetRepo) await(what string, done func() bool) {
	f.Helper()
	testkit.Eventually(f, waitTimeout, func() string {
		if done() {
			return ""
		}
		space, _ := f.admin.Space(f.Context(), "fleet")
		return fmt.Sprintf("waiting until %s: %+v", what, space)
	})
}

func (f fleetRepo) confirm(objects ...string) {
	f.Helper()
	confirmation := rollouts.Confirmation{Key: client.ObjectKey{Namespace: f.namespace, Name: "fleet"}, OfSpace: true, Objects: objects}
	testkit.Must(f, confirmation.Run(f.Context(), io.Discard, f.admin.Client))
}

func repositoryFile(name, description string) string {
	return fmt.Sprintf("{apiVersion: package.wheelwright.dev/v1alpha1, kind: Repository, metadata: {name: %s}, spec: {description: %s}}\n", name, description)
}

func hubSpaceFile(name, account string) string {
	return fmt.Sprintf(`{apiVersion: change.wheelwright.dev/v1alpha1, kind: Space, metadata: {name: %[1]s}, spec: {
  package: {repository: shop, name: %[1]s}, git: {repo: "URL", directory: %[1]s, poll: 1h}, target: {hub: true}, serviceAccountName: %s}}`, name, account)
}

var wholeFleet = content.Files{
	"fleet/self.yaml": hubSpaceFile("fleet", "fleet") + "\n---\n{apiVersion: v1, kind: Namespace, metadata: {name: HOME}}\n---\n" + repositoryFile("shop", "own"),
	"fleet/trait.yaml": `{apiVersion: core.wheelwright.dev/v1alpha1, kind: TraitDefinition, metadata: {name: HOME},
  spec: {files: {template.cue: "phase: \"pre\"\nparameters: {}\npatch: properties: {}"}}}`,
	"fleet/apps/a-base.yaml": `{apiVersion: change.wheelwright.dev/v1alpha1, kind: Space, metadata: {name: shop, namespace: HOME-apps}, spec: {
  package: {repository: apps, name: shop}, git: {repo: "URL", directory: deploy, poll: 1h}, automaticOrders: {promoteTo: prod}, enforceWorkflow: true,
  workflow: {stages: [{name: dev, whereSpace: "Labels.Stage = 'dev'"}, {name: prod, whereSpace: "Labels.Stage = 'prod'", approvals: 1}]}}}
---
{apiVersion: change.wheelwright.dev/v1alpha1, kind: Space, metadata: {name: dev, namespace: HOME-apps, labels: {Stage: dev}}, spec: {
  package: {repository: apps, name: dev}, upstream: shop, cloneUpstream: true, target: {clusters: [CLUSTER]}}}`,
	"fleet/apps/b-prod.yaml": `{apiVersion: change.wheelwright.dev/v1alpha1, kind: Space, metadata: {name: prod, namespace: HOME-apps, labels: {Stage: prod}}, spec: {
  package: {repository: apps, name: prod}, upstream: shop, cloneUpstream: true, target: {clusters: [CLUSTER]}, removalLimit: 1}}`,
	"fleet/apps/c-after.yaml": `{apiVersion: change.wheelwright.dev/v1alpha1, kind: Space, metadata: {name: after, namespace: HOME-apps}, spec: {
  package: {repository: apps, name: after}, git: {repo: "URL", directory: after, poll: 1h}, dependsOn: [{name: shop}], target: {clusters: [CLUSTER]}}}`,
	"after/after.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: after}}",
	"fleet/apps/z-namespace.yaml": `{apiVersion: package.wheelwright.dev/v1alpha1, kind: Repository, metadata: {name: apps, namespace: HOME-apps}}
---
{apiVersion: cluster.open-cluster-management.io/v1beta1, kind: Placement, metadata: {name: some, namespace: HOME-apps}, spec: {numberOfClusters: 1}}
---
{apiVersion: cluster.open-cluster-management.io/v1beta2, kind: ManagedClusterSetBinding, metadata: {name: default, namespace: HOME-apps}, spec: {clusterSet: default}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: HOME-apps}}`,
}

func TestFleetIsAppliedFromGit(t *testing.T) {
	f := fleetRepo{newGitFixture(t)}
	apps, account := f.namespace+"-apps", "system:serviceaccount:"+f.namespace+":fleet"
	space := func(name string) *changev1alpha1.Space {
		return &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: apps, Name: name}}
	}
	placement := func() *clusterv1beta1.Placement {
		return &clusterv1beta1.Placement{ObjectMeta: metav1.ObjectMeta{Namespace: apps, Name: "some"}}
	}
	trait := func() *corev1alpha1.TraitDefinition {
		return &corev1alpha1.TraitDefinition{ObjectMeta: metav1.ObjectMeta{Name: f.namespace}}
	}
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: apps}}
	with := func(changes content.Files) content.Files {
		files := maps.Clone(wholeFleet)
		maps.Copy(files, changes)
		return files
	}

	// One invalid Space in a namespace that does not exist yet keeps everything from being applied.
	f.push(with(content.Files{"fleet/apps/b-prod.yaml": strings.Replace(wholeFleet["fleet/apps/b-prod.yaml"], "upstream: shop", "upstream: prod", 1)}))
	f.deploy("", rollouts.Failed, "ServiceAccount fleet is created", "nothing is applied", "apps/b-prod.yaml", "cannot take changes from itself")
	if f.exists(namespace) || f.exists(trait()) {
		t.Fatal("a refused commit was applied in part")
	}
	f.push(wholeFleet)
	f.deploy("", rollouts.Healthy, "is applied to the hub: 12 objects", "Space dev: healthy on 1 cluster", "Space after: it waits for Space "+apps+"/prod", "2 of 4 Spaces not delivered yet")
	if base := space("shop"); !f.exists(base) || base.Spec.AutomaticOrders.Author != account || base.Spec.ProposedBy != account {
		t.Errorf("the base does not name the account: %+v", base.Spec)
	}

	// Renaming files writes nothing. The only write is the edit of a protected Space.
	f.await("prod is protected", func() bool { prod := space("prod"); return f.exists(prod) && prod.IsProtected() })
	versions := func() string {
		base, p, definition := space("shop"), placement(), trait()
		return fmt.Sprint(f.exists(base), base.UID, base.Generation, base.Annotations, f.exists(p), p.ResourceVersion, f.exists(definition), definition.ResourceVersion)
	}
	before, renamed := versions(), content.Files{}
	for name, text := range wholeFleet {
		renamed[strings.Replace(name, "fleet/", "fleet/moved/", 1)] = strings.Replace(text, ", removalLimit: 1", "", 1)
	}
	f.push(renamed)
	f.deploy("", rollouts.Healthy, "revision 3 is applied")
	if prod := space("prod"); !f.exists(prod) || prod.Spec.RemovalLimit != nil || prod.Annotations[changev1alpha1.ChangedByAnnotation] != account {
		t.Errorf("the protected Space was not edited in the account's name: %+v", prod)
	}

	// Invalid and empty commits change nothing.
	f.push(with(content.Files{"fleet/more.yaml": "{apiVersion: v1, kind: ServiceAccount, metadata: {name: more}}"}))
	f.deploy("", "", "more.yaml:1: ServiceAccount more: this kind cannot be applied to the hub", "revision 3 stays")
	rows, _, err := inventory.Rows(t.Context(), f.admin.Client, inventory.Query{Namespace: f.namespace})
	if err != nil || len(rows) != 1 || !rows[0].Hub || rows[0].Revision != 3 || rows[0].Commit == "" || !strings.Contains(rows[0].Message, "more.yaml:1") {
		t.Errorf("wheel list shows %+v (%v)", rows, err)
	}
	f.push(content.Files{"fleet/README.md": "Moved."})
	f.deploy("", "", "revision 3 stays")
	if after := versions(); after != before {
		t.Errorf("unchanged objects were written:\n%s\n%s", before, after)
	}

	// Drift is repaired meanwhile, without a fetch.
	testkit.Must(f, f.patch(f.admin, placement(), `{"spec": {"numberOfClusters": 3, "clusterSets": ["other"]}}`))
	testkit.Must(f, f.admin.Client.Delete(t.Context(), trait()))
	f.await("the drift is repaired", func() bool {
		p := placement()
		return f.exists(p) && *p.Spec.NumberOfClusters == 1 && p.Spec.ClusterSets == nil && f.exists(trait())
	})

	// A commit that drops everything deletes only the definition. The Space never offers to delete itself.
	f.push(content.Files{"fleet/other.yaml": repositoryFile("other", "stays")})
	f.deploy("", rollouts.Failed, "wheel rollout confirm space fleet", "kept: Namespace/"+f.namespace+", Repository/"+f.namespace+"/shop, Space/"+f.namespace+"/fleet")
	var pending []string
	for _, removal := range f.awaitSpace("fleet", condition.Removing, "not deleted until").Status.PendingRemovals {
		pending = append(pending, strings.Replace(removal.Object, apps, "apps", 1))
	}
	want := "ManagedClusterSetBinding/apps/default Namespace/apps Placement/apps/some Repository/apps/apps Space/apps/after Space/apps/dev Space/apps/prod Space/apps/shop"
	if strings.Join(pending, " ") != want || f.exists(trait()) || !f.exists(space("prod")) || !f.exists(placement()) {
		t.Errorf("these wait for confirmation: %v, and only the definition must be gone", pending)
	}
	f.confirm("Space/"+apps+"/prod", "Namespace/"+apps)
	f.await("prod is deleted", func() bool { return !f.exists(space("prod")) })
	if !f.exists(space("dev")) || !f.exists(namespace) {
		t.Error("an unconfirmed Space was deleted")
	}
	f.confirm()
	f.await("the namespace is deleted", func() bool { return !f.exists(namespace) })

	fleet := &changev1alpha1.Space{ObjectMeta: f.named("fleet")}
	testkit.Must(f, f.admin.Client.Delete(t.Context(), fleet))
	if f.exists(fleet) || len(fleet.Finalizers) > 0 || !f.exists(&packagev1alpha1.Repository{ObjectMeta: f.named("other")}) {
		t.Error("deleting the Space must leave its objects")
	}
}

func TestHubTargetPreventsEscalation(t *testing.T) {
	f := fleetRepo{newGitFixture(t)}
	user := "system:serviceaccount:" + f.namespace + ":narrow"
	repository := func(name string) *packagev1alpha1.Repository {
		return &packagev1alpha1.Repository{ObjectMeta: f.named(name)}
	}
	fleet := func() *changev1alpha1.Space {
		space := f.base()
		space.Name, space.Spec.Package.Name, space.Spec.Git.Directory = "fleet", "fleet", "fleet"
		space.Spec.Target, space.Spec.ServiceAccountName = &corev1alpha1.ApplicationPlacement{Hub: true}, "narrow"
		return space
	}
	refused := func(err error, message string) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), message) {
			t.Errorf("got %v, want a refusal with %q", err, message)
		}
	}

	// bob may deploy, but not act as the account. He publishes the package before there is a Space.
	first := packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeInit, Init: &packagev1alpha1.PackageInitTaskSpec{}}
	f.publish("fleet", "first", first, content.Files{"Kptfile": settings("fleet", "")["Kptfile"], "early.yaml": repositoryFile("early", "unreviewed")})
	refused(f.bob.Client.Create(t.Context(), fleet()), "permission to impersonate ServiceAccount narrow")
	for message, edit := range map[string]func(*changev1alpha1.SpaceSpec){
		"needs spec.git and spec.serviceAccountName": func(spec *changev1alpha1.SpaceSpec) { spec.ServiceAccountName = "" },
		"cannot have spec.targetNamespace":           func(spec *changev1alpha1.SpaceSpec) { spec.TargetNamespace = "other" },
	} {
		space := fleet()
		edit(&space.Spec)
		refused(f.admin.Client.Create(t.Context(), space), message)
	}

	// The hub cannot act as an account until that is granted.
	f.push(content.Files{"fleet/a.yaml": repositoryFile("a", "first"), "fleet/b.yaml": "{apiVersion: v1, kind: Namespace, metadata: {name: HOME-new}}"})
	testkit.Must(f, f.admin.Client.Create(t.Context(), fleet()))
	f.awaitSpace("fleet", condition.Ready, "the hub may not act as ServiceAccount narrow")
	refused(f.patch(f.bob, fleet(), `{"spec": {"git": {"directory": "other"}}}`), "permission to impersonate")
	refused(f.patch(f.bob, fleet(), `{"spec": {"confirmedRemovals": [{"id": "any"}]}}`), "permission to impersonate")
	refused(f.patch(f.admin, fleet(), `{"spec": {"target": null}}`), "spec.target.hub cannot change")
	draft := &packagev1alpha1.PackageRevision{ObjectMeta: f.named("shop.fleet.second"), Spec: packagev1alpha1.PackageRevisionSpec{
		Repository: "shop", PackageName: "fleet", WorkspaceName: "second", Tasks: []packagev1alpha1.Task{first},
	}}
	f.await("the policy knows the Space", func() bool {
		err := f.bob.Client.Create(t.Context(), draft.DeepCopy(), client.DryRunAll)
		return apierrors.IsForbidden(err) && strings.Contains(err.Error(), "which Space fleet applies to the hub")
	})

	// The account may write Repositories and Spaces here, and no Namespace.
	f.deploy("narrow", "", "there is no ServiceAccount")
	testkit.Must(f, f.admin.Client.Create(t.Context(), &corev1.ServiceAccount{ObjectMeta: f.named("narrow")}))
	testkit.Must(f, f.admin.Client.Create(t.Context(), &rbacv1.RoleBinding{
		ObjectMeta: f.named("narrow"), RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "wheelwright-fleet-applier"},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: f.namespace, Name: "narrow"}},
	}))
	testplane.AwaitRight(t, hubConfig, authorizationv1.SubjectAccessReviewSpec{User: user, ResourceAttributes: &authorizationv1.ResourceAttributes{
		Namespace: f.namespace, Verb: "create", Group: "package.wheelwright.dev", Resource: "repositories",
	}})
	f.deploy("narrow", rollouts.Failed, "RoleBinding wheelwright-hub-as-narrow is created", "nothing is applied", "Namespace/"+f.namespace+"-new", user)
	if f.exists(repository("a")) || f.exists(repository("early")) {
		t.Error("a refused commit, or a revision that is not from a commit, was applied")
	}

	// It leaves alone what another tool or Space manages. A nested Space takes over what its parent drops.
	flux := repository("flux")
	flux.Labels = map[string]string{"kustomize.toolkit.fluxcd.io/name": "apps"}
	testkit.Must(f, f.admin.Client.Create(t.Context(), flux))
	files := content.Files{
		"fleet/a.yaml": repositoryFile("a", "parent"), "fleet/flux.yaml": repositoryFile("flux", "mine"), "fleet/nested.yaml": hubSpaceFile("nested", "narrow"),
		"nested/a.yaml": repositoryFile("a", "child"),
	}
	f.push(files)
	f.deploy("narrow", rollouts.Failed, "is managed by Flux")
	f.awaitSpace("nested", condition.Ready, "is applied by Space "+f.namespace+"/fleet")
	if a := repository("a"); !f.exists(a) || a.Spec.Description != "parent" || !f.exists(flux) || flux.Spec.Description != "" {
		t.Errorf("an object was taken from its manager: %+v, %+v", a, flux)
	}
	delete(files, "fleet/a.yaml")
	delete(files, "fleet/flux.yaml")
	f.push(files)
	testkit.Must(f, f.patch(f.bob, fleet(), fmt.Sprintf(`{"metadata": {"annotations": {%q: "now"}}}`, changev1alpha1.FetchAnnotation)))
	f.await("the Repository is handed over", func() bool {
		a, parent := repository("a"), fleet()
		return f.exists(a) && a.Spec.Description == "child" && f.exists(parent) && len(parent.Status.PendingRemovals) == 0
	})
}
