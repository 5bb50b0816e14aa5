package addon

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"open-cluster-management.io/addon-framework/pkg/addonmanager"
	"open-cluster-management.io/addon-framework/pkg/agent"
	"open-cluster-management.io/addon-framework/pkg/utils"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	addonclient "open-cluster-management.io/api/client/addon/clientset/versioned"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/ocm/work"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// motto is a test addon that deploys a ConfigMap with a value from its configuration.
type motto struct {
	configs utils.AddOnDeploymentConfigGetter
}

func (m motto) GetAgentAddonOptions() agent.AgentAddonOptions {
	return agent.AgentAddonOptions{
		AddonName: "motto", SupportedConfigGVRs: []schema.GroupVersionResource{utils.AddOnDeploymentConfigGVR}, ConfigCheckEnabled: true,
	}
}

func (m motto) Manifests(_ *clusterv1.ManagedCluster, addon *addonv1alpha1.ManagedClusterAddOn) ([]runtime.Object, error) {
	config, err := utils.GetDesiredAddOnDeploymentConfig(addon, m.configs)
	if err != nil {
		return nil, err
	}
	if config == nil {
		return nil, errors.New("rendered without a configuration")
	}
	return []runtime.Object{&corev1.ConfigMap{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"},
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "motto"},
		Data:       map[string]string{"motto": config.Spec.CustomizedVariables[0].Value},
	}}, nil
}

// An addon-framework addon is enabled, rolled out with its default configuration, reconfigured and disabled.
func TestAddonFrameworkLifecycle(t *testing.T) {
	cluster := newCluster(t, "framework").Name
	runHub(t)
	workAgent, err := work.New(work.Options{HubConfig: plane.RESTConfig(), SpokeConfig: plane.RESTConfig(), ClusterName: cluster})
	testkit.Must(t, err)
	run(t, workAgent.Run)
	for _, word := range []string{"festina", "lente"} {
		testkit.Must(t, hub.Create(t.Context(), &addonv1alpha1.AddOnDeploymentConfig{
			ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: word},
			Spec:       addonv1alpha1.AddOnDeploymentConfigSpec{CustomizedVariables: []addonv1alpha1.CustomizedVariable{{Name: "MOTTO", Value: word}}},
		}))
	}
	management := &addonv1alpha1.ClusterManagementAddOn{ObjectMeta: metav1.ObjectMeta{Name: "motto"}}
	management.Spec.SupportedConfigs = []addonv1alpha1.ConfigMeta{{
		ConfigGroupResource: deploymentConfigs, DefaultConfig: &addonv1alpha1.ConfigReferent{Namespace: "default", Name: "festina"},
	}}
	management.Spec.InstallStrategy.Type = addonv1alpha1.AddonInstallStrategyManual
	testkit.Must(t, hub.Create(t.Context(), management))
	startManager(t)

	testkit.Must(t, Enable(t.Context(), plane.RESTConfig(), "motto", []string{cluster}, ""))
	addon := awaitRollout(t, cluster, "festina")
	if *installNamespace(addon) != DefaultNamespace || !metav1.IsControlledBy(addon, management) {
		t.Errorf("wrong install namespace or owner: %+v", addon)
	}

	testkit.Retry(t, time.Minute, func(ctx context.Context) error {
		if err := hub.Get(ctx, client.ObjectKeyFromObject(addon), addon); err != nil {
			return err
		}
		addon.Spec.Configs = []addonv1alpha1.AddOnConfig{{
			ConfigGroupResource: deploymentConfigs, ConfigReferent: addonv1alpha1.ConfigReferent{Namespace: "default", Name: "lente"},
		}}
		return hub.Update(ctx, addon)
	})
	awaitRollout(t, cluster, "lente")

	testkit.Must(t, Disable(t.Context(), plane.RESTConfig(), "motto", []string{cluster}))
	testkit.Retry(t, time.Minute, func(ctx context.Context) error {
		err := hub.Get(ctx, client.ObjectKeyFromObject(addon), &addonv1alpha1.ManagedClusterAddOn{})
		if !apierrors.IsNotFound(err) {
			return fmt.Errorf("the addon is still there: %w", err)
		}
		return nil
	})
}

var deploymentConfigs = addonv1alpha1.ConfigGroupResource{Group: addonv1alpha1.GroupName, Resource: "addondeploymentconfigs"}

// startManager runs the addon's own manager until the test ends.
func startManager(t *testing.T) {
	t.Helper()
	manager, err := addonmanager.New(plane.RESTConfig())
	testkit.Must(t, err)
	configs, err := addonclient.NewForConfig(plane.RESTConfig())
	testkit.Must(t, err)
	testkit.Must(t, manager.AddAgent(motto{configs: utils.NewAddOnDeploymentConfigGetter(configs)}))
	testkit.Must(t, manager.Start(t.Context()))
}

// awaitRollout waits until the cluster has the addon with this one configuration.
func awaitRollout(t *testing.T, cluster, config string) *addonv1alpha1.ManagedClusterAddOn {
	t.Helper()
	return awaitAddon(t, cluster, "motto", func(addon *addonv1alpha1.ManagedClusterAddOn) error {
		if len(addon.Status.ConfigReferences) != 1 {
			return fmt.Errorf("%d configurations", len(addon.Status.ConfigReferences))
		}
		reference := addon.Status.ConfigReferences[0]
		if reference.Name != config || reference.DesiredConfig.SpecHash == "" || reference.LastAppliedConfig == nil ||
			*reference.LastAppliedConfig != *reference.DesiredConfig {
			return fmt.Errorf("%s is not applied: %+v", config, reference)
		}
		deployed := &corev1.ConfigMap{}
		if err := hub.Get(t.Context(), client.ObjectKey{Namespace: "default", Name: "motto"}, deployed); err != nil {
			return err
		}
		if deployed.Data["motto"] != config {
			return fmt.Errorf("the cluster has %v", deployed.Data)
		}
		return errors.Join(
			hasCondition(addon, addonv1alpha1.ManagedClusterAddOnConditionConfigured, metav1.ConditionTrue, "ConfigurationsConfigured"),
			hasCondition(addon, addonv1alpha1.ManagedClusterAddOnConditionProgressing, metav1.ConditionFalse, addonv1alpha1.ProgressingReasonCompleted))
	})
}
