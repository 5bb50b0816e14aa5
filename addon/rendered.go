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
	// anyCluster is the name that the chart is rendered with. It stands in one argument of the agent alone.
	anyCluster = "any-cluster"
	// mostRendered bounds what is kept: one rendering for each Kubernetes version and configuration in the fleet, and former ones.
	mostRendered = 64
)

// installer renders the agent's chart once for all clusters that differ in nothing but their names. addon-framework asks for it some
// 14 times for each cluster that gets the addon, and again for each every ten minutes.
type installer struct {
	agent.AgentAddon // renders the chart
	configs          utils.AddOnDeploymentConfigGetter
	keys             Keys

	mutex    sync.Mutex
	rendered map[inputs][]runtime.Object
}

// inputs are all that a rendering depends on.
type inputs struct {
	keys *sign.Ring
	// config is the resource version of the AddOnDeploymentConfig.
	config string
	// objects are the cluster and the addon, as the chart gets to see them.
	objects string
}

// Manifests are the agent's for one cluster. They are shared and must not be changed.
func (i *installer) Manifests(cluster *clusterv1.ManagedCluster, addon *addonv1alpha1.ManagedClusterAddOn) ([]runtime.Object, error) {
	config, err := utils.GetDesiredAddOnDeploymentConfig(addon, i.configs)
	if err != nil {
		return nil, fmt.Errorf("reading the agent's configuration for cluster %s: %w", cluster.Name, err)
	}
	visibleCluster, visibleAddon := visible(cluster, addon)
	objects, err := json.Marshal([]any{visibleCluster, visibleAddon})
	if err != nil {
		return nil, fmt.Errorf("encoding what the agent's manifests depend on: %w", err)
	}
	given := inputs{keys: i.keys.Ring(), objects: string(objects)}
	if config != nil {
		given.config = config.ResourceVersion
	}
	i.mutex.Lock()
	defer i.mutex.Unlock()
	if _, found := i.rendered[given]; !found {
		rendered, err := i.AgentAddon.Manifests(visibleCluster, visibleAddon)
		if err != nil {
			return nil, err
		}
		if len(i.rendered) >= mostRendered {
			clear(i.rendered)
		}
		i.rendered[given] = rendered
	}
	return named(i.rendered[given], cluster.Name), nil
}

// visible leaves of a cluster and its addon what the chart may depend on, so that nothing else can get into a rendering that others
// share.
func visible(cluster *clusterv1.ManagedCluster, addon *addonv1alpha1.ManagedClusterAddOn) (*clusterv1.ManagedCluster, *addonv1alpha1.ManagedClusterAddOn) {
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
	before, _ = visible(before, addon)
	after, _ = visible(after, addon)
	return !equality.Semantic.DeepEqual(before, after)
}

// named are manifests with the cluster's name in the place of anyCluster.
func named(manifests []runtime.Object, cluster string) []runtime.Object {
	manifests = slices.Clone(manifests)
	for i, manifest := range manifests {
		deployment, ok := manifest.(*appsv1.Deployment)
		if !ok {
			continue
		}
		deployment = deployment.DeepCopy()
		for _, container := range deployment.Spec.Template.Spec.Containers {
			if at := slices.Index(container.Args, "--cluster-name="+anyCluster); at >= 0 {
				container.Args[at] = "--cluster-name=" + cluster
			}
		}
		manifests[i] = deployment
	}
	return manifests
}
