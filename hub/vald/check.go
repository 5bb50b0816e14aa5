package vald

import (
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/util/validation"

	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// Bounds that no cluster reaches, and that keep all numbers of pods within what Kubernetes can count.
const (
	maxNodes       = 100_000
	maxPodsPerNode = 1_000
)

// checkInfrastructure finds infrastructure that no ValdRelease could be made of. Only what is active counts: the rest may be half
// written.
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

// checkPools makes sure that there are agents, unless somebody wrote down that there are no nodes.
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

// place is that of a cluster in the spec.
type place struct{ infrastructure, cluster int }

func (p place) String() string {
	return fmt.Sprintf("spec.infrastructure[%d].clusters[%d]", p.infrastructure, p.cluster)
}

// checkNames makes sure that every ValdRelease has a name, and one of its own.
func checkNames(vor *valdv1.ValdOperatorRelease) error {
	if vor.Namespace != "" && len(validation.IsDNS1123Label(vor.Namespace)) > 0 {
		return fmt.Errorf("metadata.namespace is %q: use at most 63 lower-case letters, digits and '-', and start and end with a letter or digit", vor.Namespace)
	}
	taken := map[string]place{}
	for i, infrastructure := range vor.Spec.Infrastructure {
		for j, cluster := range infrastructure.Clusters {
			if !infrastructure.Active {
				continue
			}
			name := releaseName(vor.Namespace, cluster.Name)
			if len(validation.IsDNS1123Subdomain(name)) > 0 {
				return fmt.Errorf("%s.name is %q: it is part of the name of a ValdRelease, so use only lower-case letters, digits, '-' and '.', and end with a letter or digit",
					place{i, j}, cluster.Name)
			}
			if other, twice := taken[name]; twice {
				return fmt.Errorf("%s.name is %q, the same as that of %s: give each cluster a unique name", place{i, j}, cluster.Name, other)
			}
			taken[name] = place{i, j}
		}
	}
	return nil
}
