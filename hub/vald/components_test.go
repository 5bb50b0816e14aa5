package vald

import (
	"testing"

	"k8s.io/apimachinery/pkg/runtime"

	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/nodepool"
)

// Each case combines a spec change with hub settings.
func TestComponents(t *testing.T) {
	type vald = *valdv1.Vald
	kind := func(kind string) func(vald) { return func(v vald) { v.Discoverer.Kind = kind } }
	overlay := func(overlay string) func(vald) {
		return func(v vald) { v.Overlay = &runtime.RawExtension{Raw: []byte(overlay)} }
	}
	ingress := func(v vald) { v.Gateway.Ingress = &valdv1.Ingress{Enabled: true, Host: "foo.example.com"} }
	for name, tc := range map[string]struct {
		change      func(vald)
		environment environment
		want        values
	}{
		"discoverer as DaemonSet": {kind("DaemonSet"), nil, values{
			"discoverer.serviceType": "NodePort", "discoverer.externalTrafficPolicy": "Local", "discoverer.rollingUpdate": "map[maxSurge:30% maxUnavailable:0%]"}},
		"with another Service": {overlay(`{"spec":{"discoverer":{"serviceType":"ClusterIP"}}}`), nil, values{
			"discoverer.serviceType": "ClusterIP", "discoverer.externalTrafficPolicy": "Local"}},
		"with another policy": {overlay(`{"spec":{"discoverer":{"externalTrafficPolicy":"Cluster"}}}`), nil, values{
			"discoverer.serviceType": "NodePort", "discoverer.externalTrafficPolicy": "Cluster"}},
		"discoverer as Deployment": {kind("Deployment"), nil, values{
			"discoverer.serviceType": "ClusterIP", "discoverer.externalTrafficPolicy": nil, "discoverer.rollingUpdate": nil}},
		"discoverer as something else": {kind("Unknown"), nil, values{"discoverer.serviceType": nil, "discoverer.rollingUpdate": nil}},
		"spec overrides hub setting": {func(v vald) { v.Gateway.ServiceType = "ClusterIP" },
			environment{"GATEWAY_SERVICE_TYPE", "LoadBalancer"}, values{"gateway.lb.serviceType": "ClusterIP"}},
		"the hub's Service":    {func(vald) {}, environment{"GATEWAY_SERVICE_TYPE", "LoadBalancer"}, values{"gateway.lb.serviceType": "LoadBalancer"}},
		"invalid Service type": {func(v vald) { v.Gateway.ServiceType = "Nodeport" }, nil, values{"gateway.lb.serviceType": "NodePort"}},
		"the hub has no ingress": {ingress, environment{"ENABLE_INGRESS", "false"}, values{
			"gateway.lb.ingress": "map[defaultBackend:map[enabled:false] pathType:Prefix servicePort:grpc]"}},
		"no ingress": {func(vald) {}, nil, values{"gateway.lb.ingress.enabled": nil, "gateway.lb.ingress.host": nil}},
		"ingress": {ingress, environment{"GATEWAY_INGRESS_ANNOTATIONS", "{a: x, b: y}"}, values{
			"gateway.lb.ingress": "map[annotations:map[a:x b:y] defaultBackend:map[enabled:false] enabled:true host:foo.example.com pathType:Prefix servicePort:grpc]"}},
		"no volume":     {func(v vald) { v.Agent.PersistentVolume = nil }, nil, values{"agent.persistentVolume": nil, "agent.ngt.enable_in_memory_mode": true}},
		"volume is off": {func(v vald) { v.Agent.PersistentVolume.Enabled = false }, nil, values{"agent.persistentVolume": nil, "agent.ngt.index_path": nil}},
		"custom volume": {func(v vald) {
			v.Agent.PersistentVolume.StorageClass, v.Agent.PersistentVolume.AccessMode = "fast", "ReadWriteOncePod"
		},
			environment{"PV_BUFFER_RATIO", "2", "DEFAULT_STORAGE_CLASS", "slow"},
			values{"agent.persistentVolume": "map[accessMode:ReadWriteOncePod enabled:true size:20Gi storageClass:fast]"}},
		"null deletes a field":    {overlay(`{"spec":{"agent":{"ngt":null}}}`), nil, values{"agent.ngt": nil}},
		"lists are replaced":      {overlay(`{"spec":{"defaults":{"server_config":{"servers":{"grpc":{"server":{"grpc":{"interceptors":["X"]}}}}}}}}`), withTemplate(), values{"defaults.server_config.servers.grpc.server.grpc.interceptors": "[X]"}},
		"an empty overlay":        {overlay(""), nil, values{"agent.ngt.dimension": 128}},
		"an overlay of null":      {overlay("null"), nil, values{"agent.ngt.dimension": 128}},
		"an overlay without spec": {overlay(`{"spec":null}`), nil, values{"agent.ngt.dimension": 128}},
		"zero values are kept": {overlay(`{"spec":{"agent":{"hpa":{"enabled":false},"ngt":{"default_radius":0,"index_path":""}}}}`), nil, values{
			"agent.hpa.enabled": false, "agent.ngt.default_radius": 0, "agent.ngt.index_path": ""}},
		"empty fields are omitted": {func(v vald) { v.Agent.NGT.DistanceType, v.Indexer.SaveSchedule = "", "" }, nil, values{
			"agent.ngt.distance_type": nil, "manager.index.saver.schedule": nil}},
		"log levels": {func(v vald) { v.Defaults.LogLevel, v.Agent.LogLevel = "", "debug" }, environment{"VRS_LOG_LEVEL", "error"}, values{
			"defaults.logging.level": "error", "agent.logging.level": "debug", "discoverer.logging.level": "error"}},
	} {
		t.Run(name, func(t *testing.T) {
			vor := changed(t, func(vor *valdv1.ValdOperatorRelease) { tc.change(&vor.Spec.VectorEngine.Vald) })
			tc.want.check(t, build(t, vor, tc.environment.config(t), nil).Releases[0])
		})
	}
}

func TestPlacement(t *testing.T) {
	vor := changed(t, func(vor *valdv1.ValdOperatorRelease) { vor.Namespace = "ns" })
	config := environment{"NODEPOOL_LABEL_PREFIX", "vald.vdaas.org"}.config(t)
	for agents, capability := range map[string]Capability{"agent": nil, "general": {"eu-1": nodepool.Pools{General: true}}} {
		release := build(t, vor, config, capability).Releases[0]
		for component, nodes := range map[string]string{
			"agent": agents, "gateway.lb": "general", "discoverer": "general",
			"manager.index": "general", "manager.index.saver": "general", "manager.index.creator": "general",
		} {
			values{
				component + ".nodeSelector": "map[vald.vdaas.org/namespace:ns vald.vdaas.org/type:" + nodes + "]",
				component + ".tolerations": "[map[effect:NoSchedule key:vald.vdaas.org/namespace operator:Equal value:ns]" +
					" map[key:vald.vdaas.org/type operator:Equal value:" + nodes + "]]",
			}.check(t, release)
		}
	}
}

// A cluster with missing or unknown node pools must wait, but its release is still built.
func TestCapability(t *testing.T) {
	vor := loadVOR(t, "green-blue.yaml")
	all := nodepool.Pools{General: true, Agent: true}
	built := build(t, vor, environment{}.config(t), Capability{"eu-1": all, "eu-2": {Agent: true}, "us-1": {General: true}})
	for i, want := range []string{
		"", `cluster "eu-2" has no node with the labels namespace=user123-someimagesearch and type=general`, "",
		`the node pools of cluster "us-2" are not known yet`,
	} {
		if got := built.Releases[i]; got.Waits != want || got.Object == nil {
			t.Errorf("%s waits for %q, want %q", got.Cluster, got.Waits, want)
		}
	}
	values{"agent.nodeSelector.type": "agent", "agent.maxReplicas": 4}.check(t, built.Releases[0])
	values{"agent.nodeSelector.type": "general", "agent.maxReplicas": 6}.check(t, built.Releases[2])
}
