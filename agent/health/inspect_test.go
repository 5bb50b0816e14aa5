package health

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/shared/cue"
)

func TestStatusGracePeriod(t *testing.T) {
	created := time.Unix(1_000_000, 0)
	for name, test := range map[string]struct {
		version    string
		age        time.Duration
		recheck    time.Duration
		unassessed int
	}{
		"subresource":               {"subresources: {status: {}}", 10 * time.Second, 20 * time.Second, 0},
		"property":                  {"schema: {openAPIV3Schema: {properties: {status: {}}}}", 0, statusGrace, 0},
		"the agent's clock is slow": {"subresources: {status: {}}", -time.Hour, statusGrace, 0},
		"grace period has ended":    {"subresources: {status: {}}", statusGrace, 0, 1},
		"no status is declared":     {"served: true", 0, 0, 0},
	} {
		kind := schema.GroupVersionKind{Group: "example.com", Version: "v1", Kind: "Door"}
		mapper := meta.NewDefaultRESTMapper(nil)
		mapper.Add(kind, meta.RESTScopeNamespace)
		crd, live := &unstructured.Unstructured{}, &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte("{metadata: {name: doors.example.com}, spec: {versions: [{name: v1, "+test.version+"}]}}"), &crd.Object); err != nil {
			t.Fatal(err)
		}
		crd.SetGroupVersionKind(crdKind)
		live.SetGroupVersionKind(kind)
		live.SetCreationTimestamp(metav1.NewTime(created))
		inspector := NewInspector(fake.NewClientBuilder().WithObjects(crd).Build(), mapper)
		inspector.now = func() time.Time { return created.Add(test.age) }
		obj := Object{Output: cue.Output{Object: live}, Live: live}
		if err := inspector.Inspect(t.Context(), nil, &obj); err != nil {
			t.Fatal(err)
		}
		verdict, err := JudgeSome([]Object{obj})
		if err != nil || verdict.Healthy != (test.recheck == 0) || verdict.RecheckAfter != test.recheck || len(verdict.Unassessed) != test.unassessed {
			t.Errorf("%s: got %+v, %v", name, verdict, err)
		}
	}
}
