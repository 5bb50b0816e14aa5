package rollout

import (
	"k8s.io/apimachinery/pkg/util/sets"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/capability"
	"wheelwright.dev/wheelwright/shared/condition"
)

func canProtect(cluster *clusterv1.ManagedCluster) bool {
	return len(capability.Missing(capability.ClaimOf(cluster), capability.DeletionProtection)) == 0
}

// forAgent returns what a cluster keeps. An agent without deletion protection keeps its contents without it, so that they can still be
// signed again and lose revoked permissions.
func (f Former) forAgent(cluster *clusterv1.ManagedCluster) Former {
	if f.Protected != nil && canProtect(cluster) {
		f.Contents = f.Protected
	}
	return f
}

// unprotected returns the clusters on which kept works may not have deletion protection yet. OCM does not apply the last change of a work that
// is deleted.
func (f Fleet) unprotected(kept []Standing) sets.Set[string] {
	clusters := sets.New[string]()
	for _, standing := range kept {
		switch standing.Reading.Reason {
		case dispatch.ReasonNotApplied, dispatch.ReasonStaleCache, dispatch.ReasonNotDispatched, condition.ReasonDispatchFailed:
			clusters.Insert(standing.Cluster)
		}
		if !canProtect(f.Clusters[standing.Cluster]) {
			clusters.Insert(standing.Cluster)
		}
	}
	return clusters
}
