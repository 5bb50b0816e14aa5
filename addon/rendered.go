package addon

import (
	"encoding/json"
	"fmt"
	"slices"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"open-cluster-management.io/addon-framework/pkg/agent"
	"open-cluster-management.io/addon-framework/pkg/utils"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/shared/sign"
)

const (
	// anyCluster is the placeholder name that the chart is rendered with. It appears in only one argument of the agent.
	anyCluster = "any-cluster"
	// maxRendered bounds the cache, which holds one rendering per current or former Kubernetes version and
	// configuration.
	maxRendered = 64
)

// installer renders the agent's chart once for all clusters that differ only by name. addon-framework requests the
// manifests about 14 times when a cluster gets the addon, and again every ten minutes.
type installer struct {
	agent.AgentAddon // renders the chart
	configs          utils.AddOnDeploymentConfigGetter
	keys             Keys

	mutex    sync.Mutex
	rendered map[renderKey][]runtime.Object
}

// renderKey holds all inputs of a rendering.
type renderKey struct {
	keys *sign.Ring
	// config is the resource version of the AddOnDeploymentConfig.
	config string
	// objects is the result of chartInputs, as JSON.
	objects string
}

// Manifests returns the agent's manifests for a cluster. They are shared and must not be modified.
func (i *installer) Manifests(cluster *clusterv1.ManagedCluster, addon *addonv1alpha1.ManagedClusterAddOn) ([]runtime.Object, error) {
	config, err := utils.GetDesiredAddOnDeploymentConfig(addon, i.configs)
	if err != nil {
		return nil, fmt.Errorf("reading the agent's configuration for cluster %s: %w", cluster.Name, err)
	}
	visibleCluster, visibleAddon := chartInputs(cluster, addon)
	objects, err := json.Marshal([]any{visibleCluster, visibleAddon})
	if err != nil {
		return nil, fmt.Errorf("encoding what the agent's manifests depend on: %w", err)
	}
	key := renderKey{keys: i.keys.Ring(), objects: string(objects)}
	if config != nil {
		key.config = config.ResourceVersion
	}
	i.mutex.Lock()
	defer i.mutex.Unlock()
	if _, found := i.rendered[key]; !found {
		rendered, err := i.AgentAddon.Manifests(visibleCluster, visibleAddon)
		if err != nil {
			return nil, err
		}
		if len(i.rendered) >= maxRendered {
			clear(i.rendered)
		}
		i.rendered[key] = rendered
	}
	return withClusterName(i.rendered[key], cluster.Name), nil
}

// chartInputs reduces a cluster and its addon to the fields that the chart may depend on, so that nothing else can leak
// into a shared rendering.
func chartInputs(cluster *clusterv1.ManagedCluster, addon *addonv1alpha1.ManagedClusterAddOn) (*clusterv1.ManagedCluster, *addonv1alpha1.ManagedClusterAddOn) {
	registries := map[string]string{clusterv1.ClusterImageRegistriesAnnotationKey: cluster.Annotations[clusterv1.ClusterImageRegistriesAnnotationKey]}
	return &clusterv1.ManagedCluster{
			ObjectMeta: metav1.ObjectMeta{Name: anyCluster, Annotations: registries},
			Status:     clusterv1.ManagedClusterStatus{Version: cluster.Status.Version},
		}, &addonv1alpha1.ManagedClusterAddOn{
			ObjectMeta: metav1.ObjectMeta{Namespace: anyCluster, Name: addon.Name},
			Spec:       addon.Spec,
			Status:     addonv1alpha1.ManagedClusterAddOnStatus{Namespace: addon.Status.Namespace, ConfigReferences: addon.Status.ConfigReferences},
		}
}

// affectsManifests reports whether an update of a cluster changes an input of the chart. By default, addon-framework ignores clusters, and
// would patch the agent's work only at its next resync or restart.
func affectsManifests(before, after *clusterv1.ManagedCluster) bool {
	addon := &addonv1alpha1.ManagedClusterAddOn{}
	before, _ = chartInputs(before, addon)
	after, _ = chartInputs(after, addon)
	return !equality.Semantic.DeepEqual(before, after)
}

// withClusterName returns the manifests with anyCluster replaced by the cluster's name.
func withClusterName(manifests []runtime.Object, cluster string) []runtime.Object {
	manifests = slices.Clone(manifests)
	for i, manifest := range manifests {
		deployment, ok := manifest.(*appsv1.Deployment)
		if !ok {
			continue
		}
		deployment = deployment.DeepCopy()
		for _, container := range deployment.Spec.Template.Spec.Containers {
			if index := slices.Index(container.Args, "--cluster-name="+anyCluster); index >= 0 {
				container.Args[index] = "--cluster-name=" + cluster
			}
		}
		manifests[i] = deployment
	}
	return manifests
}
