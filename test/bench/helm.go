package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"time"

	"helm.sh/helm/v3/pkg/action"
	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/repo"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const helmNamespace = "bench-helm"

// hundredObjects has no pods, so that the time to start them is in neither figure.
const hundredObjects = `{{ range until 20 }}{{ $name := printf "%s-%d" $.Release.Name . }}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: {{ $name }}}
---
apiVersion: v1
kind: Secret
metadata: {name: {{ $name }}}
stringData: {token: abc}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: {{ $name }}}
data: {page: hello}
---
apiVersion: v1
kind: Service
metadata: {name: {{ $name }}}
spec: {clusterIP: None, selector: {app: {{ $name }}}, ports: [{port: 80}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ $name }}}
spec:
  replicas: 0
  selector: {matchLabels: {app: {{ $name }}}}
  template:
    metadata: {labels: {app: {{ $name }}}}
    spec: {containers: [{name: web, image: "registry.example/web:1"}]}
{{ end }}`

// helmChart compares installing a chart of 100 objects through the agent and with Helm's SDK, and measures what healthy releases cost.
func (b *bench) helmChart(ctx context.Context) ([]record, error) {
	dir, err := os.MkdirTemp("", "wheelwright-bench-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	if err := b.prepareChart(ctx, dir); err != nil {
		return nil, err
	}
	server := httptest.NewTLSServer(http.FileServer(http.Dir(dir)))
	defer server.Close()
	before, err := b.residentAgent()
	if err != nil {
		return nil, err
	}
	installs := []func(name string) error{
		func(name string) error { return b.installWithAgent(ctx, server, name) },
		func(name string) error { return b.installWithSDK(ctx, server, dir, name, true) },
		func(name string) error { return b.installWithSDK(ctx, server, dir, name, false) },
	}
	took := make([][]time.Duration, len(installs))
	for n := range rounds(5, 1) * len(installs) {
		start, i, name := time.Now(), n%len(installs), fmt.Sprintf("r%d", n)
		if err := installs[i](name); err != nil {
			return nil, err
		}
		took[i] = append(took[i], time.Since(start))
		err := b.awaitDeployments(ctx, 20*(n+1))
		if err == nil && i == 0 {
			err = b.awaitHelmComponent(ctx, name, condition.Ready)
		}
		if err != nil {
			return nil, err
		}
	}
	if err := awaitIdle(ctx, b.fleet.Pods(b.spoke)); err != nil {
		return nil, err
	}
	memory, err := b.residentAgent()
	if err != nil {
		return nil, err
	}
	config := b.fleet.Spokes()[0].Config
	idle, err := idleWrites(ctx, config, 3*idlePeriod())
	if err != nil {
		return nil, err
	}
	_, restart, err := measureRestart(ctx, b.fleet.Pods(b.spoke), config)
	return []record{
		measured("helm-100", percentile(took[0], 50), "ms").
			withBaseline(percentile(took[1], 50), "Helm's SDK with its default options").atMostTimes(1.5),
		measured("helm-100-tuned", percentile(took[0], 50), "ms").withFloor(percentile(took[2], 50), "Helm's SDK without client-side validation"),
		measured("helm-idle-writes", idle, "writes").atMost(0),
		measured("helm-restart-writes", restart.sum(), "writes").atMost(0).withNote(restart.String()),
		measured("agent-memory-helm", memory, "MiB").withBaseline(before, "the agent before the releases").atMost(300),
	}, err
}

// awaitDeployments keeps the work that one install causes for controllers out of the next measurement.
func (b *bench) awaitDeployments(ctx context.Context, count int) error {
	complete := map[string]bool{}
	return awaitAll(ctx, b.spokeClient, &appsv1.DeploymentList{}, helmNamespace, func(event watch.Event) bool {
		if deployment, ok := event.Object.(*appsv1.Deployment); ok && slices.ContainsFunc(deployment.Status.Conditions,
			func(c appsv1.DeploymentCondition) bool { return c.Reason == "NewReplicaSetAvailable" }) {
			complete[deployment.Name] = true
		}
		return len(complete) == count
	})
}

// prepareChart writes a chart repository to dir, and creates a namespace whose default account may install the chart.
func (b *bench) prepareChart(ctx context.Context, dir string) error {
	for _, object := range []client.Object{
		&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: helmNamespace}},
		&rbacv1.RoleBinding{
			ObjectMeta: metav1.ObjectMeta{Namespace: helmNamespace, Name: "default"},
			RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "admin"},
			Subjects:   []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: helmNamespace, Name: "default"}},
		},
	} {
		if err := b.spokeClient.Create(ctx, object); err != nil {
			return fmt.Errorf("creating %s: %w", object.GetName(), err)
		}
	}
	if _, err := chartutil.Save(&chart.Chart{
		Metadata:  &chart.Metadata{APIVersion: chart.APIVersionV2, Name: "hundred", Version: "1.0.0"},
		Templates: []*chart.File{{Name: "templates/objects.yaml", Data: []byte(hundredObjects)}},
	}, dir); err != nil {
		return err
	}
	index, err := repo.IndexDirectory(dir, "")
	if err != nil {
		return err
	}
	return index.WriteFile(filepath.Join(dir, "index.yaml"), 0o600)
}

// installWithAgent returns when the agent has installed the chart and has assessed all of its objects once.
func (b *bench) installWithAgent(ctx context.Context, server *httptest.Server, name string) error {
	properties := fmt.Appendf(nil, `{"chart":"hundred","version":"1.0.0","repository":%q,"insecureSkipTLSVerify":true}`, server.URL)
	if err := b.spokeClient.Create(ctx, &corev1alpha1.Component{
		ObjectMeta: metav1.ObjectMeta{Namespace: helmNamespace, Name: name},
		Spec:       corev1alpha1.ComponentSpec{Type: "helm", Properties: &runtime.RawExtension{Raw: properties}},
	}); err != nil {
		return err
	}
	return b.awaitHelmComponent(ctx, name, condition.Applied)
}

func (b *bench) awaitHelmComponent(ctx context.Context, name, conditionType string) error {
	return awaitAll(ctx, b.spokeClient, &corev1alpha1.ComponentList{}, helmNamespace, func(event watch.Event) bool {
		component, ok := event.Object.(*corev1alpha1.Component)
		return ok && component.Name == name && meta.IsStatusConditionTrue(component.Status.Conditions, conditionType)
	})
}

// installWithSDK has a warm discovery cache and no client-side rate limit.
func (b *bench) installWithSDK(ctx context.Context, server *httptest.Server, cacheDir, name string, validate bool) error {
	response, err := server.Client().Get(server.URL + "/hundred-1.0.0.tgz")
	if err != nil {
		return err
	}
	defer response.Body.Close()
	loaded, err := loader.LoadArchive(response.Body)
	if err != nil {
		return err
	}
	spoke := b.fleet.Spokes()[0].Config
	flags := genericclioptions.NewConfigFlags(true).WithDiscoveryQPS(-1).WithWrapConfigFn(func(*rest.Config) *rest.Config { return unthrottled(spoke) })
	flags.KubeConfig, flags.APIServer, flags.Namespace, flags.CacheDir = ptr.To(os.DevNull), &spoke.Host, ptr.To(helmNamespace), &cacheDir
	flags.BearerToken = ptr.To("unused") // the wrapper replaces all credentials; without any, client-go would prompt for them
	config := &action.Configuration{}
	if err := config.Init(flags, helmNamespace, "secret", func(string, ...any) {}); err != nil {
		return err
	}
	install := action.NewInstall(config)
	install.ReleaseName, install.Namespace, install.DisableOpenAPIValidation = name, helmNamespace, !validate
	_, err = install.RunWithContext(ctx, loaded, nil)
	return err
}
