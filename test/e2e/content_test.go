package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	addonpkg "wheelwright.dev/wheelwright/addon"
	"wheelwright.dev/wheelwright/cli/packages"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/test/simulated"
)

// platform is a Space that delivers to one cluster.
type platform struct {
	*testing.T
	hub   packages.Hub
	space *changev1alpha1.Space
}

func newPlatform(t *testing.T) *platform {
	p, name := &platform{T: t}, metav1.ObjectMeta{Namespace: newNamespace(t), Name: "platform"}
	hubClient, err := simulated.NewClient(shared.fleet.Hub().Config)
	testkit.Must(p, err)
	p.hub = packages.Hub{Client: hubClient, Namespace: name.Namespace}
	testkit.Must(p, hubClient.Create(t.Context(), &packagev1alpha1.Repository{ObjectMeta: name}))
	p.space = &changev1alpha1.Space{ObjectMeta: name, Spec: changev1alpha1.SpaceSpec{
		Package: changev1alpha1.SpacePackage{Repository: name.Name, Name: name.Name}, Target: &corev1alpha1.ApplicationPlacement{Clusters: []string{prodCluster}},
	}}
	create(t, p.space)
	t.Cleanup(func() {
		testkit.Must(p, client.IgnoreNotFound(hubClient.Delete(context.WithoutCancel(t.Context()), p.space)))
	})
	return p
}

// release publishes the files and waits until they are healthy.
func (p *platform) release(workspace string, files content.Files) {
	p.Helper()
	p.awaitRelease(p.publish(workspace, files))
}

func (p *platform) publish(workspace string, files content.Files) *packagev1alpha1.PackageRevision {
	p.Helper()
	files["Kptfile"] = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {name: platform}\n"
	task := packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeInit, Init: &packagev1alpha1.PackageInitTaskSpec{}}
	if last := p.space.Status.Release; last != nil {
		task = packagev1alpha1.Task{Type: packagev1alpha1.TaskTypeEdit, Edit: &packagev1alpha1.PackageEditTaskSpec{Source: packagev1alpha1.PackageRevisionRef{Name: last.PackageRevision}}}
	}
	draft, err := p.hub.Create(p.Context(), packagev1alpha1.PackageRevisionSpec{Repository: "platform", PackageName: "platform", WorkspaceName: workspace, Tasks: []packagev1alpha1.Task{task}})
	testkit.Must(p, err)
	draft, err = p.hub.Push(p.Context(), draft, files)
	testkit.Must(p, err)
	_, err = p.hub.Publish(p.Context(), draft)
	testkit.Must(p, err)
	return draft
}

func (p *platform) awaitRelease(draft *packagev1alpha1.PackageRevision) {
	p.Helper()
	testkit.Retry(p.T, waitTimeout, func(ctx context.Context) error {
		err := shared.hubClient.Get(ctx, client.ObjectKeyFromObject(p.space), p.space)
		if status := p.space.Status; err != nil || status.Release == nil || status.Release.UID != draft.UID || !meta.IsStatusConditionTrue(status.Conditions, condition.Ready) {
			return fmt.Errorf("the Space is not ready: %+v (%v)", status, err)
		}
		return nil
	})
}

// awaitChunks waits until the cluster has exactly the chunks that its Components refer to, and returns their UIDs.
func (p *platform) awaitChunks() (uids sets.Set[types.UID]) {
	p.Helper()
	testkit.Retry(p.T, waitTimeout, func(ctx context.Context) error {
		components, secrets, inNamespace := &corev1alpha1.ComponentList{}, metadataOf(corev1.SchemeGroupVersion, "Secret"), client.InNamespace(p.hub.Namespace)
		testkit.Must(p, shared.spokeClients[prodCluster].List(ctx, components, inNamespace))
		testkit.Must(p, shared.spokeClients[prodCluster].List(ctx, secrets, inNamespace, client.MatchingFields{"type": chunk.SecretType}))
		wanted := sets.New[string]()
		for _, item := range components.Items {
			wanted.Insert(item.Spec.Content.Chunks...)
		}
		uids = sets.New[types.UID]()
		for _, item := range secrets.Items {
			uids.Insert(item.UID)
		}
		if len(uids) != len(wanted) {
			return fmt.Errorf("the cluster has %d chunks, want %d", len(uids), len(wanted))
		}
		return nil
	})
	return uids
}

func (p *platform) wantText(config, want string) {
	p.Helper()
	if got, err := spokeConfig(p.Context(), prodCluster, p.hub.Namespace, config, "text"); err != nil || got != want {
		p.Errorf("ConfigMap %s has %.40q (%v), want %.40q", config, got, err, want)
	}
}

func (p *platform) uninstall() {
	testkit.Must(p, shared.hubClient.Delete(p.Context(), p.space))
	testkit.Retry(p.T, waitTimeout, func(ctx context.Context) error {
		if left, err := leftovers(ctx, p.hub.Namespace); err != nil || len(left) > 0 {
			return fmt.Errorf("leftovers: %v (%v)", left, err)
		}
		return nil
	})
	p.awaitChunks()
}

// addOn resembles a cluster add-on: its own namespace, a second namespace, and a CRD with a custom resource.
const addOn = `
{apiVersion: NS.example.org/v1, kind: Gadget, metadata: {name: first, namespace: NS-other}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: NS}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: NS-other}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: gadgets.NS.example.org}
spec:
  group: NS.example.org
  scope: Namespaced
  names: {plural: gadgets, kind: Gadget}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
`

func textConfig(name, text string) string {
	return "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: " + name + "-config}\ndata:\n  text: " + text + "\n"
}

func TestLargeManifestsLifecycle(t *testing.T) {
	p := newPlatform(t)
	namespace := p.hub.Namespace
	onSpoke(t, prodCluster, &rbacv1.ClusterRole{
		ObjectMeta: metav1.ObjectMeta{Name: namespace, Labels: map[string]string{corev1alpha1.AggregateToAgentLabel: "true"}},
		Rules:      []rbacv1.PolicyRule{{APIGroups: []string{namespace + ".example.org"}, Resources: []string{"*"}, Verbs: []string{"*"}}},
	})
	random := "x" + incompressible(900_000) // one object that needs several works
	files := content.Files{"addon.yaml": strings.ReplaceAll(addOn, "NS", namespace), "a.yaml": textConfig("a", random), "z.yaml": textConfig("z", "first")}
	// Start small, and let the agent see the CRD created and deleted first.
	p.release("small", content.Files{"addon.yaml": files["addon.yaml"]})
	p.release("pruned", content.Files{"z.yaml": files["z.yaml"]})
	for i := range 128 {
		name := fmt.Sprint("m", i)
		files[name+".yaml"] = textConfig(name, strings.Repeat(name+incompressible(8<<10), 16))
	}
	p.release("first", files)
	p.wantText("a", random)
	before := p.awaitChunks()

	files["z.yaml"] = textConfig("renamed", "second")
	p.release("second", files)
	p.wantText("renamed", "second")
	p.wantText("z", "")
	if sent := p.awaitChunks().Difference(before); len(sent) == 0 || len(sent) > 2 {
		t.Errorf("a small edit sent %d of %d chunks", len(sent), len(before))
	}

	p.uninstall()
	crd := client.ObjectKey{Name: "gadgets." + namespace + ".example.org"}
	if err := shared.spokeClients[prodCluster].Get(t.Context(), crd, &apiextensionsv1.CustomResourceDefinition{}); !apierrors.IsNotFound(err) {
		t.Errorf("the CRD is not deleted: %v", err)
	}
}

func TestPackagedChartOutlivesAddon(t *testing.T) {
	p := newPlatform(t)
	keepAddon(t)
	for _, text := range []string{"first", "second"} { // the chart's version stays the same
		p.release(text, content.Files{"Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n", "templates/config.yaml": textConfig("web", text)})
		p.wantText("web", text)
	}
	before := p.awaitChunks()
	annotateAddon(t, addonpkg.OnDisableOrphan)
	disable(t)
	awaitAddonGone(t)
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: p.hub.Namespace, Name: "platform"}}
	awaitCondition(t, app, condition.Ready, metav1.ConditionFalse, dispatch.ReasonAddonNotEnabled)
	enable(t)
	awaitReady(t, app)
	if after := p.awaitChunks(); !after.Equal(before) {
		t.Errorf("the orphaned Component lost its chunks: %v, then %v", before, after)
	}
	p.uninstall()
	p.wantText("web", "")
}
