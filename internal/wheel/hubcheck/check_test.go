package hubcheck

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/fleet/apply"
	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/embedded"
	"wheelwright.dev/wheelwright/fleet/testplane"
	"wheelwright.dev/wheelwright/fleet/testplane/hubchart"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/manifests/charts"
)

const namespace = "wheelwright-system"

var config *rest.Config

func TestMain(m *testing.M) {
	log.SetLogger(logr.Discard())
	os.Exit(testplane.Run(m, embedded.Options{Name: "hub", NoScheduler: true, NoNodes: true}, func(plane *embedded.ControlPlane) error {
		config = plane.RESTConfig()
		return nil
	}))
}

func expect(t *testing.T, caller *rest.Config, parts ...string) {
	t.Helper()
	testkit.Retry(t, time.Minute, func(ctx context.Context) error {
		findings, err := Run(ctx, caller, namespace)
		if err != nil {
			return err
		}
		for _, finding := range findings {
			if (finding.Result == OK) != (finding.Fix == "") {
				return fmt.Errorf("want a fix if and only if the result is not OK: %+v", finding)
			}
		}
		var out strings.Builder
		testkit.Must(t, findings.Print(&out))
		for _, part := range parts {
			if !strings.Contains(strings.Join(strings.Fields(out.String()), " "), part) {
				return fmt.Errorf("%q is not in:\n%s", part, &out)
			}
		}
		return nil
	})
}

func TestInstallationSteps(t *testing.T) {
	ctx := t.Context()
	hubClient, err := client.New(config, client.Options{})
	testkit.Must(t, err)
	applyDir := func(dir string) {
		objects, err := apply.Path(dir)
		testkit.Must(t, err)
		testkit.Must(t, apply.Objects(ctx, config, objects))
	}
	create := func(apiVersion, kind, fields string) client.Object {
		objects, err := apply.Decode(strings.NewReader(fmt.Sprintf("apiVersion: %s\nkind: %s\n%s", apiVersion, kind, fields)))
		testkit.Must(t, err)
		testkit.Must(t, hubClient.Create(ctx, objects[0]))
		return objects[0]
	}
	setConditions := func(object client.Object, names ...string) {
		for i, name := range names {
			names[i] = fmt.Sprintf(`{"type":%q,"status":"True","reason":"Test","message":"","lastTransitionTime":"2026-01-01T00:00:00Z"}`, name)
		}
		testkit.Must(t, hubClient.Status().Patch(ctx, object, client.RawPatch(types.MergePatchType, []byte(`{"status":{"conditions":[`+strings.Join(names, ",")+`]}}`))))
	}

	expect(t, config, "ok Kubernetes", "error OCM", "clusteradm init", "warning CRDs: not installed", "warning hub manager: not installed fix: helm")
	assets, err := build.ControlPlane(ctx, nil)
	testkit.Must(t, err)
	applyDir(assets.HubCRDs())
	expect(t, config, "ok OCM", "no cluster has joined", "no namespace is bound")
	applyDir("../../../" + chartPath + "/crds")
	testkit.Must(t, hubchart.Install(ctx, config, namespace, "namespace.yaml", "addon.yaml"))
	expect(t, config, "ok CRDs", "the hub manager is not in namespace")
	testkit.Must(t, hubchart.Install(ctx, config, namespace, "deployment.yaml"))
	expect(t, config, "error hub manager: no replica")

	const clusters = "cluster.open-cluster-management.io/"
	create("v1", "Namespace", "metadata: {name: eu}")
	cluster := create(clusters+"v1", "ManagedCluster", "metadata: {name: eu, labels: {"+clusters+"clusterset: prod}}\nspec: {hubAcceptsClient: true}")
	expect(t, config, "fix: clusteradm addon enable --names wheelwright --clusters eu")
	addon := create("addon.open-cluster-management.io/v1alpha1", "ManagedClusterAddOn", "metadata: {name: wheelwright, namespace: eu, finalizers: ["+dispatch.AddonFinalizer+"]}\nspec: {}")
	expect(t, config, "error addon: cluster eu is unreachable")
	setConditions(cluster, "ManagedClusterConditionAvailable")
	expect(t, config, "is not installed on cluster eu")
	setConditions(addon, "ManifestApplied")
	expect(t, config, "the agent on cluster eu is unavailable")
	setConditions(addon, "ManifestApplied", "Available")
	expect(t, config, "ok addon: available on 1 cluster")

	create("core.wheelwright.dev/v1alpha1", "Application", "metadata: {name: shop, namespace: default}\nspec: {placement: {clusters: [eu]}, components: [{name: web, type: web}]}")
	expect(t, config, "error cluster sets", "fix: clusteradm clusterset bind default --namespace default")
	create(clusters+"v1beta2", "ManagedClusterSetBinding", "metadata: {name: prod, namespace: default}\nspec: {clusterSet: prod}")
	expect(t, config, "fix: clusteradm create clusterset prod", "contain no cluster")
	create(clusters+"v1beta2", "ManagedClusterSet", "metadata: {name: prod}")
	expect(t, config, "ok cluster sets")

	crd := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition"}}
	crd.SetName("applications.core.wheelwright.dev")
	const spec = "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/"
	for patch, want := range map[string]string{
		`[{"op":"remove","path":"` + spec + `paused"}]`:                        crd.GetName() + " fix: kubectl apply --server-side",
		`[{"op":"add","path":"` + spec + `future","value":{"type":"string"}}]`: "unknown CRDs: newer than this program",
	} {
		testkit.Must(t, hubClient.Patch(ctx, crd, client.RawPatch(types.JSONPatchType, []byte(patch))))
		expect(t, config, want)
		applyDir("../../../" + chartPath + "/crds")
		expect(t, config, "ok CRDs")
	}

	tenant := rest.CopyConfig(config)
	tenant.Impersonate.UserName = "tenant"
	expect(t, tenant, "unknown CRDs", "fix: run the check as a user")
}

func TestOCMVersions(t *testing.T) {
	for suffix, want := range map[string]Result{":v1.0.0": Error, ":v0.16.1@sha256:12": Error, ":v1.1.0": OK, ":v1.3.1": OK, ":v1.4.0": Warning, ":latest": OK, "@sha256:12": OK} {
		if got, message, _ := assessOCM("example.com:5000/registration" + suffix); got != want {
			t.Errorf("%s: got %s (%s), want %s", suffix, got, message, want)
		}
	}
}

func TestKubernetesVersions(t *testing.T) {
	for text, want := range map[string]bool{"v1.29.15+k3s1": true, "v1.30.0-eks-1a2b3c": false, "v1.33.4": false} {
		if older(text, oldestHub) != want {
			t.Errorf("%s: want too old to be %t", text, want)
		}
	}
	for name, oldest := range map[string]*version.Version{charts.Hub: oldestHub, charts.Agent: oldestSpoke} {
		chart, err := charts.Load(name)
		testkit.Must(t, err)
		if chart.Metadata.KubeVersion != fmt.Sprintf(">=%s.0-0", oldest) {
			t.Errorf("%s requires %s, and the check %s", name, chart.Metadata.KubeVersion, oldest)
		}
	}
}
