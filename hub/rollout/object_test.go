package rollout

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"wheelwright.dev/wheelwright/dispatch"
)

var configMaps = schema.GroupVersionResource{Version: "v1", Resource: "configmaps"}

// shop owns everything in these tests.
var shop = dispatch.Owner{Kind: "Application", Namespace: "shop", Name: "shop", UID: "shop"}

// object returns a ConfigMap with the given value and dependencies.
func object(t *testing.T, name, value string, dependsOn ...string) Object {
	t.Helper()
	content, err := dispatch.NewContent(&unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"namespace": "shop", "name": name}, "data": map[string]any{"v": value},
	}}, configMaps)
	if err != nil {
		t.Fatal(err)
	}
	return Object{Name: name, Content: content, DependsOn: dependsOn}
}

func nameOf(object string) string { return dispatch.WorkName("ConfigMap", "shop", object) }
