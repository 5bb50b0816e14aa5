package vald

import (
	"cmp"
	"maps"

	"k8s.io/apimachinery/pkg/api/resource"
)

// agent returns the values of the agent StatefulSet, sized for its nodes.
func (s *specBuilder) agent() object {
	spec := s.vald.Agent
	machine, fieldPath := s.placement.pool.MachineResource, s.fieldPath+".nodePools."+s.placement.key+".machineResource"
	requestCPU, requestMemory, limitCPU := agentResources(
		s.quantity(fieldPath+".cpu", machine.CPU), s.quantity(fieldPath+".memory", machine.Memory), s.config.AgentPodsPerNode)
	ngt := omitEmpty(object{
		"dimension": spec.NGT.Dimension, "distance_type": spec.NGT.DistanceType, "object_type": spec.NGT.ObjectType,
		"creation_edge_size": spec.NGT.CreationEdgeSize, "search_edge_size": spec.NGT.SearchEdgeSize,
		"enable_in_memory_mode": true,
	})
	agent := object{
		"kind": "StatefulSet", "logging": s.logging(spec.LogLevel), "ngt": ngt,
		"minReplicas": s.agents, "maxReplicas": s.agents,
		"rollingUpdate": object{"maxSurge": "1", "maxUnavailable": "1"},
		"resources": object{
			"requests": object{"cpu": requestCPU.String(), "memory": requestMemory.String()},
			"limits":   object{"cpu": limitCPU.String()},
		},
	}
	if spec.PersistentVolume != nil && spec.PersistentVolume.Enabled {
		maps.Copy(ngt, object{"enable_in_memory_mode": false, "enable_copy_on_write": true, "index_path": "/var/ngt/index"})
		agent["persistentVolume"] = s.volume(requestMemory)
	}
	return spread(s.onNodePool(agent, s.placement.nodeType), "agent")
}

// volume returns the volume of an agent with the given memory request.
func (s *specBuilder) volume(memory resource.Quantity) object {
	size := volumeSize(memory, s.config.VolumeRatio, s.config.VolumeMinimum)
	spec := s.vald.Agent.PersistentVolume
	return object{
		"enabled": true, "size": size.String(),
		"storageClass": cmp.Or(spec.StorageClass, s.config.StorageClass), "accessMode": cmp.Or(spec.AccessMode, s.config.AccessMode),
	}
}

// quantity parses a node resource. An invalid value counts as zero, as in Vald's own operator, and adds a warning.
func (s *specBuilder) quantity(fieldPath, value string) resource.Quantity {
	quantity, err := resource.ParseQuantity(value)
	if err != nil || quantity.Sign() <= 0 {
		s.warn("%s is %q, which is not a quantity such as 16 or 32Gi: agents request none", fieldPath, value)
		return resource.Quantity{}
	}
	return quantity
}
