package change_test

import (
	"fmt"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/why"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/simulated"
)

func (t *team) patchSpaceSpec(name, spec string) {
	t.Helper()
	patch := client.RawPatch(client.Merge.Type(), []byte(`{"spec":`+spec+`}`))
	testkit.Must(t, t.admin.Client.Patch(t.Context(), &changev1alpha1.Space{ObjectMeta: t.named(name)}, patch))
}

func TestVariantsInheritDependencies(test *testing.T) {
	t, names := newTeam(test), simulated.Names(2)
	variant := func(name, upstream string, clusters ...string) {
		space := &changev1alpha1.Space{ObjectMeta: t.named(name), Spec: changev1alpha1.SpaceSpec{
			Package: changev1alpha1.SpacePackage{Repository: "shop", Name: name}, Upstream: upstream, Target: &corev1alpha1.ApplicationPlacement{Clusters: clusters},
		}}
		testkit.Must(t, t.admin.Client.Create(t.Context(), space))
	}
	publish := func(name string) {
		t.publish(name, "first", packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeInit, Init: &packagev1alpha1.PackageInitTaskSpec{}}, settings(name, "hello"))
	}
	t.space("shop", "", "Base", settings("shop", "hello"))
	t.patchSpaceSpec("shop", `{"dependsOn":[{"name":"operator"}]}`)
	t.space("shop-all", "shop", "Production", nil)
	waiting := t.awaitSpace("shop-all", condition.Ready, "waiting for Space "+t.namespace+"/operator, which does not exist")
	if because := why.ExplainSpace(waiting).Because; !strings.Contains(because, "operator, which does not exist") {
		t.Errorf("wheel why says %q", because)
	}

	t.space("operator", "", "Base", settings("operator", "hello"))
	variant("operator-dev", "operator", names[0])
	publish("operator-dev")
	t.awaitSpace("shop-all", condition.Ready, "1 of 2 healthy; objects on "+names[1]+": waiting for Space "+t.namespace+"/operator, which is not delivered to this cluster")
	variant("operator-prod", "operator", names[1])
	t.awaitSpace("shop-all", condition.Ready, "Space operator-prod has no published revision")
	publish("operator-prod")
	t.awaitSpace("shop-all", condition.Ready, "healthy on 2 clusters")

	t.Log("a cycle is refused, and ends with an edit of the base")
	t.patchSpaceSpec("operator", `{"dependsOn":[{"name":"shop"}]}`)
	t.awaitSpace("operator-dev", condition.Ready, "spec.dependsOn forms a cycle")
	t.patchSpaceSpec("operator", `{"dependsOn":null}`)
	t.awaitSpace("operator-dev", condition.Ready, "healthy on 1 cluster")
	testkit.Eventually(t, waitTimeout, func() string {
		app := &corev1alpha1.Application{}
		if err := t.admin.Client.Get(t.Context(), client.ObjectKey{Namespace: t.namespace, Name: "operator-prod-manifests"}, app); err != nil || len(app.Spec.DependsOn) > 0 {
			return fmt.Sprintf("operator-prod depends on %v (%v)", app.Spec.DependsOn, err)
		}
		return ""
	})

	t.Log("a blocked removal names the dependent")
	deleted := &changev1alpha1.Space{ObjectMeta: t.named("operator-dev")}
	testkit.Must(t, t.admin.Client.Delete(t.Context(), deleted))
	t.awaitSpace("operator-dev", condition.Ready, "of Space "+t.namespace+"/shop-all")
	testkit.Must(t, t.admin.Client.Delete(t.Context(), &changev1alpha1.Space{ObjectMeta: t.named("shop-all")}))
	testkit.Eventually(t, waitTimeout, func() string {
		if err := t.admin.Client.Get(t.Context(), client.ObjectKeyFromObject(deleted), deleted); !apierrors.IsNotFound(err) {
			return fmt.Sprintf("the Space is still there: %+v (%v)", deleted.Status, err)
		}
		return ""
	})
}

func TestCrossNamespaceDependencyRequiresPermission(test *testing.T) {
	t := newTeam(test)
	create := func(by client.Client, entry corev1alpha1.ApplicationDependency) error {
		return by.Create(t.Context(), &changev1alpha1.Space{ObjectMeta: t.named("shop"), Spec: changev1alpha1.SpaceSpec{
			Package: changev1alpha1.SpacePackage{Repository: "shop", Name: "shop"}, DependsOn: &[]corev1alpha1.ApplicationDependency{entry},
		}}, client.DryRunAll)
	}
	for kind, resource := range map[corev1alpha1.DependencyKind]string{"": "spaces", "Application": "applications"} {
		testkit.Eventually(t, waitTimeout, func() string { // a new policy takes effect after a moment
			err := create(t.alice.Client, corev1alpha1.ApplicationDependency{Kind: kind, Namespace: "platform", Name: "operator", Optional: true})
			if !apierrors.IsForbidden(err) || !strings.Contains(err.Error(), "platform/operator, which requires the verb depend on "+resource) {
				return fmt.Sprintf("blocking a removal: got %v", err)
			}
			return ""
		})
	}
	testkit.Must(t, create(t.alice.Client, corev1alpha1.ApplicationDependency{Namespace: "platform", Name: "operator", BlocksRemoval: new(false)}))
	testkit.Must(t, create(t.alice.Client, corev1alpha1.ApplicationDependency{Namespace: t.namespace, Name: "operator"}))
	testkit.Must(t, create(t.admin.Client, corev1alpha1.ApplicationDependency{Namespace: "platform", Name: "operator"}))
}

func TestSharedCommitReachesDependencyFirst(t *testing.T) {
	f := newGitFixture(t)
	both := func(greeting string) content.Files {
		files := greet(greeting)
		files["operator/settings.yaml"] = files["deploy/settings.yaml"]
		return files
	}
	f.commit("Add both", both("hello"))
	operator, prod, shop := f.base(), f.variant("operator-prod"), f.base()
	operator.Name, operator.Spec.Package.Name, operator.Spec.Git.Directory, prod.Spec.Upstream = "operator", "operator", "operator", "operator"
	shop.Spec.Target, shop.Spec.DependsOn = prod.Spec.Target, &[]corev1alpha1.ApplicationDependency{{Name: "operator"}}
	for _, space := range []*changev1alpha1.Space{operator, prod, shop} {
		testkit.Must(f, f.bob.Client.Create(t.Context(), space))
	}
	f.awaitSpace("shop", condition.Ready, "healthy on 1 cluster")

	commit := f.commit("Change both", both("hi"))
	f.fetch("is published as revision 2") // the dependency polls only once an hour
	f.awaitSpace("shop", condition.Ready, fmt.Sprintf("commit %.7s changes both, and Space operator-prod does not have it yet", commit))
	f.awaitSpace("operator", condition.SourceReady, "is published as revision 2")
	f.patchSpaceSpec("operator", `{"workflow":{"stages":[{"name":"prod","whereSpace":"Slug = 'operator-prod'"}]}}`)
	_, err := f.bob.Create(t.Context(), &changev1alpha1.ChangeOrder{ObjectMeta: f.named("upgrade"), Spec: changev1alpha1.ChangeOrderSpec{
		Space: "operator", Workflow: changev1alpha1.WorkflowReference{Space: "operator"}, Author: "bob", PromoteTo: "prod", PromotedBy: "bob",
	}})
	testkit.Must(f, err)
	f.awaitSpace("shop", condition.Ready, "healthy on 1 cluster")
}

func TestDeletedSiblingDependencyIsRecreated(test *testing.T) {
	t := newTeam(test)
	files := settings("shop", "hello")
	files["early.yaml"] = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: early, annotations: {argocd.argoproj.io/sync-wave: \"-1\"}}\n"
	files["app.yaml"] = "apiVersion: core.wheelwright.dev/v1alpha1\nkind: Application\nmetadata: {name: own}\n" +
		"spec: {components: [{name: a, type: kubernetes-objects, properties: {objects: [{apiVersion: v1, kind: ConfigMap, metadata: {name: own}}]}}]}\n"
	t.space("shop", "", "Base", files)
	t.patchSpaceSpec("shop", fmt.Sprintf(`{"target":{"clusters":[%q]}}`, simulated.Names(1)[0]))
	t.awaitSpace("shop", condition.Ready, "healthy on 1 cluster")
	deleted, key := &corev1alpha1.Application{}, client.ObjectKey{Namespace: t.namespace, Name: "shop-before"}
	testkit.Must(t, t.admin.Client.Get(t.Context(), key, deleted))
	testkit.Must(t, t.admin.Client.Delete(t.Context(), deleted))
	testkit.Eventually(t, waitTimeout, func() string {
		app := &corev1alpha1.Application{}
		if err := t.admin.Client.Get(t.Context(), key, app); err != nil || app.UID == deleted.UID {
			return fmt.Sprintf("it is not created again: %+v (%v)", app.Status.Conditions, err)
		}
		return ""
	})
}
