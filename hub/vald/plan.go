package vald

import (
	"fmt"
	"maps"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/nodepool"
)

var releaseResource = valdv1.GroupVersion.WithResource("valdreleases")

// buildCache keeps the built releases of a ValdOperatorRelease across reconciles. They depend only on the spec and the
// clusters' node pools, while every feedback event triggers a reconcile.
type buildCache struct {
	generation int64
	capability Capability
	built      *Built
	// contents is parallel to built.Releases.
	contents []content
}

// content is a release ready for delivery, with the identity of the running release that it was prepared for.
type content struct {
	*dispatch.Content
	release Release
	running identity
}

// build calls Build unless the cached result is still valid.
func (c *buildCache) build(vor *valdv1.ValdOperatorRelease, config *Config, capability Capability) (*Built, error) {
	if c.built != nil && c.generation == vor.Generation && maps.Equal(c.capability, capability) {
		return c.built, nil
	}
	built, err := Build(vor, config, capability)
	if err != nil {
		return nil, err
	}
	c.generation, c.capability, c.built, c.contents = vor.Generation, capability, built, make([]content, len(built.Releases))
	return built, nil
}

// prepare returns the content to deliver for a release, adapted to the running release if there is one. An error
// explains why the cluster must stay unchanged. It is safe for concurrent use with distinct indexes.
func (c *buildCache) prepare(index int, running *Running) (content, error) {
	current, last := identity{}, &c.contents[index]
	if running != nil {
		current = running.identity
	}
	if last.Content != nil && (last.running == current || identityOf(last.release) == current) {
		return *last, nil
	}
	prepared := content{release: c.built.Releases[index], running: current}
	var followErr error
	if running != nil {
		prepared.release, followErr = Follow(prepared.release, *running)
	}
	var err error
	// Vald's chart uses fixed names for most objects, so a namespace can hold only one release.
	prepared.Content, err = dispatch.NewObservedContent(prepared.release.Object, releaseResource, prepared.release.Object.GetNamespace())
	if err != nil {
		return content{}, err
	}
	if followErr != nil && !prepared.Is(running.hash) {
		return content{}, followErr
	}
	if err := prepared.CheckSize(); err != nil {
		return content{}, err
	}
	*last = prepared
	return prepared, nil
}

// capabilityOf returns the node pools to use on each cluster. A cluster that runs Vald keeps its original pools,
// because agents lose their in-memory data when they move. A spec with no nodes has no agents, so that does not count
// as a move.
func capabilityOf(vor *valdv1.ValdOperatorRelease, config *Config, fleet rollout.Fleet, running map[string]Running) Capability {
	capability := Capability{}
	for _, infrastructure := range vor.Spec.Infrastructure {
		for _, cluster := range infrastructure.Clusters {
			if _, duplicate := capability[cluster.ID]; duplicate || !infrastructure.Active { // only the first duplicate is delivered
				continue
			}
			pools, claim := nodepool.Pools{General: true, Agent: true}, claimOf(fleet.Clusters[cluster.ID])
			if existing, ok := running[cluster.ID]; ok {
				pools = existing.Pools
			} else if config.RequireNodePoolMatch && claim == "" {
				continue
			} else if config.RequireNodePoolMatch {
				pools = nodepool.InClaim(claim, config.NodePoolLabelPrefix, vor.Namespace)
			}
			pools.Agent = pools.Agent && hasAgentNodes(infrastructure.NodePools)
			capability[cluster.ID] = pools
		}
	}
	return capability
}

// claimOf returns the cluster's node pool claim, or "" if its agent has not reported one.
func claimOf(cluster *clusterv1.ManagedCluster) string {
	if cluster == nil {
		return ""
	}
	for _, claim := range cluster.Status.ClusterClaims {
		if claim.Name == nodepool.ClaimName {
			return claim.Value
		}
	}
	return ""
}

// lostPools returns a warning if the cluster no longer has the nodes that its release targets, or "".
func lostPools(release Release, config *Config, claim string) string {
	if !config.RequireNodePoolMatch || claim == "" {
		return ""
	}
	pools := nodepool.InClaim(claim, config.NodePoolLabelPrefix, release.Object.GetNamespace())
	onAgentNodes, _, _ := unstructured.NestedString(release.Object.Object,
		"spec", "agent", "nodeSelector", nodepool.Label(config.NodePoolLabelPrefix, nodepool.Type))
	lost := ""
	switch {
	case pools.Unlisted:
		return ""
	case !pools.General:
		lost = nodepool.General
	case !pools.Agent && onAgentNodes == nodepool.Agent:
		lost = nodepool.Agent
	default:
		return ""
	}
	return fmt.Sprintf("cluster %q no longer has nodes of type %s: Vald keeps running there, but new pods may not be scheduled", release.Cluster, lost)
}
