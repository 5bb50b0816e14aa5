package offline

import (
	"slices"
	"testing"
)

func TestBuiltInSchemas(t *testing.T) {
	for name, required := range map[string][]string{
		"helm": {"chart"}, "kubernetes-objects": {"objects"}, "webservice": {"image"}, "worker": {"image"}, "cron-task": {"image", "schedule"},
		"scaler": {"replicas"}, "autoscaler": {"maxReplicas"}, "ingress": {"host"}, "labels": nil, "patch": nil,
	} {
		schema, err := parametersOf(SchemaOptions{Name: name})
		if err != nil {
			t.Fatal(err)
		}
		if slices.Sort(schema.Required); !slices.Equal(schema.Required, required) {
			t.Errorf("%s requires %v, want %v", name, schema.Required, required)
		}
	}
}
