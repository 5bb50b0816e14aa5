package vald

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/resource"

	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/nodepool"
)

// amounts lists the spec paths that are derived from node pools.
var amounts = []string{
	"agent.minReplicas", "agent.maxReplicas", "gateway.lb.minReplicas", "gateway.lb.maxReplicas",
	"agent.resources.requests.cpu", "agent.resources.requests.memory", "agent.resources.limits.cpu", "agent.persistentVolume.size",
}

// More nodes, and larger ones, never make anything smaller.
func TestSizingIsMonotonic(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	vor, config := loadVOR(t, "green-blue.yaml"), environment{}.config(t)
	for range 500 {
		config.AgentPodsPerNode = 1 + random.Int64N(5)
		nodes, cpu, memory := random.Int64N(100), random.Int64N(200_000), random.Int64N(1<<41)
		releaseFor := func(nodes, cpu, memory int64) Release {
			vor.Spec.Infrastructure[0].NodePools = map[string]valdv1.NodePool{"general": pool(nodes, fmt.Sprint(cpu+1, "m"), fmt.Sprint(memory+1))}
			return build(t, vor, config, nil).Releases[0]
		}
		less, more := releaseFor(nodes, cpu, memory), releaseFor(nodes+random.Int64N(3), cpu+random.Int64N(2000), memory+random.Int64N(1<<30))
		for _, path := range amounts {
			before, after := resource.MustParse(fmt.Sprint(field(less, path))), resource.MustParse(fmt.Sprint(field(more, path)))
			if after.Cmp(before) < 0 {
				t.Errorf("with more than %d nodes of %dm and %d bytes, spec.%s goes from %s to %s", nodes, cpu, memory, path, &before, &after)
			}
		}
	}
}

// Scaling agents to zero loses all vectors, so it requires that all declared pools are empty.
func TestZeroAgentsRequiresEmptyPools(t *testing.T) {
	config := environment{}.config(t)
	for _, general := range []int64{-1, 0, 2} { // -1 omits the pool
		for _, agent := range []int64{-1, 0, 3} {
			for _, available := range []nodepool.Pools{{}, {General: true}, {Agent: true}, {General: true, Agent: true}} {
				vor := changed(t, func(vor *valdv1.ValdOperatorRelease) {
					pools := map[string]valdv1.NodePool{}
					for key, nodes := range map[string]int64{"general": general, "agent": agent} {
						if nodes >= 0 {
							pools[key] = pool(nodes, "4", "8Gi")
						}
					}
					vor.Spec.Infrastructure[0].NodePools = pools
				})
				built, err := Build(vor, config, Capability{"eu-1": available})
				if err != nil {
					if general != -1 || agent > 0 {
						t.Errorf("general %d, agent %d, %+v: %v", general, agent, available, err)
					}
					continue
				}
				if agents := field(built.Releases[0], "agent.minReplicas"); (agents == int64(0)) != (general == 0 && agent <= 0) {
					t.Errorf("general %d, agent %d, %+v: %d agents", general, agent, available, agents)
				}
			}
		}
	}
}

// Map iteration order must not affect the result.
func TestBuildIsDeterministic(t *testing.T) {
	vor := changed(t, func(vor *valdv1.ValdOperatorRelease) {
		for i := range 20 {
			vor.Spec.Infrastructure[0].NodePools[fmt.Sprint("pool-", i)] = pool(1, "x", "y")
		}
		vor.Spec.Infrastructure[0].Role, vor.Spec.Infrastructure[0].Type = "no label", "neither"
	})
	config := withTemplate().config(t)
	first := build(t, vor, config, nil)
	for range 50 {
		if again := build(t, vor, config, nil); !reflect.DeepEqual(first, again) {
			t.Fatal(cmp.Diff(first, again))
		}
	}
}
