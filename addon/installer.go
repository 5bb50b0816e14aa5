package addon

import (
	"fmt"
	"reflect"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"open-cluster-management.io/addon-framework/pkg/addonfactory"
	"open-cluster-management.io/addon-framework/pkg/agent"
	"open-cluster-management.io/addon-framework/pkg/utils"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/manifests/charts"
	"wheelwright.dev/wheelwright/shared/sign"
)

// newInstaller returns an installer for the agent's chart. In increasing precedence, values come from the addon's
// defaults, an AddOnDeploymentConfig, and hubValues.
func newInstaller(options Options, configs utils.AddOnDeploymentConfigGetter) (*installer, error) {
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{clientgoscheme.AddToScheme, apiextensionsv1.AddToScheme} {
		if err := add(scheme); err != nil {
			return nil, fmt.Errorf("building the scheme of the agent's manifests: %w", err)
		}
	}
	scheme.AddKnownTypeWithName(schema.GroupVersionKind{Group: "monitoring.coreos.com", Version: "v1", Kind: "ServiceMonitor"}, &unstructured.Unstructured{})
	chart, err := addonfactory.NewAgentAddonFactory(dispatch.AddonName, charts.FS, charts.Agent).
		WithScheme(scheme).
		WithConfigGVRs(utils.AddOnDeploymentConfigGVR).
		// Otherwise the first rendering lacks its configuration, and leaves an agent in the wrong namespace.
		WithConfigCheckEnabledOption().
		WithAgentDeployTriggerClusterFilter(affectsManifests).
		WithAgentHealthProber(&agent.HealthProber{Type: agent.HealthProberTypeLease}).
		WithAgentInstallNamespace(utils.AgentInstallNamespaceFromDeploymentConfigFunc(configs)).
		WithGetValuesFuncs(
			func(*clusterv1.ManagedCluster, *addonv1alpha1.ManagedClusterAddOn) (addonfactory.Values, error) {
				return addonfactory.Values{"clusterAdmin": options.ClusterAdmin}, nil
			},
			addonfactory.GetAddOnDeploymentConfigValues(configs, addonfactory.ToAddOnNodePlacementValues, addonfactory.ToAddOnProxyConfigValues,
				addonfactory.ToAddOnResourceRequirementsValues, CustomizedValues),
			addonfactory.GetAgentImageValues(configs, "image", options.Image),
			hubValues(options.Keys),
		).
		BuildHelmAgentAddon()
	if err != nil {
		return nil, fmt.Errorf("reading the agent's chart: %w", err)
	}
	return &installer{AgentAddon: chart, configs: configs, keys: options.Keys, rendered: map[renderKey][]runtime.Object{}}, nil
}

// CustomizedValues converts the customized variables of a configuration to values of the agent's chart. Variables are
// always strings, so they are parsed as YAML if the chart's default has another type.
func CustomizedValues(config addonv1alpha1.AddOnDeploymentConfig) (addonfactory.Values, error) {
	chart, err := charts.Load(charts.Agent)
	if err != nil {
		return nil, err
	}
	values := addonfactory.Values{}
	for _, variable := range config.Spec.CustomizedVariables {
		fallback, known := chart.Values[variable.Name]
		if _, isText := fallback.(string); isText || !known {
			values[variable.Name] = variable.Value
			continue
		}
		var value any
		if err := yaml.Unmarshal([]byte(variable.Value), &value); err != nil || reflect.TypeOf(value) != reflect.TypeOf(fallback) {
			return nil, fmt.Errorf("AddOnDeploymentConfig %s/%s: customized variable %s is %q: write it in YAML, as in the chart's values.yaml, where it is %s",
				config.Namespace, config.Name, variable.Name, variable.Value, typeOf(fallback))
		}
		values[variable.Name] = value
	}
	return values, nil
}

func typeOf(value any) string {
	switch value.(type) {
	case []any:
		return "a list"
	case map[string]any:
		return "a map"
	case bool:
		return "true or false"
	}
	return "a number"
}

// hubValues returns the values that only the hub can supply, such as the trusted keys.
func hubValues(keys Keys) addonfactory.GetValuesFunc {
	return func(_ *clusterv1.ManagedCluster, addon *addonv1alpha1.ManagedClusterAddOn) (addonfactory.Values, error) {
		trusted, err := keys.Ring().Publish()
		if err != nil {
			return nil, err
		}
		encoded, err := sign.Encode(trusted)
		if err != nil {
			return nil, err
		}
		return addonfactory.Values{
			"trustedKeys": encoded, "createNamespace": true,
			"addon": map[string]any{"enabled": true, "leaseNamespace": dispatch.InstallNamespace(addon)},
		}, nil
	}
}
