package vald

import (
	"gopkg.in/inf.v0"
	"k8s.io/apimachinery/pkg/api/resource"

	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/nodepool"
)

// This file uses decimal arithmetic. Vald's own operator uses floating point, and so requests one millicore less on
// some machines, such as those with 24 or 48 cores.

// agentShare is the fraction of a node that agents may use. The rest is for the system and other components.
var agentShare = inf.NewDec(6, 1)

// agentPlacement describes where the agents of a cluster run.
type agentPlacement struct {
	// pool determines their number and size.
	pool valdv1.NodePool
	// key is the pool's key in the spec.
	key string
	// nodeType is the type of the nodes that they are scheduled on.
	nodeType string
}

// placeAgents uses the agent pool if both the spec and the cluster have one, and the general pool otherwise. If only
// the agent pool has nodes in the spec, it still determines number and size, so that a missing node label does not
// scale the agents to zero.
func placeAgents(pools map[string]valdv1.NodePool, available nodepool.Pools) agentPlacement {
	agent, general := pools[valdv1.AgentPool], pools[valdv1.GeneralPool]
	switch {
	case hasAgentNodes(pools) && available.Agent:
		return agentPlacement{agent, valdv1.AgentPool, nodepool.Agent}
	case agent.Replicas > 0 && general.Replicas == 0:
		return agentPlacement{agent, valdv1.AgentPool, nodepool.General}
	}
	return agentPlacement{general, valdv1.GeneralPool, nodepool.General}
}

// hasAgentNodes reports whether the spec has dedicated agent nodes. It is also true if both pools are empty, because
// the volumes chosen now must fit agent nodes that are added later.
func hasAgentNodes(pools map[string]valdv1.NodePool) bool {
	agent, hasAgentPool := pools[valdv1.AgentPool]
	general, hasGeneralPool := pools[valdv1.GeneralPool]
	return agent.Replicas > 0 || hasAgentPool && hasGeneralPool && general.Replicas == 0
}

// agentResources returns an agent's requests and CPU limit. There is no memory limit, because indexes grow and an OOM
// kill loses unsaved data. Node CPU is rounded up to whole cores.
func agentResources(cpu, memory resource.Quantity, perNode int64) (requestCPU, requestMemory, limitCPU resource.Quantity) {
	const thousandths, millions = 3, -6
	agents := inf.NewDec(perNode, 0)
	cores := new(inf.Dec).Mul(inf.NewDec(cpu.Value(), 0), agentShare)
	bytes := new(inf.Dec).Mul(inf.NewDec(memory.Value(), 0), agentShare)
	return decimal(new(inf.Dec).QuoRound(cores, agents, thousandths, inf.RoundDown)),
		decimal(new(inf.Dec).QuoRound(bytes, agents, millions, inf.RoundUp)),
		decimal(new(inf.Dec).Round(cores, thousandths, inf.RoundDown))
}

func decimal(amount *inf.Dec) resource.Quantity {
	return *resource.NewDecimalQuantity(*amount, resource.DecimalSI)
}

// volumeSize returns memory times ratio, at least minBytes, rounded up to whole GiB.
func volumeSize(memory resource.Quantity, ratio *inf.Dec, minBytes int64) resource.Quantity {
	size := new(inf.Dec).Mul(memory.AsDec(), ratio)
	if minimum := inf.NewDec(minBytes, 0); size.Cmp(minimum) < 0 {
		size = minimum
	}
	gibibytes := new(inf.Dec).QuoRound(size, inf.NewDec(1<<30, 0), 0, inf.RoundUp)
	if maximum := inf.NewDec(1<<33-1, 0); gibibytes.Cmp(maximum) > 0 { // larger quantities overflow
		gibibytes = maximum
	}
	return *resource.NewQuantity(gibibytes.UnscaledBig().Int64()<<30, resource.BinarySI)
}

// gatewayReplicas returns the gateway's replica range for a number of agents.
func gatewayReplicas(agents int64) (minReplicas, maxReplicas int64) {
	return max(1, agents/2), max(1, agents*2)
}
