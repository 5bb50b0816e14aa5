package vald

import (
	"fmt"
	"testing"

	"gopkg.in/inf.v0"
	"k8s.io/apimachinery/pkg/api/resource"

	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/nodepool"
)

// Expected values come from the cases and formulas of Vald's own operator, unless noted.

func pool(nodes int64, cpu, memory string) valdv1.NodePool {
	return valdv1.NodePool{Replicas: nodes, MachineResource: valdv1.MachineResource{CPU: cpu, Memory: memory}}
}

func TestSizes(t *testing.T) {
	for i, tc := range []struct {
		pool    valdv1.NodePool
		perNode int
		want    string
	}{
		{pool(2, "4", "8Gi"), 2, "4 agents of 1200m and 2577M, at most 2400m, with 4Gi; 2 to 8 gateways"},
		{pool(3, "4", "8Gi"), 2, "6 agents of 1200m and 2577M, at most 2400m, with 4Gi; 3 to 12 gateways"},
		{pool(1, "4", "8Gi"), 2, "2 agents of 1200m and 2577M, at most 2400m, with 4Gi; 1 to 4 gateways"},
		{pool(0, "4", "8Gi"), 2, "0 agents of 1200m and 2577M, at most 2400m, with 4Gi; 1 to 1 gateways"},
		{pool(1, "16", "10000M"), 2, "2 agents of 4800m and 3G, at most 9600m, with 5Gi; 1 to 4 gateways"},
		{pool(1, "8", "10000M"), 2, "2 agents of 2400m and 3G, at most 4800m, with 5Gi; 1 to 4 gateways"},
		{pool(1, "16", "10000M"), 1, "1 agents of 9600m and 6G, at most 9600m, with 9Gi; 1 to 2 gateways"},
		{pool(1, "16", "10000M"), 4, "4 agents of 2400m and 1500M, at most 9600m, with 3Gi; 2 to 8 gateways"},
		{pool(2, "16", "32Gi"), 2, "4 agents of 4800m and 10308M, at most 9600m, with 15Gi; 2 to 8 gateways"},
		{pool(1, "1", "2Gi"), 2, "2 agents of 300m and 645M, at most 600m, with 1Gi; 1 to 4 gateways"},
		{pool(1, "2", "4Gi"), 2, "2 agents of 600m and 1289M, at most 1200m, with 2Gi; 1 to 4 gateways"},
		{pool(3, "4", "8Gi"), 2, "6 agents of 1200m and 2577M, at most 2400m, with 4Gi; 3 to 12 gateways"},
		{pool(3, "4", "16Gi"), 2, "6 agents of 1200m and 5154M, at most 2400m, with 8Gi; 3 to 12 gateways"},
		{pool(5, "32", "128Gi"), 2, "10 agents of 9600m and 41232M, at most 19200m, with 58Gi; 5 to 20 gateways"},
		{pool(3, "5", "10Gi"), 2, "6 agents of 1500m and 3222M, at most 3, with 5Gi; 3 to 12 gateways"},
		{pool(1, "500m", "2Gi"), 2, "2 agents of 300m and 645M, at most 600m, with 1Gi; 1 to 4 gateways"},
		{pool(1, "abc", "abc"), 2, "2 agents of 0 and 0, at most 0, with 1Gi; 1 to 4 gateways"},
		{pool(1, "48", "1Ti"), 2, "2 agents of 14400m and 329854M, at most 28800m, with 461Gi; 1 to 4 gateways"}, // one millicore more than with floating point
	} {
		vor := changed(t, func(vor *valdv1.ValdOperatorRelease) {
			vor.Spec.Infrastructure[0].NodePools = map[string]valdv1.NodePool{valdv1.GeneralPool: tc.pool}
		})
		built := build(t, vor, environment{"AGENT_PODS_PER_NODE", fmt.Sprint(tc.perNode)}.config(t), nil)
		if got := sizes(built.Releases[0]); got != tc.want {
			t.Errorf("case %d: got %s\nwant %s", i, got, tc.want)
		}
	}
}

// sizes summarizes the replicas and resources of a release.
func sizes(release Release) string {
	get := func(path string) any { return field(release, path) }
	return fmt.Sprintf("%v agents of %v and %v, at most %v, with %v; %v to %v gateways", get("agent.maxReplicas"),
		get("agent.resources.requests.cpu"), get("agent.resources.requests.memory"), get("agent.resources.limits.cpu"),
		get("agent.persistentVolume.size"), get("gateway.lb.minReplicas"), get("gateway.lb.maxReplicas"))
}

func TestGatewayReplicas(t *testing.T) {
	for i, tc := range []struct{ agents, minReplicas, maxReplicas int64 }{{6, 3, 12}, {1, 1, 2}, {2, 1, 4}, {0, 1, 1}} {
		if minReplicas, maxReplicas := gatewayReplicas(tc.agents); minReplicas != tc.minReplicas || maxReplicas != tc.maxReplicas {
			t.Errorf("case %d: got %d to %d", i, minReplicas, maxReplicas)
		}
	}
}

func TestVolumeSize(t *testing.T) {
	for i, tc := range []struct {
		memory        string
		ratio         int64 // in tenths
		minimum, want string
	}{
		{"4Gi", 15, "1Gi", "6Gi"}, {"100Mi", 15, "1Gi", "1Gi"}, {"100Mi", 15, "2Gi", "2Gi"}, {"4Gi", 20, "1Gi", "8Gi"},
		{"1Ti", 10, "1Gi", "1Ti"}, {"8Ei", 1_000_000_000, "1Gi", "8589934591Gi"},
	} {
		minimum := resource.MustParse(tc.minimum)
		size := volumeSize(resource.MustParse(tc.memory), inf.NewDec(tc.ratio, 1), minimum.Value())
		if size.String() != tc.want {
			t.Errorf("case %d: got %s, want %s", i, size.String(), tc.want)
		}
	}
}

func TestQuantityFormat(t *testing.T) {
	for thousandths, want := range map[int64]string{3000: "3", 1000: "1", 6000: "6", 1500: "1500m", 600: "600m", 4800: "4800m"} {
		if cpu := decimal(inf.NewDec(thousandths, 3)); cpu.String() != want {
			t.Errorf("got %s, want %s", cpu.String(), want)
		}
	}
}

func TestPlaceAgents(t *testing.T) {
	agent, general := pool(2, "16", ""), pool(3, "4", "")
	none, both, generalOnly := pool(0, "16", ""), nodepool.Pools{General: true, Agent: true}, nodepool.Pools{General: true}
	for i, tc := range []struct {
		pools     map[string]valdv1.NodePool
		available nodepool.Pools
		want      agentPlacement
	}{
		{map[string]valdv1.NodePool{"agent": agent, "general": general}, both, agentPlacement{agent, "agent", "agent"}},
		{map[string]valdv1.NodePool{"agent": none, "general": general}, both, agentPlacement{general, "general", "general"}},
		{map[string]valdv1.NodePool{"general": general}, both, agentPlacement{general, "general", "general"}},
		{nil, both, agentPlacement{valdv1.NodePool{}, "general", "general"}},
		{map[string]valdv1.NodePool{"agent": none}, both, agentPlacement{valdv1.NodePool{}, "general", "general"}},
		{map[string]valdv1.NodePool{"agent": agent, "general": general}, generalOnly, agentPlacement{general, "general", "general"}},
		// The cluster has no dedicated agent nodes, and the general pool is empty. The agent pool still sets the size.
		{map[string]valdv1.NodePool{"agent": agent, "general": none}, generalOnly, agentPlacement{agent, "agent", "general"}},
		{map[string]valdv1.NodePool{"agent": agent}, generalOnly, agentPlacement{agent, "agent", "general"}},
	} {
		if got := placeAgents(tc.pools, tc.available); got != tc.want {
			t.Errorf("case %d: got %+v, want %+v", i, got, tc.want)
		}
	}
}

func TestFixedResources(t *testing.T) {
	vor := changed(t, func(vor *valdv1.ValdOperatorRelease) { vor.Spec.VectorEngine.Vald.Indexer.Manager = true })
	values{
		"gateway.lb.resources":    "map[limits:map[cpu:2 memory:700Mi] requests:map[cpu:200m memory:150Mi]]",
		"discoverer.resources":    "map[limits:map[cpu:600m memory:200Mi] requests:map[cpu:200m memory:65Mi]]",
		"manager.index.resources": "map[limits:map[cpu:1 memory:500Mi] requests:map[cpu:200m memory:80Mi]]",
	}.check(t, build(t, vor, environment{}.config(t), nil).Releases[0])
}
