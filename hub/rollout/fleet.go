package rollout

import (
	"context"
	"fmt"
	"iter"

	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Fleet is a snapshot of the hub's clusters, as seen from one namespace.
type Fleet struct {
	// Clusters holds all joined clusters by name. They may be shared with a cache, and must not be modified.
	Clusters map[string]*clusterv1.ManagedCluster
	Reach    Reach
}

// ReadFleet reads the joined clusters, and which of them a namespace may deliver to.
func ReadFleet(ctx context.Context, hubReader client.Reader, namespace string) (Fleet, error) {
	reach, err := ReachOf(ctx, hubReader, namespace)
	if err != nil {
		return Fleet{}, err
	}
	list := &clusterv1.ManagedClusterList{}
	if err := hubReader.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		return Fleet{}, fmt.Errorf("listing ManagedClusters: %w", err)
	}
	clusters := make(map[string]*clusterv1.ManagedCluster, len(list.Items))
	for i := range list.Items {
		clusters[list.Items[i].Name] = &list.Items[i]
	}
	return Fleet{Clusters: clusters, Reach: reach}, nil
}

// Joined reports whether the named cluster exists.
func (f Fleet) Joined(name string) bool { return f.Clusters[name] != nil }

// Reaches reports whether a cluster has joined and the namespace may deliver to it.
func (f Fleet) Reaches(name string) bool {
	cluster := f.Clusters[name]
	return cluster != nil && f.Reach.Has(cluster)
}

// reachesAll reports whether the selection is non-empty and entirely within reach. A cluster out of reach may be a typo
// or unbound by mistake, so the intended selection is unknown.
func (f Fleet) reachesAll(selected iter.Seq[string]) bool {
	nonEmpty := false
	for name := range selected {
		if !f.Reaches(name) {
			return false
		}
		nonEmpty = true
	}
	return nonEmpty
}

// canRemoveFrom reports whether a deselected cluster may be emptied. It must be within reach and available.
func (f Fleet) canRemoveFrom(name string) bool {
	return f.Reaches(name) && IsAvailable(f.Clusters[name])
}
