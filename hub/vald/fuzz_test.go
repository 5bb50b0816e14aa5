package vald

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"testing"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"k8s.io/apimachinery/pkg/api/resource"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/test/fuzzing"
)

// No overlay can change the kind, name or namespace of a ValdRelease.
func FuzzOverlay(f *testing.F) {
	for _, seed := range []string{
		`{"spec":{"agent":{"ngt":{"dimension":256,"distance_type":null},"hpa":{"enabled":false}}}}`,
		`{"spec":{"defaults":{"server_config":{"servers":{"grpc":{"server":{"grpc":{"interceptors":["X",null,{"a":null}]}}}}}}}}`,
		`{"apiVersion":"v1","kind":"Pod","metadata":{"name":"x","namespace":"y","labels":{"role":null},"annotations":{"a":"b"},"finalizers":["c"]}}`,
		`{"spec":{"agent":3,"gateway":{"lb":null},"manager":{"index":{"creator":{"schedule":"TZ=0"}}}}}`,
		`{"spec":{"agent":{"minReplicas":1e400,"maxReplicas":9223372036854775808}}}`, `{"agent":{}}`, `{"spec":null}`, `{"metadata":[]}`, "null", "[]", "{", "", `{"":1,"":2}`,
	} {
		f.Add([]byte(seed))
	}
	config, vor := withTemplate().config(f), overlaid(f, "")
	plain := build(f, vor, config, nil).Releases[0].Object
	f.Fuzz(func(t *testing.T, overlay []byte) {
		vor.Spec.VectorEngine.Vald.Overlay.Raw = overlay
		fuzzing.Within(t, func() {
			built, err := Build(vor, config, nil)
			if err != nil {
				fuzzing.Readable(t, err.Error(), string(overlay))
				return
			}
			object := built.Releases[0].Object
			if object.GroupVersionKind() != plain.GroupVersionKind() || object.GetName() != plain.GetName() || object.GetNamespace() != plain.GetNamespace() {
				t.Errorf("it became %s %s/%s", object.GroupVersionKind(), object.GetNamespace(), object.GetName())
			}
			checkMerged(t, plain.Object["spec"], overlay, object.Object["spec"])
		})
	})
}

// checkMerged compares a merged spec with the result of a JSON merge patch.
func checkMerged(t *testing.T, before any, overlay []byte, after any) {
	t.Helper()
	parsed := object{}
	if len(overlay) > 0 {
		if err := utiljson.Unmarshal(overlay, &parsed); err != nil {
			t.Fatalf("%s was taken as an overlay: %v", overlay, err)
		}
	}
	patch := parsed["spec"]
	if patch == nil {
		patch = object{}
	}
	merged, err := jsonpatch.MergePatch(encoded(t, before), encoded(t, patch))
	if err != nil {
		t.Fatal(err)
	}
	want, got := object{}, object{}
	if err := errors.Join(utiljson.Unmarshal(merged, &want), utiljson.Unmarshal(encoded(t, after), &got)); err != nil {
		t.Fatal(err)
	}
	if want = merge(nil, want); !reflect.DeepEqual(want, got) {
		t.Errorf("got  %v\nwant %v", got, want)
	}
}

func encoded(t *testing.T, value any) []byte {
	t.Helper()
	content, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// For any node resources and counts, the agents' requests fit on their nodes.
func FuzzQuantities(f *testing.F) {
	for _, seed := range []struct {
		cpu, memory    string
		nodes, perNode int64
	}{
		{"16", "32Gi", 2, 2}, {"500m", "1.5Gi", 1, 3}, {"abc", "", 0, 1}, {"-1", "8Ei", -1, 1000}, {"1e18", "1e-9", 100_000, 7},
		{"9223372036854775807", "9223372036854775807", 1 << 62, 1}, {"1n", "1Ki", 3, 999},
	} {
		f.Add(seed.cpu, seed.memory, seed.nodes, seed.perNode)
	}
	config, vor := environment{}.config(f), loadVOR(f, "green-blue.yaml")
	f.Fuzz(func(t *testing.T, cpu, memory string, nodes, perNode int64) {
		config.AgentPodsPerNode = 1 + max(0, perNode%maxPodsPerNode)
		vor.Spec.Infrastructure[0].NodePools = map[string]valdv1.NodePool{valdv1.GeneralPool: pool(nodes, cpu, memory)}
		fuzzing.Within(t, func() {
			built, err := Build(vor, config, nil)
			if err != nil {
				fuzzing.Readable(t, err.Error(), cpu, memory)
				return
			}
			checkAmounts(t, built.Releases[0], config.AgentPodsPerNode, nodes)
		})
	})
}

func checkAmounts(t *testing.T, release Release, perNode, nodes int64) {
	t.Helper()
	if agents := field(release, "agent.minReplicas"); agents != nodes*perNode {
		t.Errorf("%d agents on %d nodes", agents, nodes)
	}
	parsed := map[string]resource.Quantity{}
	for _, path := range amounts {
		quantity, err := resource.ParseQuantity(fmt.Sprint(field(release, path)))
		if err != nil || quantity.Sign() < 0 {
			t.Errorf("spec.%s is %v: %v", path, field(release, path), err)
		}
		parsed[path] = quantity
	}
	request, limit := parsed["agent.resources.requests.cpu"], parsed["agent.resources.limits.cpu"]
	if total := request.MilliValue() * perNode; limit.Cmp(*resource.NewMilliQuantity(total, resource.DecimalSI)) < 0 {
		t.Errorf("%d agents request %s each, and may use %s", perNode, &request, &limit)
	}
	memory, volume := parsed["agent.resources.requests.memory"], parsed["agent.persistentVolume.size"]
	if volume.Cmp(memory) < 0 {
		t.Errorf("an agent of %s has a volume of %s", &memory, &volume)
	}
}
