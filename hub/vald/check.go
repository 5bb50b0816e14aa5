package vald

import (
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/util/validation"

	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// These generous limits keep pod counts within an int32.
const (
	maxNodes       = 100_000
	maxPodsPerNode = 1_000
)

// checkInfrastructure validates spec.infrastructure. Inactive entries may be incomplete, and are skipped.
func checkInfrastructure(vor *valdv1.ValdOperatorRelease) error {
	if len(vor.Spec.Infrastructure) == 0 {
		return errors.New("spec.infrastructure is empty: list the clusters that run Vald")
	}
	for i, infrastructure := range vor.Spec.Infrastructure {
		if !infrastructure.Active {
			continue
		}
		if len(infrastructure.Clusters) == 0 {
			return fmt.Errorf("spec.infrastructure[%d].clusters is empty: name the clusters, or set active to false", i)
		}
		if err := checkPools(infrastructure.NodePools); err != nil {
			return fmt.Errorf("spec.infrastructure[%d].nodePools%w", i, err)
		}
	}
	return nil
}

// checkPools requires a pool for agents. An explicit general pool with zero nodes is accepted.
func checkPools(pools map[string]valdv1.NodePool) error {
	for _, key := range []string{valdv1.GeneralPool, valdv1.AgentPool} {
		if replicas := pools[key].Replicas; replicas < 0 || replicas > maxNodes {
			return fmt.Errorf(".%s.replicas is %d: it must be the number of nodes, from 0 to %d", key, replicas, maxNodes)
		}
	}
	if _, general := pools[valdv1.GeneralPool]; !general && pools[valdv1.AgentPool].Replicas == 0 {
		return fmt.Errorf(" has no nodes for agents: add a pool %q", valdv1.GeneralPool)
	}
	return nil
}

// clusterPath is the position of a cluster in the spec.
type clusterPath struct{ infrastructure, cluster int }

func (p clusterPath) String() string {
	return fmt.Sprintf("spec.infrastructure[%d].clusters[%d]", p.infrastructure, p.cluster)
}

// checkNames verifies that every ValdRelease gets a valid, unique name.
func checkNames(vor *valdv1.ValdOperatorRelease) error {
	if vor.Namespace != "" && len(validation.IsDNS1123Label(vor.Namespace)) > 0 {
		return fmt.Errorf("metadata.namespace is %q: use at most 63 lower-case letters, digits and '-', and start and end with a letter or digit", vor.Namespace)
	}
	taken := map[string]clusterPath{}
	for i, infrastructure := range vor.Spec.Infrastructure {
		for j, cluster := range infrastructure.Clusters {
			if !infrastructure.Active {
				continue
			}
			name := releaseName(vor.Namespace, cluster.Name)
			if len(validation.IsDNS1123Subdomain(name)) > 0 {
				return fmt.Errorf("%s.name is %q: it is part of the name of a ValdRelease, so use only lower-case letters, digits, '-' and '.', and end with a letter or digit",
					clusterPath{i, j}, cluster.Name)
			}
			if other, duplicate := taken[name]; duplicate {
				return fmt.Errorf("%s.name is %q, the same as in %s: give each cluster a unique name", clusterPath{i, j}, cluster.Name, other)
			}
			taken[name] = clusterPath{i, j}
		}
	}
	return nil
}
