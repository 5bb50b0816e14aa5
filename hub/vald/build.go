package vald

import (
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/nodepool"
)

// Capability maps cluster ids to their node pools for the namespace of a ValdOperatorRelease. The pools of a missing
// cluster are not known yet. A nil Capability means that every cluster has all pools.
type Capability map[string]nodepool.Pools

// Built is the result of Build.
type Built struct {
	// Releases has one entry per cluster of active infrastructure, in spec order.
	Releases []Release
	// Warnings lists settings that Vald cannot run with or that are ignored, without duplicates.
	Warnings []string
}

// Release is the ValdRelease of one cluster.
type Release struct {
	// Cluster is the cluster's id, or empty if it has none yet.
	Cluster string
	// Object shares everything but its name with the objects of other clusters, and must not be modified.
	Object *unstructured.Unstructured
	// Waits, if not empty, explains why the object must not be created yet. An existing object is kept.
	Waits string
}

// Build generates the ValdReleases of a ValdOperatorRelease. It returns an error for an invalid spec, in which case
// existing releases stay unchanged.
func Build(vor *valdv1.ValdOperatorRelease, config *Config, capability Capability) (*Built, error) {
	if vor == nil {
		return nil, errors.New("there is no ValdOperatorRelease")
	}
	if err := checkInfrastructure(vor); err != nil {
		return nil, err
	}
	if err := checkNames(vor); err != nil {
		return nil, err
	}
	b := &builder{vor: vor, vald: vor.Spec.VectorEngine.Vald, config: config, capability: capability}
	if err := b.readOverlay(); err != nil {
		return nil, err
	}
	built := &Built{}
	for i, infrastructure := range vor.Spec.Infrastructure {
		if infrastructure.Active {
			built.Releases = append(built.Releases, b.releases(fmt.Sprintf("spec.infrastructure[%d]", i), infrastructure)...)
		}
	}
	b.warnSharedClusters()
	built.Warnings = b.messages
	return built, nil
}

// builder holds the inputs shared by all ValdReleases.
type builder struct {
	vor        *valdv1.ValdOperatorRelease
	vald       valdv1.Vald
	config     *Config
	capability Capability
	overlay    layer
	warnings
}

func (b *builder) readOverlay() (err error) {
	overlay := b.vald.Overlay
	if overlay == nil || len(overlay.Raw) == 0 {
		return nil
	}
	var unknownKeys []string
	if b.overlay, unknownKeys, err = parseLayer(overlay.Raw); err != nil {
		return fmt.Errorf("spec.vectorEngine.vald.overlay is invalid: %w", err)
	}
	for _, key := range unknownKeys {
		b.warn("spec.vectorEngine.vald.overlay.%s is ignored: put all settings of Vald under spec", key)
	}
	return nil
}

// releases builds the releases of one infrastructure entry. Clusters with the same pools share everything but the name.
func (b *builder) releases(fieldPath string, infrastructure valdv1.Infrastructure) []Release {
	byPools := map[nodepool.Pools]layer{}
	releases := make([]Release, 0, len(infrastructure.Clusters))
	for _, cluster := range infrastructure.Clusters {
		pools, waitMessage := b.poolsOf(cluster.ID)
		if waitMessage == "" && !pools.Agent && infrastructure.NodePools[valdv1.AgentPool].Replicas > 0 {
			b.warn("agents on cluster %q are on nodes of type %s, not on those of %s.nodePools.%s: running agents are never moved",
				cluster.ID, nodepool.General, fieldPath, valdv1.AgentPool)
		}
		content, ok := byPools[pools]
		if !ok {
			content = b.content(fieldPath, infrastructure, pools)
			byPools[pools] = content
		}
		releases = append(releases, Release{Cluster: cluster.ID, Object: b.object(cluster, content), Waits: waitMessage})
	}
	return releases
}

// poolsOf returns the node pools of a cluster, and the reason to defer its ValdRelease, if any.
func (b *builder) poolsOf(cluster string) (pools nodepool.Pools, waitMessage string) {
	if b.capability == nil {
		return nodepool.Pools{General: true, Agent: true}, ""
	}
	pools, known := b.capability[cluster]
	switch {
	case !known:
		return nodepool.Pools{General: true, Agent: true}, fmt.Sprintf("the node pools of cluster %q are not known yet", cluster)
	case pools.Unlisted:
		return pools, fmt.Sprintf("cluster %q has more node pools than it can report, and does not report those of namespace %s: "+
			"remove the label %s from nodes that need none, or set REQUIRE_NODEPOOL_MATCH=false for the hub", cluster, b.vor.Namespace, b.label(nodepool.Namespace))
	case !pools.General:
		return pools, fmt.Sprintf("cluster %q has no node with the labels %s=%s and %s=%s", cluster,
			b.label(nodepool.Namespace), b.vor.Namespace, b.label(nodepool.Type), nodepool.General)
	}
	return pools, ""
}

// content builds a ValdRelease without its name. It merges the template, the values derived from the spec, and the
// overlay, in increasing precedence.
func (b *builder) content(fieldPath string, infrastructure valdv1.Infrastructure, pools nodepool.Pools) layer {
	s := &specBuilder{builder: b, fieldPath: fieldPath, placement: placeAgents(infrastructure.NodePools, pools)}
	s.agents = s.placement.pool.Replicas * b.config.AgentPodsPerNode
	s.warnPools(infrastructure.NodePools)
	content := b.config.template.mergedWith(layer{labels: s.labels(infrastructure), spec: object{
		"defaults": object{"logging": s.logging("")}, "agent": s.agent(), "gateway": object{"lb": s.gateway()},
		"discoverer": s.discoverer(), "manager": object{"index": s.index()},
	}}).mergedWith(b.overlay)
	s.validate(content.spec)
	return content
}

func (b *builder) object(cluster valdv1.Cluster, content layer) *unstructured.Unstructured {
	metadata := object{"namespace": b.vor.Namespace, "name": releaseName(b.vor.Namespace, cluster.Name), "labels": content.labels}
	if len(content.annotations) > 0 {
		metadata["annotations"] = content.annotations
	}
	return &unstructured.Unstructured{Object: object{
		"apiVersion": valdv1.GroupVersion.String(), "kind": "ValdRelease", "metadata": metadata, "spec": content.spec,
	}}
}
