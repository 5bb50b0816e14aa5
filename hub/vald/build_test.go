package vald

import (
	"flag"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

var update = flag.Bool("update", false, "rewrite the golden ValdReleases in testdata")

// Compares the ValdRelease of one cluster per infrastructure entry with golden files.
func TestBuild(t *testing.T) {
	for file, config := range map[string]environment{
		"green-blue.yaml": withTemplate(),
		"standby.yaml":    {"GATEWAY_INGRESS_ANNOTATIONS", "{a: b}", "NODEPOOL_LABEL_PREFIX", "vald.vdaas.org"},
	} {
		built := build(t, loadVOR(t, file), config.config(t), nil)
		var objects []any
		for i := 0; i < len(built.Releases); i += 2 {
			objects = append(objects, built.Releases[i].Object.Object)
		}
		got, err := yaml.Marshal(objects)
		if err != nil {
			t.Fatal(err)
		}
		golden := "testdata/" + strings.TrimSuffix(file, ".yaml") + ".golden.yaml"
		if *update {
			if err := os.WriteFile(golden, got, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		want, err := os.ReadFile(golden)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(string(want), string(got)); diff != "" {
			t.Errorf("%s (-want +got; rerun with -update to accept):\n%s", golden, diff)
		}
	}
}

func TestBuildReleasePerCluster(t *testing.T) {
	built := build(t, loadVOR(t, "green-blue.yaml"), withTemplate().config(t), nil)
	var got []string
	for _, release := range built.Releases {
		values{"agent.ngt.dimension": 256}.check(t, release)
		got = append(got, release.Cluster+" "+release.Object.GetName()+" "+release.Object.GetLabels()["role"]+release.Waits)
	}
	want := []string{
		"eu-1 user123-someimagesearch-lpokijhbgaev green", "eu-2 user123-someimagesearch-bhnjmktyuioi green",
		"us-1 user123-someimagesearch-asdcwea blue", "us-2 user123-someimagesearch-duelvngpr8se2 blue",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

// The expected values are the output of Vald's own operator for the same input.
func TestBuildMatchesUpstreamOperator(t *testing.T) {
	release := build(t, loadVOR(t, "green-blue.yaml"), withTemplate().config(t), nil).Releases[0]
	if got := sizes(release); got != "4 agents of 4800m and 10308M, at most 9600m, with 15Gi; 2 to 8 gateways" {
		t.Errorf("got %s", got)
	}
	logging := "map[format:raw level:info logger:glg]"
	values{
		"agent.persistentVolume": "map[accessMode:ReadWriteOnce enabled:true size:15Gi storageClass:standard]",
		"agent.logging":          logging, "gateway.lb.logging": logging, "discoverer.logging": logging, "manager.index.logging": logging,
		"agent.ngt.enable_copy_on_write": true, "agent.ngt.enable_in_memory_mode": false, "agent.ngt.index_path": "/var/ngt/index",
		"agent.ngt.creation_edge_size": 10, "agent.ngt.search_edge_size": 40, "agent.ngt.distance_type": "l2", "agent.ngt.object_type": "float",
		"gateway.lb.gateway_config.index_replica": 3, "gateway.lb.hpa.targetCPUUtilizationPercentage": 80, "gateway.lb.serviceType": "NodePort",
		"gateway.lb.ingress": "map[defaultBackend:map[enabled:false] enabled:false pathType:Prefix servicePort:grpc]",
		"discoverer.kind":    "DaemonSet", "discoverer.serviceType": "NodePort", "discoverer.externalTrafficPolicy": "Local",
		"discoverer.rollingUpdate": "map[maxSurge:30% maxUnavailable:0%]",
		"discoverer.clusterRole":   "map[enabled:false name:user123-someimagesearch]",
		"discoverer.resources":     "map[limits:map[cpu:600m memory:200Mi] requests:map[cpu:200m memory:65Mi]]",
		"manager.index.enabled":    false, "manager.index.resources": nil, "manager.index.topologySpreadConstraints": nil,
		"manager.index.creator.schedule": "0 2 * * *", "manager.index.creator.concurrency": 2, "manager.index.creator.suspend": false,
		"manager.index.saver.schedule": "0 * * * *", "manager.index.saver.concurrency": nil,
	}.check(t, release)
}

func TestLabels(t *testing.T) { // an overlay may replace any label
	vor := overlaid(t, `{"metadata":{"name":"other","labels":{"role":null,"type":"x","more":"y"},"annotations":{"a":"b"}}}`)
	object := build(t, vor, environment{}.config(t), nil).Releases[0].Object
	want := map[string]string{
		"app.kubernetes.io/managed-by": "vald.vdaas.org", "vald.vdaas.org/managed-resource": "ValdRelease",
		"namespace": "user123-someimagesearch", "type": "x", "more": "y",
	}
	if got := object.GetLabels(); !maps.Equal(got, want) || object.GetAnnotations()["a"] != "b" || strings.Contains(object.GetName(), "other") {
		t.Errorf("got %v", object.Object["metadata"])
	}
}

func TestBuildDoesNotMutateInputs(t *testing.T) {
	vor, config := loadVOR(t, "green-blue.yaml"), withTemplate().config(t)
	before, template := vor.DeepCopy(), withTemplate().config(t).template
	first, second := build(t, vor, config, nil), build(t, vor, config, nil)
	if diff := cmp.Diff(first, second); diff != "" {
		t.Errorf("built twice:\n%s", diff)
	}
	if !cmp.Equal(before, vor) || !cmp.Equal(template, config.template, cmp.AllowUnexported(layer{})) {
		t.Error("the ValdOperatorRelease or the template changed")
	}
}

func TestBuildErrors(t *testing.T) {
	type vor = *valdv1.ValdOperatorRelease
	for name, tc := range map[string]struct {
		change func(vor)
		want   string
	}{
		"no infrastructure": {func(v vor) { v.Spec.Infrastructure = nil }, "spec.infrastructure is empty: list the clusters that run Vald"},
		"no clusters":       {func(v vor) { v.Spec.Infrastructure[1].Clusters = nil }, "spec.infrastructure[1].clusters is empty"},
		"no name":           {func(v vor) { v.Spec.Infrastructure[0].Clusters[1].Name = "" }, `spec.infrastructure[0].clusters[1].name is ""`},
		"invalid JSON":      {func(v vor) { v.Spec.VectorEngine.Vald.Overlay.Raw = []byte("{") }, "overlay is invalid: it cannot be read"},
		"overlay is not a map": {func(v vor) { v.Spec.VectorEngine.Vald.Overlay.Raw = []byte("[]") },
			"overlay is invalid: it must be a map, as a ValdRelease is"},
		"overlay spec is not a map": {func(v vor) { v.Spec.VectorEngine.Vald.Overlay.Raw = []byte(`{"spec":3}`) }, "its spec must be a map"},
		"numeric label in overlay": {func(v vor) { v.Spec.VectorEngine.Vald.Overlay.Raw = []byte(`{"metadata":{"labels":{"a":1}}}`) },
			`its labels must be strings, but "a" is not: put it in quotes`},
		"invalid name": {func(v vor) { v.Spec.Infrastructure[0].Clusters[0].Name = "EU_1" }, `spec.infrastructure[0].clusters[0].name is "EU_1": it is part`},
		"duplicate name": {func(v vor) { v.Spec.Infrastructure[1].Clusters[0].Name = "lpokijhbgaev" },
			`spec.infrastructure[1].clusters[0].name is "lpokijhbgaev", the same as in spec.infrastructure[0].clusters[0]`},
		"negative replicas": {func(v vor) {
			v.Spec.Infrastructure[0].NodePools["general"] = valdv1.NodePool{Replicas: -1}
		}, "spec.infrastructure[0].nodePools.general.replicas is -1: it must be the number of nodes, from 0 to 100000"},
		"no pool for agents": {func(v vor) {
			delete(v.Spec.Infrastructure[0].NodePools, "general")
			v.Spec.Infrastructure[0].NodePools["agent"] = valdv1.NodePool{}
		},
			`spec.infrastructure[0].nodePools has no nodes for agents: add a pool "general"`},
	} {
		if built, err := Build(changed(t, tc.change), environment{}.config(t), nil); err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: got %v, %v", name, built, err)
		}
	}
	if built, err := Build(nil, environment{}.config(t), nil); err == nil {
		t.Errorf("Build(nil) = %v, want an error", built)
	}
}

func TestReleaseName(t *testing.T) { // Helm's limit is 53 characters, not 63
	for cluster, want := range map[string]string{
		strings.Repeat("x", 50):                     "ns-" + strings.Repeat("x", 50),
		strings.Repeat("x", 51):                     "ns-" + strings.Repeat("x", 41) + "-a0088944",
		strings.Repeat("x", 50) + "y":               "ns-" + strings.Repeat("x", 41) + "-3d6b2fd1",
		strings.Repeat("x", 40) + "-.0123456789012": "ns-" + strings.Repeat("x", 40) + "-2adbf402",
	} {
		if got := releaseName("ns", cluster); got != want || len(got) > maxName {
			t.Errorf("%s: got %s", cluster, got)
		}
	}
}
