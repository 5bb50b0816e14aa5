package drift

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

func TestRestore(t *testing.T) {
	for name, test := range map[string]struct{ desired, live, want, field string }{
		"added field":    {desired: `spec: {a: 1}`, live: `spec: {a: 1, b: 2}`},
		"status":         {desired: `status: {a: 1}`, live: `status: {a: 2}`},
		"placeholders":   {desired: `hooks: [{name: a, ca: ""}], rules: [], x: null`, live: `hooks: [{name: a, ca: pem}], rules: [r], x: 1`},
		"removed false":  {`spec: {a: false}`, `spec: {}`, `spec: {a: false}`, "/spec/a"},
		"label":          {`metadata: {labels: {a/b: c}}`, `metadata: {labels: {d: e}}`, `metadata: {labels: {a/b: c, d: e}}`, "/metadata/labels/a~1b"},
		"added item":     {`env: [{name: a}]`, `env: [{name: b}, {name: a, x: 1}]`, `env: [{name: a, x: 1}]`, "/env"},
		"empty item":     {`groups: [""]`, `groups: ["*"]`, `groups: [""]`, "/groups/0"},
		"selector":       {`selector: {a: b}`, `selector: {a: b, c: d}`, `selector: {a: b}`, "/selector"},
		"duplicate name": {desired: `env: [{name: a, x: 1}, {name: a, x: 2}]`, live: `env: [{name: a, x: 1}, {name: a, x: 2}]`},
	} {
		t.Run(name, func(t *testing.T) {
			parse := func(fields string) *unstructured.Unstructured {
				object := &unstructured.Unstructured{}
				if err := yaml.Unmarshal([]byte("{apiVersion: example.com/v1, kind: Thing, "+fields+"}"), object); err != nil {
					t.Fatal(err)
				}
				return object
			}
			live := parse(test.live)
			restored := Restore(parse(test.desired), live)
			if field := Field(restored, live); field != test.field || test.want != "" && !Equivalent(restored, parse(test.want)) {
				t.Errorf("got %v with drift at %q, want %s with drift at %q", restored.Object, field, test.want, test.field)
			}
		})
	}
}
