package change_test

import (
	"fmt"
	"strings"
	"testing"

	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/capability"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/wheel/inventory"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/test/simulated"
)

// viewer has only the role wheelwright-viewer, in the team's namespace.
func (t *team) viewer() client.Client {
	user := "viewer-of-" + t.namespace
	testkit.Must(t, t.admin.Client.Create(t.Context(), &rbacv1.RoleBinding{
		ObjectMeta: t.named(user), RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "wheelwright-viewer"},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: user}},
	}))
	access := &authorizationv1.ResourceAttributes{Namespace: t.namespace, Group: changev1alpha1.GroupVersion.Group, Resource: "spaces", Verb: "list"}
	testplane.AwaitRight(t, hubConfig, authorizationv1.SubjectAccessReviewSpec{User: user, ResourceAttributes: access})
	return t.client(user)
}

// awaitRows waits until wheel list has a row that begins with each text, and no other.
func (t *team) awaitRows(reader client.Reader, cluster string, want ...string) {
	t.Helper()
	testkit.Eventually(t, waitTimeout, func() string {
		rows, warnings, err := inventory.Rows(t.Context(), reader, inventory.Query{Namespace: t.namespace, Cluster: cluster})
		testkit.Must(t, err)
		matches, got := len(rows) == len(want) && len(warnings) == 0, warnings
		for i, row := range rows {
			line := fmt.Sprintf("%s/%s %d %s %v%s %d/%d %s %s",
				row.Name, row.Stage, row.Revision, row.Label(), row.Images, row.Incomplete, row.Clusters.Healthy, row.Clusters.Desired, row.State, row.Message)
			got, matches = append(got, line), matches && strings.HasPrefix(line, want[i])
		}
		if matches {
			return ""
		}
		return fmt.Sprintf("the rows are\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	})
}

func webPod(image string) string {
	return "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\nspec: {containers: [{name: web, image: \"" + image + "\"}]}\n"
}

func TestListShowsChartVersionPerStage(t *testing.T) {
	f := newGitFixture(t)
	viewer, cluster := f.viewer(), simulated.Names(1)[0]
	f.advertise(cluster, capability.Claim()) // a chart travels in chunks
	first := f.commit("Add the chart", content.Files{
		"deploy/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}", "deploy/values.yaml": "registry: dev", "deploy/values-prod.yaml": "registry: prod",
		"deploy/templates/web.yaml": webPod("{{ .Values.registry }}/web:{{ .Chart.Version }}"),
	})[:7]
	base := f.staged(`[{name: dev, target: {clusters: [@1]}}, {name: prod, valuesFiles: [values-prod.yaml], target: {clusters: [@1]}, approvals: 1}]`)
	base.Spec.AutomaticOrders = &changev1alpha1.AutomaticOrders{PromoteTo: "prod", Author: "bob"}
	testkit.Must(t, f.bob.Client.Create(t.Context(), base))
	prod := "shop/prod 1 shop-1.0.0 " + first + " [prod/web:1.0.0] 1/1 "
	f.awaitRows(viewer, "", "shop/dev 1 shop-1.0.0 "+first+" [dev/web:1.0.0] 1/1 Healthy", prod+"Healthy")

	second := f.commit("Release 1.1.0", content.Files{"deploy/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.1.0}"})[:7]
	f.fetch("is published as revision 2")
	dev := "shop/dev 2 shop-1.1.0 " + second + " [dev/web:1.1.0] 1/1 "
	f.awaitRows(viewer, "", dev+"Healthy", prod+"Waiting revision 2, ChangeOrder shop-2: ")
	f.awaitRows(viewer, cluster, dev+"Healthy", prod+"Waiting revision 2, ChangeOrder shop-2: ")

	broken := f.commit("Break the chart", content.Files{"deploy/Chart.yaml": "name: ["})[:7]
	f.fetch("revision 2 stays")
	f.awaitRows(viewer, "", dev+"Blocked commit "+broken, prod+"Blocked commit "+broken)
}

func TestHubBackfillsVersions(t *testing.T) {
	f := newGitFixture(t)
	commit := f.commit("Add the overlay", content.Files{
		"deploy/web.yaml": webPod("web"), "deploy/kustomization.yaml": "{resources: [web.yaml], images: [{name: web, newTag: '2.0'}]}",
	})[:7]
	space := f.base()
	space.Spec.Target = &corev1alpha1.ApplicationPlacement{Clusters: simulated.Names(2)}
	testkit.Must(t, f.bob.Client.Create(t.Context(), space))
	row := "shop/ 1 " + commit + " [web:2.0] 2/2 Healthy"
	f.awaitRows(f.admin.Client, "", row)
	app := &corev1alpha1.Application{ObjectMeta: f.named("shop-manifests")}
	testkit.Must(t, f.admin.Client.Get(t.Context(), client.ObjectKeyFromObject(app), app))
	before := app.Generation

	// An older hub has left no versions, and a new one reconciles each Space when it starts.
	testkit.Must(t, f.admin.Client.Status().Patch(t.Context(), space, client.RawPatch(types.MergePatchType, []byte(`{"status": {"versions": null}}`))))
	testkit.Must(t, f.patch(f.admin, space, `{"metadata": {"annotations": {"example.com/wake": "1"}}}`))
	f.awaitRows(f.admin.Client, "", row)
	if testkit.Must(t, f.admin.Client.Get(t.Context(), client.ObjectKeyFromObject(app), app)); app.Generation != before {
		t.Errorf("the Application went from generation %d to %d", before, app.Generation)
	}
}
