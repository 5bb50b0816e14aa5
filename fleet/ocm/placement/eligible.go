package placement

import (
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
	clustersets "open-cluster-management.io/sdk-go/pkg/apis/cluster/v1beta2"
)

// eligible holds the candidates of a Placement.
type eligible struct {
	// bindings is how many existing ManagedClusterSets are bound to its namespace.
	bindings int
	// sets holds the names of the bound sets that the Placement allows.
	sets []string
	// clusters holds their members, sorted by name.
	clusters []*clusterv1.ManagedCluster
}

func (c *Controller) eligible(placement *clusterv1beta1.Placement) (eligible, error) {
	var found eligible
	v1beta2 := c.informers.Cluster().V1beta2()
	bindings, err := v1beta2.ManagedClusterSetBindings().Lister().ManagedClusterSetBindings(placement.Namespace).List(labels.Everything())
	if err != nil {
		return found, err
	}
	members := map[string]*clusterv1.ManagedCluster{}
	for _, binding := range bindings {
		set, err := v1beta2.ManagedClusterSets().Lister().Get(binding.Name)
		if apierrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			return found, err
		}
		found.bindings++
		if len(placement.Spec.ClusterSets) > 0 && !slices.Contains(placement.Spec.ClusterSets, set.Name) {
			continue
		}
		found.sets = append(found.sets, set.Name)
		clusters, err := clustersets.GetClustersFromClusterSet(set, c.informers.Cluster().V1().ManagedClusters().Lister())
		if err != nil {
			return found, err
		}
		for _, cluster := range clusters {
			if cluster.DeletionTimestamp == nil {
				members[cluster.Name] = cluster
			}
		}
	}
	slices.Sort(found.sets)
	for _, name := range slices.Sorted(maps.Keys(members)) {
		found.clusters = append(found.clusters, members[name])
	}
	return found, nil
}
