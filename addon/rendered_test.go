package addon

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"helm.sh/helm/v3/pkg/chart"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"open-cluster-management.io/addon-framework/pkg/agent"
	"open-cluster-management.io/addon-framework/pkg/utils"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/manifests/charts"
	"wheelwright.dev/wheelwright/shared/sign"
)

type testKeys struct{ ring *sign.Ring }

func (k *testKeys) Ring() *sign.Ring                   { return k.ring }
func (k *testKeys) Changes() <-chan event.GenericEvent { return nil }

// testConfigs serves a single AddOnDeploymentConfig.
type testConfigs struct {
	config addonv1alpha1.AddOnDeploymentConfig
}

func (c *testConfigs) Get(context.Context, string, string) (*addonv1alpha1.AddOnDeploymentConfig, error) {
	return c.config.DeepCopy(), nil
}

// countingAddon counts renderings of the chart.
type countingAddon struct {
	agent.AgentAddon
	calls int
}

func (c *countingAddon) Manifests(cluster *clusterv1.ManagedCluster, addon *addonv1alpha1.ManagedClusterAddOn) ([]runtime.Object, error) {
	c.calls++
	return c.AgentAddon.Manifests(cluster, addon)
}

func newTestInstaller(t *testing.T, keys Keys, configs utils.AddOnDeploymentConfigGetter) (*installer, *countingAddon) {
	t.Helper()
	tested, err := newInstaller(Options{Keys: keys, Image: "registry.example/wheelwright:1"}, configs)
	if err != nil {
		t.Fatal(err)
	}
	chart := &countingAddon{AgentAddon: tested.AgentAddon}
	tested.AgentAddon = chart
	return tested, chart
}

func enabledOn(name string) (*clusterv1.ManagedCluster, *addonv1alpha1.ManagedClusterAddOn) {
	cluster := &clusterv1.ManagedCluster{ObjectMeta: metav1.ObjectMeta{Name: name}}
	cluster.Status.Version.Kubernetes = "v1.33.3"
	return cluster, &addonv1alpha1.ManagedClusterAddOn{ObjectMeta: metav1.ObjectMeta{Namespace: name, Name: dispatch.AddonName}}
}

// manifests returns the manifests as JSON, sorted because Helm's order is undefined.
func manifests(t *testing.T, from agent.AgentAddon, cluster *clusterv1.ManagedCluster, addon *addonv1alpha1.ManagedClusterAddOn) []string {
	t.Helper()
	objects, err := from.Manifests(cluster, addon)
	if err != nil {
		t.Fatal(err)
	}
	var encoded []string
	for _, object := range objects {
		raw, err := json.Marshal(object)
		if err != nil {
			t.Fatal(err)
		}
		encoded = append(encoded, string(raw))
	}
	slices.Sort(encoded)
	return encoded
}

// A hub may be its own spoke. Disabling the addon there must not delete the hub's CRDs, and with them their objects.
func TestSharedCRDsAreOrphaned(t *testing.T) {
	hub, err := charts.Load(charts.Hub)
	if err != nil {
		t.Fatal(err)
	}
	shared := 0
	installer, _ := newTestInstaller(t, &testKeys{sign.NewRing()}, &testConfigs{})
	objects, err := installer.Manifests(enabledOn("local-cluster"))
	if err != nil {
		t.Fatal(err)
	}
	for _, object := range objects {
		crd, ok := object.(*apiextensionsv1.CustomResourceDefinition)
		if !ok || !slices.ContainsFunc(hub.CRDObjects(), func(own chart.CRD) bool { return bytes.Contains(own.File.Data, []byte("name: "+crd.Name+"\n")) }) {
			continue
		}
		shared++
		if _, stays := crd.Annotations[addonv1alpha1.DeletionOrphanAnnotationKey]; !stays {
			t.Errorf("%s is deleted with the addon: annotate its type like the other definitions", crd.Name)
		}
	}
	if shared == 0 {
		t.Error("the charts have no kinds in common")
	}
}

// Clusters share one rendering, but none may get another's values.
func TestClustersShareRendering(t *testing.T) {
	installer, chart := newTestInstaller(t, &testKeys{sign.NewRing()}, &testConfigs{})
	for _, name := range []string{"dev-eu", "prod-eu", "dev-eu"} {
		cluster, addon := enabledOn(name)
		want := manifests(t, chart.AgentAddon, cluster, addon)
		if difference := cmp.Diff(want, manifests(t, installer, cluster, addon)); difference != "" {
			t.Errorf("cluster %s: cached and fresh renderings differ (-want +got):\n%s", name, difference)
		}
	}
	if chart.calls != 1 {
		t.Errorf("the chart was rendered %d times for clusters that differ only by name", chart.calls)
	}
}

func TestChangedInputsInvalidateRendering(t *testing.T) {
	keys, configs := &testKeys{sign.NewRing()}, &testConfigs{}
	installer, chart := newTestInstaller(t, keys, configs)
	cluster, addon := enabledOn("dev-eu")
	last := manifests(t, installer, cluster, addon)
	for _, change := range []struct {
		name  string
		apply func()
	}{
		{"keys", func() { keys.ring = sign.NewRing() }},
		{"image registries", func() {
			cluster.Annotations = map[string]string{
				clusterv1.ClusterImageRegistriesAnnotationKey: `{"registries":[{"source":"registry.example","mirror":"mirror.example"}]}`,
			}
		}},
		{"namespace of the lease", func() { addon.Status.Namespace = "elsewhere" }},
		{"configuration", func() {
			gvr := utils.AddOnDeploymentConfigGVR
			addon.Status.ConfigReferences = []addonv1alpha1.ConfigReference{{
				ConfigGroupResource: addonv1alpha1.ConfigGroupResource{Group: gvr.Group, Resource: gvr.Resource},
				DesiredConfig:       &addonv1alpha1.ConfigSpecHash{SpecHash: "a"},
			}}
			configs.config.Spec.AgentInstallNamespace = "configured"
		}},
		{"configuration ahead of the addon's status", func() {
			configs.config.ResourceVersion, configs.config.Spec.AgentInstallNamespace = "2", "reconfigured"
		}},
	} {
		change.apply()
		now := manifests(t, installer, cluster, addon)
		if slices.Equal(now, last) {
			t.Errorf("%s: the manifests did not change", change.name)
		}
		if difference := cmp.Diff(manifests(t, chart.AgentAddon, cluster, addon), now); difference != "" {
			t.Errorf("%s: cached and fresh renderings differ (-want +got):\n%s", change.name, difference)
		}
		last = now
	}
}

func TestClusterUpdateTriggersRenderingOnlyForChartInputs(t *testing.T) {
	tested, _ := newTestInstaller(t, &testKeys{sign.NewRing()}, &testConfigs{})
	triggers := tested.GetAgentAddonOptions().AgentDeployTriggerClusterFilter
	for name, tc := range map[string]struct {
		update func(*clusterv1.ManagedCluster)
		want   bool
	}{
		"version": {func(c *clusterv1.ManagedCluster) { c.Status.Version.Kubernetes = "v1.34.0" }, true},
		"registries": {func(c *clusterv1.ManagedCluster) {
			c.Annotations = map[string]string{clusterv1.ClusterImageRegistriesAnnotationKey: `{"registries":[{"mirror":"mirror.example"}]}`}
		}, true},
		"labels":     {func(c *clusterv1.ManagedCluster) { c.Labels = map[string]string{"env": "prod"} }, false},
		"conditions": {func(c *clusterv1.ManagedCluster) { c.Status.Conditions = []metav1.Condition{{Type: "Available"}} }, false},
	} {
		before, _ := enabledOn("dev")
		after := before.DeepCopy()
		tc.update(after)
		if got := triggers(before, after); got != tc.want {
			t.Errorf("%s: got %t, want %t", name, got, tc.want)
		}
	}
}
