package charts_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"helm.sh/helm/v3/pkg/chartutil"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"wheelwright.dev/wheelwright/manifests/charts"
)

var allCharts = []string{charts.Hub, charts.Agent}

// Pods must meet the restricted Pod Security Standard, and request CPU and memory.
func TestPodsAreRestricted(t *testing.T) {
	evaluator, err := policy.NewEvaluator(policy.DefaultChecks())
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range allCharts {
		for variant, values := range map[string]map[string]any{
			"Defaults": nil,
			"Proxy":    {"global": map[string]any{"proxyConfig": map[string]any{"HTTPS_PROXY": "https://proxy:3129", "PROXY_CA_BUNDLE": "PEM"}}},
		} {
			pod := render[appsv1.Deployment](t, name, values).Spec.Template
			level := api.LevelVersion{Level: api.LevelRestricted, Version: api.LatestVersion()}
			for _, result := range evaluator.EvaluatePod(level, &pod.ObjectMeta, &pod.Spec) {
				if !result.Allowed {
					t.Errorf("%s, %s: %s: %s", name, variant, result.ForbiddenReason, result.ForbiddenDetail)
				}
			}
			for _, container := range pod.Spec.Containers {
				if container.Resources.Requests.Cpu().IsZero() || container.Resources.Requests.Memory().IsZero() {
					t.Errorf("%s, %s: container %s requests no CPU or no memory", name, variant, container.Name)
				}
			}
		}
	}
}

func TestChartsIncludeAllCRDs(t *testing.T) {
	var delivered []string
	for _, name := range allCharts {
		chart, err := charts.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, crd := range chart.CRDObjects() {
			delivered = append(delivered, filepath.Base(crd.Name))
		}
	}
	crds, err := filepath.Glob("../crds/*.yaml")
	if err != nil || len(crds) == 0 {
		t.Fatal(err, crds)
	}
	for _, crd := range crds {
		if !slices.Contains(delivered, filepath.Base(crd)) {
			t.Errorf("%s is in no chart: copy it to the folder crds of those that need it, and run 'make generate'", crd)
		}
	}
}

// kubectl apply -k must install the same objects as Helm.
func TestKustomizationsBuild(t *testing.T) {
	for folder, name := range map[string]string{"hub": charts.Hub, "agent": charts.Agent} {
		built, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), filepath.Join("..", folder))
		if err != nil {
			t.Fatal(err)
		}
		var kinds []string
		for _, resource := range built.Resources() {
			kinds = append(kinds, resource.GetKind()+" "+resource.GetName())
			if strategy, err := resource.GetFieldValue("spec.installStrategy"); err == nil {
				t.Errorf("an upgrade would reset the installStrategy of %s to %v", resource.GetName(), strategy)
			}
		}
		for _, want := range []string{"Namespace wheelwright-system", "Deployment " + name, "ServiceAccount " + name, "NetworkPolicy " + name} {
			if !slices.Contains(kinds, want) {
				t.Errorf("manifests/%s has no %s, only %s", folder, want, strings.Join(kinds, ", "))
			}
		}
	}
}

// Only multiple replicas get a PodDisruptionBudget, so that a single replica does not block a node drain.
func TestReplicas(t *testing.T) {
	for _, name := range allCharts {
		for replicas, protected := range map[int]bool{1: false, 2: true} {
			chart, err := charts.Load(name)
			if err != nil {
				t.Fatal(err)
			}
			rendered, err := charts.Render(chart, "wheelwright-system", map[string]any{"replicas": replicas})
			if err != nil {
				t.Fatal(err)
			}
			if got := strings.TrimSpace(rendered[name+"/templates/disruption.yaml"]) != ""; got != protected {
				t.Errorf("%s with %d replicas: a PodDisruptionBudget is %t", name, replicas, got)
			}
		}
	}
}

// Helm parses numbers as floats, and the hub does not start with a value such as 1.073741824e+10.
func TestHubEnv(t *testing.T) {
	values, err := chartutil.ReadValues([]byte(`env: {PV_MIN_SIZE_BYTES: 10737418240, PV_BUFFER_RATIO: 1.5, ENABLE_INGRESS: false, VRS_LOG_LEVEL: info,
  DEFAULT_VRS_PATH: null, GATEWAY_INGRESS_ANNOTATIONS: {a: b}}`))
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for _, variable := range render[appsv1.Deployment](t, charts.Hub, values).Spec.Template.Spec.Containers[0].Env {
		got[variable.Name] = variable.Value
	}
	want := map[string]string{
		"POD_NAMESPACE": "", "PV_MIN_SIZE_BYTES": "10737418240", "PV_BUFFER_RATIO": "1.5", "ENABLE_INGRESS": "false", "VRS_LOG_LEVEL": "info",
		"DEFAULT_VRS_PATH": "", "GATEWAY_INGRESS_ANNOTATIONS": `{"a":"b"}`,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("environment (-want +got):\n%s", diff)
	}
}

// Extra volumes provide the agent's local chart directories.
func TestAgentMountsExtraVolumes(t *testing.T) {
	for _, proxy := range []map[string]any{nil, {"HTTPS_PROXY": "https://proxy:3129", "PROXY_CA_BUNDLE": "PEM"}} {
		pod := render[appsv1.Deployment](t, charts.Agent, map[string]any{
			"global":            map[string]any{"proxyConfig": proxy},
			"extraVolumes":      []any{map[string]any{"name": "charts", "configMap": map[string]any{"name": "charts"}}},
			"extraVolumeMounts": []any{map[string]any{"name": "charts", "mountPath": "/charts"}},
		}).Spec.Template.Spec
		volumes, mounts := pod.Volumes, pod.Containers[0].VolumeMounts
		if len(volumes) != len(mounts) || volumes[len(volumes)-1].ConfigMap.Name != "charts" || mounts[len(mounts)-1].MountPath != "/charts" {
			t.Errorf("proxy %v: got volumes %v at %v", proxy, volumes, mounts)
		}
	}
}

func TestHubMountsExtraVolumes(t *testing.T) {
	pod := render[appsv1.Deployment](t, charts.Hub, map[string]any{
		"extraVolumes":      []any{map[string]any{"name": "vrs", "configMap": map[string]any{"name": "template"}}},
		"extraVolumeMounts": []any{map[string]any{"name": "vrs", "mountPath": "/vald"}},
	}).Spec.Template.Spec
	volumes, mounts := pod.Volumes, pod.Containers[0].VolumeMounts
	if len(volumes) != 2 || len(mounts) != 2 || volumes[1].ConfigMap.Name != "template" || mounts[1].MountPath != "/vald" {
		t.Errorf("got volumes %v at %v", volumes, mounts)
	}
}

func TestWebhookReceiverIsOptional(t *testing.T) {
	for _, isEnabled := range []bool{false, true} {
		values := map[string]any{}
		if isEnabled {
			values["webhook"] = map[string]any{"enabled": true, "secretName": "hooks"}
		}
		pod := render[appsv1.Deployment](t, charts.Hub, values).Spec.Template
		hub, ingress := pod.Spec.Containers[0], render[networkingv1.NetworkPolicy](t, charts.Hub, values).Spec.Ingress[0].Ports
		port, mount, volume := hub.Ports[len(hub.Ports)-1], hub.VolumeMounts[len(hub.VolumeMounts)-1], pod.Spec.Volumes[len(pod.Spec.Volumes)-1]
		for part, isPresent := range map[string]bool{
			"address":        slices.Contains(hub.Args, fmt.Sprint("--webhook-bind-address=:", port.ContainerPort)) && port.Name == "webhook",
			"secrets":        slices.Contains(hub.Args, "--webhook-secrets="+mount.MountPath) && mount.Name == volume.Name && volume.Secret.SecretName == "hooks",
			"network policy": ingress[len(ingress)-1].Port.String() == "webhook",
		} {
			if isPresent != isEnabled {
				t.Errorf("enabled is %t, and the %s is %t", isEnabled, part, isPresent)
			}
		}
	}
	service := render[corev1.Service](t, charts.Hub, map[string]any{"webhook": map[string]any{"enabled": true}}).Spec
	if service.Ports[0].Port != 80 || service.Ports[0].TargetPort.String() != "webhook" || service.Selector["app.kubernetes.io/name"] != charts.Hub {
		t.Errorf("the Service is %+v", service)
	}
}

// The hub resolves git hosts, and the agent chart repositories.
func TestNetworkPoliciesAllowDNS(t *testing.T) {
	for _, name := range allCharts {
		open := sets.New[string]()
		for _, rule := range render[networkingv1.NetworkPolicy](t, name, nil).Spec.Egress {
			for _, port := range rule.Ports {
				open.Insert(port.Port.String() + "/" + string(ptr.Deref(port.Protocol, "TCP")))
			}
		}
		if !open.HasAll("53/UDP", "53/TCP", "5353/UDP", "5353/TCP") {
			t.Errorf("%s allows only %v", name, sets.List(open))
		}
	}
}

// render renders a chart with values, and returns its object of type T.
func render[T any](t *testing.T, name string, values map[string]any) *T {
	t.Helper()
	chart, err := charts.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	rendered, err := charts.Render(chart, "wheelwright-system", values)
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range rendered {
		object, _, err := scheme.Codecs.UniversalDeserializer().Decode([]byte(file), nil, nil)
		if found, ok := any(object).(*T); err == nil && ok {
			return found
		}
	}
	t.Fatalf("chart %s has no %T", name, *new(T))
	return nil
}
