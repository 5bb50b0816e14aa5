package e2e

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"helm.sh/helm/v3/pkg/action"
	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/cli/values"
	"helm.sh/helm/v3/pkg/repo"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/internal/wheel/deploy"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// In these tests, spoke credentials are used only to inject and clear faults, and to check results.

func chartOf(templates ...string) content.Files {
	return content.Files{"Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n", "templates/all.yaml": strings.Join(templates, "\n---\n")}
}

func chartWith(template string) *chart.Chart {
	return &chart.Chart{
		Metadata:  &chart.Metadata{APIVersion: "v2", Name: "web", Version: "1.0.0"},
		Templates: []*chart.File{{Name: "templates/all.yaml", Data: []byte(template)}},
	}
}

// awaitCause waits until the hub reports a cause for the chart that contains text.
func (p *platform) awaitCause(text string) {
	p.Helper()
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: p.hub.Namespace, Name: p.space.Name}}
	testkit.Retry(p.T, waitTimeout, func(ctx context.Context) error { return hasCause(ctx, app, "chart", text) })
	testkit.Must(p, shared.hubClient.Get(p.Context(), client.ObjectKeyFromObject(p.space), p.space))
}

// deployed returns the package that wheel deploy creates from a chart.
func (p *platform) deployed(files content.Files, release deploy.Release) content.Files {
	folder, err := deploy.Source{Path: writeFolder(p.T, files), Release: release}.Read(p.Context(), p.space.Name)
	testkit.Must(p, err)
	return folder.Files
}

// helmCLI returns the configuration of a user who runs helm on the cluster.
func (p *platform) helmCLI() *action.Configuration {
	flags, config := genericclioptions.NewConfigFlags(false), &action.Configuration{}
	flags.Namespace, flags.CacheDir, flags.KubeConfig = &p.hub.Namespace, ptr.To(p.TempDir()), ptr.To(os.DevNull)
	spoke := clusterOf(shared.fleet, prodCluster).Config
	flags.APIServer, flags.WrapConfigFn = &spoke.Host, func(*rest.Config) *rest.Config { return rest.CopyConfig(spoke) }
	testkit.Must(p, config.Init(flags, p.hub.Namespace, "secret", func(string, ...any) {}))
	return config
}

func TestChartWithMissingCRDAndRemovedVersions(t *testing.T) {
	t.Parallel()
	p, spokeClient := newPlatform(t), shared.spokeClients[prodCluster]
	group := p.hub.Namespace + ".example.org"
	toy := func(version string) content.Files {
		return chartOf("apiVersion: " + group + "/" + version + "\nkind: Toy\nmetadata: {name: ball}")
	}
	crd := &unstructured.Unstructured{}
	testkit.Must(t, yaml.Unmarshal(fmt.Appendf(nil, `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: toys.%s},
spec: {group: %[1]s, scope: Namespaced, names: {kind: Toy, plural: toys}, versions: [
{name: v1, served: true, storage: false, %[2]s}, {name: v2, served: true, storage: false, %[2]s}, {name: v3, served: true, storage: true, %[2]s}]}}`,
		group, "schema: {openAPIV3Schema: {type: object}}"), &crd.Object))
	toys := func(version string) (*unstructured.UnstructuredList, error) {
		list := &unstructured.UnstructuredList{Object: map[string]any{"apiVersion": group + "/" + version, "kind": "ToyList"}}
		return list, spokeClient.List(t.Context(), list, client.InNamespace(p.hub.Namespace))
	}
	unserve := func(index int) {
		patch := fmt.Appendf(nil, `[{"op":"replace","path":"/spec/versions/%d/served","value":false}]`, index)
		testkit.Must(t, spokeClient.Patch(t.Context(), crd, client.RawPatch(types.JSONPatchType, patch)))
		testkit.Retry(t, waitTimeout, func(context.Context) error {
			if _, err := toys(fmt.Sprint("v", index+1)); err == nil {
				return fmt.Errorf("v%d is still served", index+1)
			}
			return nil
		})
	}

	first := p.publish("first", toy("v1"))
	p.awaitCause("no matches for kind")
	onSpoke(t, prodCluster, crd)
	p.awaitCause("forbidden")
	onSpoke(t, prodCluster, &rbacv1.ClusterRole{
		ObjectMeta: metav1.ObjectMeta{Name: p.hub.Namespace, Labels: map[string]string{corev1alpha1.AggregateToAgentLabel: "true"}},
		Rules:      []rbacv1.PolicyRule{{APIGroups: []string{group}, Resources: []string{"*"}, Verbs: []string{"*"}}},
	})
	p.awaitRelease(first)
	unserve(0)
	p.release("second", toy("v2"))
	unserve(1)
	p.uninstall()
	if left, err := toys("v3"); err != nil || len(left.Items) > 0 {
		t.Errorf("the uninstall left %v (%v)", left.Items, err)
	}
}

func TestChartWaitsForConflictingRelease(t *testing.T) {
	t.Parallel()
	p := newPlatform(t)
	testkit.Must(t, client.IgnoreAlreadyExists(shared.spokeClients[prodCluster].Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: p.hub.Namespace}})))
	install := action.NewInstall(p.helmCLI())
	install.ReleaseName, install.Namespace, install.DisableOpenAPIValidation = p.space.Name, p.hub.Namespace, true
	_, err := install.Run(chartWith(textConfig("web", "manual")), nil)
	testkit.Must(t, err)
	first := p.publish("first", chartOf(textConfig("web", "first")))
	p.awaitCause("was not installed by Wheelwright")
	_, err = action.NewUninstall(p.helmCLI()).Run(p.space.Name)
	testkit.Must(t, err)
	p.awaitRelease(first)
	p.uninstall()
}

func TestChartTakeOverAfterManualRollback(t *testing.T) {
	t.Parallel()
	p := newPlatform(t)
	p.release("first", chartOf(textConfig("web", "first")))
	p.release("second", chartOf(textConfig("web", "second")))
	testkit.Must(t, action.NewRollback(p.helmCLI()).Run(p.space.Name))
	p.awaitCause("which this Component did not deploy")
	p.wantText("web", "first")
	p.publish("unsigned", chartOf(textConfig("web", "third")))
	p.awaitCause("was not written with the agent's permissions")
	p.release("taken-over", p.deployed(chartOf(textConfig("web", "third")), deploy.Release{TakeOver: true}))
	p.wantText("web", "third")
	p.uninstall()
}

func TestChartRecoversFromInvalidHooksAndImmutableFields(t *testing.T) {
	t.Parallel()
	p := newPlatform(t)
	hook := func(kind, metadata, event string) string {
		return fmt.Sprintf("%s\nmetadata: {%s annotations: {helm.sh/hook: %s, helm.sh/hook-delete-policy: hook-succeeded}}", kind, metadata, event)
	}
	frozen := func(text string) string {
		return "apiVersion: v1\nkind: ConfigMap\nimmutable: true\ndata: {text: " + text + "}\n" +
			"metadata: {name: web-config, annotations: {" + corev1alpha1.RecreateAnnotation + `: "true"}}`
	}
	const job, config = "apiVersion: batch/v1\nkind: Job", "apiVersion: v1\nkind: ConfigMap"
	p.publish("nameless", chartOf(frozen("first"), hook(job, "", "pre-install")))
	p.awaitCause("pre-install")
	p.release("corrected", chartOf(frozen("first"), hook(config, "generateName: migrate-,", "pre-install")))
	p.release("recreated", chartOf(frozen("second"), hook(job, "name: without-pods,", "pre-delete")))
	p.wantText("web", "second")
	p.uninstall()
	p.wantText("web", "")
	awaitEvent(t, shared.spokeClients[prodCluster], p.hub.Namespace, "HookSkipped", "without-pods")
}

func TestChartValuesMatchHelm(t *testing.T) {
	t.Parallel()
	p := newPlatform(t)
	files := chartOf(textConfig("web", `{{ printf "%T %T %v" .Values.json .Values.set .Values.limits | quote }}`))
	files["values.yaml"] = "limits: {cpu: 1, memory: 1Gi}\n"
	p.release("first", p.deployed(files, deploy.Release{Values: values.Options{JSONValues: []string{"json=3"}, Values: []string{"set=3"}}}))
	p.wantText("web", "float64 int64 map[cpu:1 memory:1Gi]")
	testkit.Must(t, shared.hubClient.Patch(t.Context(), p.space, client.RawPatch(types.JSONPatchType, []byte(
		`[{"op":"add","path":"/spec/overrides","value":[{"components":[{"name":"chart","properties":{"values":{"limits":{"cpu":null}}}}]}]}]`))))
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		if got, err := spokeConfig(ctx, prodCluster, p.hub.Namespace, "web", "text"); got != "float64 int64 map[memory:1Gi]" {
			return fmt.Errorf("the override yields %q (%v)", got, err)
		}
		return nil
	})
	p.uninstall()
}

func TestChartDownloadIsRetriedAndCached(t *testing.T) {
	t.Parallel()
	if os.Getenv("FLEET") == "kind" {
		t.Skip("the agents cannot reach a server of the test")
	}
	dir := t.TempDir()
	_, err := chartutil.Save(chartWith(textConfig("web", "{{ .Values.text }}")), dir)
	testkit.Must(t, err)
	index, err := repo.IndexDirectory(dir, "")
	testkit.Must(t, err)
	testkit.Must(t, index.WriteFile(filepath.Join(dir, "index.yaml"), 0o600))
	var isOpen atomic.Bool
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		if isOpen.Load() {
			http.FileServer(http.Dir(dir)).ServeHTTP(w, request)
			return
		}
		w.Header().Set("Retry-After", "1")
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	t.Cleanup(server.Close)
	with := func(text string) map[string]any {
		return map[string]any{"chart": "web", "repository": server.URL, "version": "1.0.0", "insecureSkipTLSVerify": true, "values": map[string]any{"text": text}}
	}
	app := newApplication(t, newNamespace(t), "shop", onClusters(prodCluster), component("chart", "helm", with("first")))
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error { return hasCause(ctx, app, "chart", "429") })
	isOpen.Store(true)
	awaitReady(t, app)
	isOpen.Store(false)
	edit(t, app, setProperties("chart", with("second")))
	awaitReady(t, app)
}

func TestChartPatchesAndTestsInTargetNamespace(t *testing.T) {
	t.Parallel()
	p := newPlatform(t)
	target, patches := p.hub.Namespace+"-target", filepath.Join(t.TempDir(), "patches.yaml")
	testkit.Must(t, os.WriteFile(patches, []byte(textConfig("web", "patched")), 0o600))
	const test = "{apiVersion: batch/v1, kind: Job, metadata: {name: probe, annotations: {helm.sh/hook: test}},\n" +
		"spec: {template: {spec: {restartPolicy: Never, containers: [{name: probe, image: 'busybox:1.36'}]}}}}"
	await := func(namespace string) {
		t.Helper()
		testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
			if got, err := spokeConfig(ctx, prodCluster, namespace, "web", "text"); got != "patched" {
				return fmt.Errorf("namespace %s has %q (%v)", namespace, got, err)
			}
			return shared.spokeClients[prodCluster].Get(ctx, client.ObjectKey{Namespace: namespace, Name: "probe"}, &batchv1.Job{})
		})
	}
	p.release("first", p.deployed(chartOf(textConfig("web", "plain"), test),
		deploy.Release{PatchFiles: []string{patches}, TargetNamespace: target, CreateNamespace: true, Test: true}))
	await(target)
	testkit.Must(t, shared.hubClient.Patch(t.Context(), p.space, client.RawPatch(types.JSONPatchType, []byte(
		`[{"op":"add","path":"/spec/overrides","value":[{"components":[{"name":"chart","properties":{"targetNamespace":null}}]}]}]`))))
	await(p.hub.Namespace)
	p.uninstall()
	p.wantText("web", "")
}
