package addon

import (
	"strings"
	"testing"

	"open-cluster-management.io/addon-framework/pkg/utils"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"

	"wheelwright.dev/wheelwright/shared/sign"
)

func TestClusterAdminIsGrantedOnlyOnRequest(t *testing.T) {
	for _, c := range []struct {
		onHub     bool
		onCluster string
		want      bool
	}{{false, "", false}, {true, "", true}, {true, "false", false}, {false, "true", true}} {
		configs := &testConfigs{}
		cluster, addon := enabledOn("dev-eu")
		if c.onCluster != "" {
			configs.config.Spec.CustomizedVariables = []addonv1alpha1.CustomizedVariable{{Name: "clusterAdmin", Value: c.onCluster}}
			hash, err := utils.GetAddOnDeploymentConfigSpecHash(&configs.config)
			if err != nil {
				t.Fatal(err)
			}
			addon.Status.ConfigReferences = []addonv1alpha1.ConfigReference{{
				ConfigGroupResource: addonv1alpha1.ConfigGroupResource(utils.AddOnDeploymentConfigGVR.GroupResource()),
				DesiredConfig:       &addonv1alpha1.ConfigSpecHash{SpecHash: hash},
			}}
		}
		installer, err := newInstaller(Options{Keys: &testKeys{sign.NewRing()}, Image: "wheelwright:1", ClusterAdmin: c.onHub}, configs)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Contains(strings.Join(manifests(t, installer, cluster, addon), ""), `"name":"cluster-admin"`); got != c.want {
			t.Errorf("%+v: bound to cluster-admin: %v", c, got)
		}
	}
}

func TestServiceMonitorIsOptIn(t *testing.T) {
	configs := &testConfigs{}
	configs.config.Spec.CustomizedVariables = []addonv1alpha1.CustomizedVariable{{Name: "monitoring", Value: "serviceMonitor: true"}}
	hash, err := utils.GetAddOnDeploymentConfigSpecHash(&configs.config)
	if err != nil {
		t.Fatal(err)
	}
	installer, _ := newTestInstaller(t, &testKeys{sign.NewRing()}, configs)
	cluster, addon := enabledOn("dev-eu")
	for _, want := range []bool{false, true} {
		if got := strings.Contains(strings.Join(manifests(t, installer, cluster, addon), ""), `"kind":"ServiceMonitor"`); got != want {
			t.Errorf("has a ServiceMonitor: %v, want %v", got, want)
		}
		addon.Status.ConfigReferences = []addonv1alpha1.ConfigReference{{
			ConfigGroupResource: addonv1alpha1.ConfigGroupResource(utils.AddOnDeploymentConfigGVR.GroupResource()),
			DesiredConfig:       &addonv1alpha1.ConfigSpecHash{SpecHash: hash},
		}}
	}
}
