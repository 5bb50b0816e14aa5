package charts_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"open-cluster-management.io/addon-framework/pkg/addonfactory"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	addonpkg "wheelwright.dev/wheelwright/addon"
	"wheelwright.dev/wheelwright/manifests/charts"
)

// install renders the agent's chart as an addon manager does, for cluster dev-eu.
func install(t *testing.T, namespace string, values addonfactory.Values, config addonv1alpha1.AddOnDeploymentConfigSpec) map[string]runtime.Object {
	t.Helper()
	configured := func(*clusterv1.ManagedCluster, *addonv1alpha1.ManagedClusterAddOn) (addonfactory.Values, error) {
		merged := values
		for _, translate := range []addonfactory.AddOnDeploymentConfigToValuesFunc{
			addonfactory.ToAddOnNodePlacementValues, addonfactory.ToAddOnProxyConfigValues,
			addonfactory.ToAddOnResourceRequirementsValues, addonpkg.CustomizedValues,
		} {
			translated, err := translate(addonv1alpha1.AddOnDeploymentConfig{Spec: config})
			if err != nil {
				return nil, err
			}
			merged = addonfactory.MergeValues(merged, translated)
		}
		return merged, nil
	}
	addon, err := addonfactory.NewAgentAddonFactory("wheelwright", charts.FS, charts.Agent).
		WithGetValuesFuncs(configured).
		WithAgentInstallNamespace(func(*addonv1alpha1.ManagedClusterAddOn) (string, error) { return namespace, nil }).
		BuildHelmAgentAddon()
	if err != nil {
		t.Fatal(err)
	}
	cluster := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: "dev-eu"}}
	cluster.Status.Version.Kubernetes = "v1.33.3"
	manifests, err := addon.Manifests(cluster, &addonv1alpha1.ManagedClusterAddOn{
		ObjectMeta: metav1.ObjectMeta{Name: "wheelwright", Namespace: "dev-eu"},
	})
	if err != nil {
		t.Fatal(err)
	}
	objects := map[string]runtime.Object{}
	for _, manifest := range manifests {
		object, err := meta.Accessor(manifest)
		if err != nil {
			t.Fatal(err)
		}
		objects[manifest.GetObjectKind().GroupVersionKind().Kind+" "+object.GetName()] = manifest
	}
	return objects
}

func TestAddonManagerInstallsAgent(t *testing.T) {
	objects := install(t, "wheelwright-system", addonfactory.Values{
		"createNamespace": true, "trustedKeys": `{"keys":["a"]}`, "image": "mirror/wheelwright:v1",
		"addon": map[string]any{"enabled": true, "leaseNamespace": "open-cluster-management-agent-addon"},
	}, addonv1alpha1.AddOnDeploymentConfigSpec{})
	for _, name := range []string{
		"Namespace wheelwright-system", "CustomResourceDefinition components.core.wheelwright.dev", "ClusterRole wheelwright-aggregate-to-work",
		"Role wheelwright-agent-lease", "ClusterRole wheelwright-agent-membership",
	} {
		if objects[name] == nil {
			t.Errorf("there is no %s", name)
		}
	}
	container := objects["Deployment wheelwright-agent"].(*appsv1.Deployment).Spec.Template.Spec.Containers[0]
	if container.Image != "mirror/wheelwright:v1" {
		t.Errorf("the image is %s", container.Image)
	}
	want := []string{
		"--leader-elect", "--health-probe-bind-address=:8081", "--metrics-bind-address=:8443", "--zap-log-level=info",
		"--cluster-name=dev-eu", "--addon-lease-namespace=open-cluster-management-agent-addon",
	}
	if diff := cmp.Diff(want, container.Args); diff != "" {
		t.Errorf("arguments (-want +got):\n%s", diff)
	}
	keys := objects["ConfigMap wheelwright-trusted-keys"].(*corev1.ConfigMap)
	if keys.Data["keys.json"] != `{"keys":["a"]}` {
		t.Errorf("the trusted keys are %v", keys.Data)
	}
}

// The addon must neither create nor delete the namespace that all addons share.
func TestSharedNamespaceIsNotRendered(t *testing.T) {
	objects := install(t, addonfactory.AddonDefaultInstallNamespace,
		addonfactory.Values{"createNamespace": true}, addonv1alpha1.AddOnDeploymentConfigSpec{})
	for name := range objects {
		if name == "Namespace "+addonfactory.AddonDefaultInstallNamespace {
			t.Errorf("%s is rendered", name)
		}
	}
	if objects["Deployment wheelwright-agent"].(*appsv1.Deployment).Namespace != addonfactory.AddonDefaultInstallNamespace {
		t.Error("the agent is not in the addon's namespace")
	}
}

func TestAddOnDeploymentConfig(t *testing.T) {
	tolerations := []corev1.Toleration{{Key: "edge", Operator: corev1.TolerationOpExists}}
	requirements := func(memory string) corev1.ResourceRequirements {
		return corev1.ResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(memory)}}
	}
	objects := install(t, "wheelwright-system", addonfactory.Values{}, addonv1alpha1.AddOnDeploymentConfigSpec{
		NodePlacement: &addonv1alpha1.NodePlacement{NodeSelector: map[string]string{"disk": "ssd"}, Tolerations: tolerations},
		ProxyConfig: addonv1alpha1.ProxyConfig{
			HTTPSProxy: "https://10.11.12.13:3129", NoProxy: "example.com", CABundle: []byte("a certificate\n"),
		},
		ResourceRequirements: []addonv1alpha1.ContainerResourceRequirements{
			{ContainerID: "*:*:*", Resources: requirements("1Gi")},
			{ContainerID: "deployments:wheelwright-agent:*", Resources: requirements("2Gi")},
			{ContainerID: "deployments:another:*", Resources: requirements("3Gi")},
		},
		CustomizedVariables: []addonv1alpha1.CustomizedVariable{
			{Name: "replicas", Value: "2"}, {Name: "logLevel", Value: "1"},
			{Name: "extraArgs", Value: "[--helm-chart-directory=/charts]"}, {Name: "imagePullSecrets", Value: "- name: registry"},
			{Name: "networkPolicy", Value: "egress: [{ports: [{port: 16443}]}]"},
		},
	})
	deployment := objects["Deployment wheelwright-agent"].(*appsv1.Deployment)
	pod := deployment.Spec.Template.Spec
	container := pod.Containers[0]
	if *deployment.Spec.Replicas != 2 {
		t.Errorf("there are %d replicas", *deployment.Spec.Replicas)
	}
	wantArgs := []string{"--zap-log-level=1", "--helm-chart-directory=/charts"}
	if diff := cmp.Diff(wantArgs, container.Args[len(container.Args)-2:]); diff != "" {
		t.Errorf("last arguments (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]corev1.LocalObjectReference{{Name: "registry"}}, pod.ImagePullSecrets); diff != "" {
		t.Errorf("image pull secrets (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(tolerations, pod.Tolerations); diff != "" || pod.NodeSelector["disk"] != "ssd" {
		t.Errorf("node selector %v, tolerations (-want +got):\n%s", pod.NodeSelector, diff)
	}
	if diff := cmp.Diff(requirements("2Gi"), container.Resources); diff != "" {
		t.Errorf("resources (-want +got):\n%s", diff)
	}
	env := map[string]string{}
	for _, variable := range container.Env {
		env[variable.Name] = variable.Value
	}
	want := map[string]string{
		"POD_NAMESPACE": "", "HTTPS_PROXY": "https://10.11.12.13:3129", "NO_PROXY": "example.com,$(KUBERNETES_SERVICE_HOST)",
		"SSL_CERT_FILE": "/etc/wheelwright/proxy/ca.crt",
	}
	if diff := cmp.Diff(want, env); diff != "" {
		t.Errorf("environment (-want +got):\n%s", diff)
	}
	if objects["ConfigMap wheelwright-agent-proxy"].(*corev1.ConfigMap).Data["ca.crt"] != "a certificate\n" {
		t.Error("the proxy CA bundle was altered")
	}
	var ports []int
	for _, rule := range objects["NetworkPolicy wheelwright-agent"].(*networkingv1.NetworkPolicy).Spec.Egress {
		for _, port := range rule.Ports {
			ports = append(ports, port.Port.IntValue())
		}
	}
	if diff := cmp.Diff([]int{53, 53, 5353, 5353, 443, 6443, 3129, 16443}, ports); diff != "" {
		t.Errorf("ports that the agent may reach (-want +got):\n%s", diff)
	}
}

// The error must name the invalid variable.
func TestCustomizedVariableTypeMismatch(t *testing.T) {
	for name, value := range map[string]string{
		"extraArgs": "--helm-chart-directory=/charts", "networkPolicy": "- egress", "replicas": "two", "createNamespace": "[", "tolerations": "",
	} {
		config := addonv1alpha1.AddOnDeploymentConfig{}
		config.Spec.CustomizedVariables = []addonv1alpha1.CustomizedVariable{{Name: name, Value: value}}
		if _, err := addonpkg.CustomizedValues(config); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s as %q: %v", name, value, err)
		}
	}
}
