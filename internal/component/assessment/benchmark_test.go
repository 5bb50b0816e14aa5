package assessment

import (
	"maps"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	kstatus "sigs.k8s.io/cli-utils/pkg/kstatus/status"
)

// objectsOf returns the objects of examples, in a fixed order.
func objectsOf(b *testing.B, sets ...map[string][]example) []*unstructured.Unstructured {
	var objects []*unstructured.Unstructured
	for _, examples := range sets {
		for _, kind := range slices.Sorted(maps.Keys(examples)) {
			for _, example := range examples[kind] {
				objects = append(objects, newObject(b, kind, example.fields))
			}
		}
	}
	return objects
}

// BenchmarkAssess compares the assessment of 1,000 objects with kstatus. The release is what charts install, when it is healthy. The
// custom resources are the examples of the tests, most of which are not healthy and need a message.
func BenchmarkAssess(b *testing.B) {
	healthyOnly := func(kind string, examples map[string][]example) []example {
		return slices.DeleteFunc(slices.Clone(examples[kind]), func(e example) bool { return e.state != Healthy })[:1]
	}
	release := map[string][]example{"v1 Secret": {{}}, "v1 ServiceAccount": {{}}, "rbac.authorization.k8s.io/v1 Role": {{}}, "rbac.authorization.k8s.io/v1 RoleBinding": {{}}}
	for _, kind := range []string{"apps/v1 Deployment", "batch/v1 Job", "v1 Service", "v1 ConfigMap", "policy/v1 PodDisruptionBudget"} {
		release[kind] = healthyOnly(kind, kubernetesExamples)
	}
	for _, kind := range []string{"cert-manager.io/v1 Certificate", "gateway.networking.k8s.io/v1 HTTPRoute", "monitoring.coreos.com/v1 ServiceMonitor"} {
		release[kind] = healthyOnly(kind, builtinExamples)
	}
	release[unknownKind] = healthyOnly(unknownKind, conventionExamples)

	for _, mix := range []struct {
		name    string
		objects []*unstructured.Unstructured
		rules   *Rules
	}{
		{"release", objectsOf(b, release), nil},
		{"custom-resources", objectsOf(b, builtinExamples, conventionExamples), nil},
		{"user-rule", objectsOf(b, map[string][]example{unknownKind: release[unknownKind]}),
			mustCompile(b, doorRule("status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')"))},
	} {
		objects := make([]*unstructured.Unstructured, 1000)
		for i := range objects {
			objects[i] = mix.objects[i%len(mix.objects)].DeepCopy()
			mix.rules.Assess(objects[i]) // compiles the built-in rule
		}
		b.Run(mix.name+"/kstatus", func(b *testing.B) {
			for b.Loop() {
				for _, object := range objects {
					_, _ = kstatus.Compute(object) // it cannot read a generation that is text
				}
			}
		})
		b.Run(mix.name+"/assessment", func(b *testing.B) {
			for b.Loop() {
				for _, object := range objects {
					mix.rules.Assess(object)
				}
			}
		})
	}
}
