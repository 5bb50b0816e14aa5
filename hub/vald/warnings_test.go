package vald

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"

	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// Warnings do not prevent building the ValdReleases.
func TestWarnings(t *testing.T) {
	type vor = *valdv1.ValdOperatorRelease
	overlay := func(overlay string) func(vor) {
		return func(v vor) { v.Spec.VectorEngine.Vald.Overlay = &runtime.RawExtension{Raw: []byte(overlay)} }
	}
	machine := func(machine valdv1.MachineResource) func(vor) {
		return func(v vor) {
			v.Spec.Infrastructure[0].NodePools["general"] = valdv1.NodePool{Replicas: 5, MachineResource: machine}
		}
	}
	for name, tc := range map[string]struct {
		change func(vor)
		want   []string
	}{
		"nothing": {func(vor) {}, nil},
		"invalid quantities": {machine(valdv1.MachineResource{CPU: "abc", Memory: "-1"}), []string{
			`spec.infrastructure[0].nodePools.general.machineResource.cpu is "abc", which is not a quantity such as 16 or 32Gi: agents request none`,
			`spec.infrastructure[0].nodePools.general.machineResource.memory is "-1", which is not a quantity such as 16 or 32Gi: agents request none`}},
		"pools": {func(v vor) { v.Spec.Infrastructure[0].NodePools["gpu"] = valdv1.NodePool{} },
			[]string{"spec.infrastructure[0].nodePools.gpu has no effect: pools are general and agent"}},
		"no general pool": {func(v vor) {
			pools := v.Spec.Infrastructure[0].NodePools
			pools["agent"] = pools["general"]
			delete(pools, "general")
		},
			[]string{"spec.infrastructure[0].nodePools has no pool general, which runs everything except agents"}},
		"no nodes": {func(v vor) { v.Spec.Infrastructure[0].NodePools["general"] = pool(0, "1", "1Gi") },
			[]string{"spec.infrastructure[0].nodePools has no nodes: Vald runs without agents, and stores no vectors"}},
		"invalid label": {func(v vor) { v.Spec.Infrastructure[0].Role = "hot standby" },
			[]string{`spec.infrastructure[0].role is "hot standby", which is not a valid label value: the ValdReleases do not have the label`}},
		"duplicate cluster": {func(v vor) {
			v.Spec.Infrastructure = append(v.Spec.Infrastructure, v.Spec.Infrastructure[0])
			v.Spec.Infrastructure[2].Clusters = []valdv1.Cluster{{ID: "eu-1", Name: "again"}}
			v.Spec.Infrastructure[2].Active = true
		}, []string{`spec.infrastructure[0].clusters[0] and spec.infrastructure[2].clusters[0] are both cluster "eu-1": two Valds in one namespace of a cluster overwrite each other's objects`}},
		"too few agents": {func(v vor) { v.Spec.VectorEngine.Vald.Gateway.IndexReplica = 4 },
			[]string{"each vector is stored on 4 of 10 agents: Vald recommends at most 30% of them"}},
		"invalid Service type": {func(v vor) { v.Spec.VectorEngine.Vald.Gateway.ServiceType = "nodeport" },
			[]string{`spec.vectorEngine.vald.gateway.serviceType is "nodeport", which is not a Service type: NodePort is used`}},
		"invalid enums and numbers": {func(v vor) {
			vald := &v.Spec.VectorEngine.Vald
			vald.Agent.NGT.DistanceType, vald.Gateway.IndexReplica, vald.Agent.LogLevel = "l3", 0, "WARN"
		}, []string{
			`spec.agent.logging.level of the ValdReleases is "WARN": Vald accepts one of debug, info, warn, error, fatal`,
			`spec.agent.ngt.distance_type of the ValdReleases is "l3": Vald accepts one of l1, l2, ang, angle, ham, hamming, cos, cosine, poincare, poinc, lorentz, loren, jac, jaccard, spjac, sparsejaccard, norml2, normalizedl2, normang, normalizedangle, normcos, normalizedcosine, dotproduct, innerproduct, dp, ip`,
			"spec.gateway.lb.gateway_config.index_replica of the ValdReleases is 0: Vald accepts a number of at least 1"}},
		"an overlay fixes it": {func(v vor) {
			v.Spec.VectorEngine.Vald.Agent.NGT.DistanceType = "l3"
			overlay(`{"spec":{"agent":{"ngt":{"distance_type":"l1"}}}}`)(v)
		}, nil},
		"an overlay breaks it": {overlay(`{"spec":{"agent":{"ngt":{"dimension":"a","object_type":[]}}}}`), []string{
			"spec.agent.ngt.object_type of the ValdReleases is a list: Vald accepts one of float, float16, uint8",
			`spec.agent.ngt.dimension of the ValdReleases is "a": Vald accepts a number of at least 2`}},
		"an overlay without spec": {overlay(`{"agent":{"ngt":{}}}`), []string{
			"spec.vectorEngine.vald.overlay.agent is ignored: put all settings of Vald under spec"}},
		"durations": {func(v vor) { v.Spec.VectorEngine.Vald.Indexer.IndexDuration = "1 h" }, []string{
			`spec.manager.index.indexer.auto_index_check_duration of the ValdReleases is "1 h": Vald accepts a duration such as 30m`}},
		"schedules": {func(v vor) {
			v.Spec.VectorEngine.Vald.Indexer = valdv1.Indexer{Concurrency: 1, IndexSchedule: "* * * *", SaveSchedule: "TZ=x"}
		}, []string{
			`spec.manager.index.creator.schedule of the ValdReleases is "* * * *": Vald accepts a schedule such as 0 2 * * *`,
			`spec.manager.index.saver.schedule of the ValdReleases is "TZ=x": Vald accepts a schedule such as 0 2 * * *`}},
	} {
		t.Run(name, func(t *testing.T) {
			vor := loadVOR(t, "standby.yaml")
			tc.change(vor)
			built := build(t, vor, environment{}.config(t), nil)
			if !slices.Equal(built.Warnings, tc.want) || len(built.Releases) == 0 {
				t.Errorf("got\n%s\nwant\n%s", strings.Join(built.Warnings, "\n"), strings.Join(tc.want, "\n"))
			}
		})
	}
	off := build(t, loadVOR(t, "standby.yaml"), environment{"ENABLE_INGRESS", "false"}.config(t), nil).Warnings
	if want := []string{"spec.vectorEngine.vald.gateway.ingress is ignored: the hub's ENABLE_INGRESS is false"}; !slices.Equal(off, want) {
		t.Errorf("got %q", off)
	}
}
