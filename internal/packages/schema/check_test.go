package schema_test

import (
	"fmt"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/schema"
)

const crd = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: shops.example.com
spec:
  group: example.com
  names: {kind: Shop, plural: shops}
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            required: [size]
            properties:
              size: {type: integer}
              port: {x-kubernetes-int-or-string: true}
`

// nested is a schema of 30 parts, each of which refers to the one before.
func nested() string {
	text := "apiVersion: apiextensions.k8s.io/v1beta1\nkind: CustomResourceDefinition\nmetadata: {name: a}\nspec:\n  group: a\n  names: {kind: A, plural: a}\n" +
		"  scope: Namespaced\n  validation:\n    openAPIV3Schema:\n      definitions:\n        part0: &part0 {type: string}\n"
	for n := range 30 {
		text += fmt.Sprintf("        part%d: &part%d {properties: {%s: *part%d}}\n", n+1, n+1, strings.Repeat("x", 200), n)
	}
	return text
}

func TestObjectsAreCheckedAgainstTheirSchemas(t *testing.T) {
	for name, test := range map[string]struct{ object, want string }{
		"valid":                          {"apiVersion: v1\nkind: Service\nmetadata: {name: a}\nspec: {ports: [{port: 80, targetPort: web}]}", ""},
		"a newer field":                  {"apiVersion: v1\nkind: Service\nmetadata: {name: a}\nspec: {notThereYet: 1}", ""},
		"another type":                   {"apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  key: 1", "a.yaml:5: ConfigMap a: data.key must be of type string"},
		"a missing field":                {"apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: a}\nspec:\n  replicas: 1", "a.yaml:5: Deployment.apps a: the field spec.selector is missing"},
		"local config":                   {"apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: a, annotations: {config.kubernetes.io/local-config: \"true\"}}\nspec: {}", ""},
		"a null kind":                    {"apiVersion: v1\nkind: null\nmetadata: {name: a}", "a.yaml:2: kind must not be null"},
		"an unknown kind":                {"apiVersion: other.com/v1\nkind: Shop\nmetadata: {name: a}\nspec: 1", ""},
		"an Application":                 {"apiVersion: core.wheelwright.dev/v1alpha1\nkind: Application\nmetadata: {name: a}\nspec:\n  components: [{name: web, type: web}]", ""},
		"a wrong Application":            {"apiVersion: core.wheelwright.dev/v1alpha1\nkind: Application\nmetadata: {name: a}\nspec:\n  components: [{name: web}]", "a.yaml:5: Application.core.wheelwright.dev a: the field spec.components[0].type is missing"},
		"custom resource":                {"apiVersion: example.com/v1\nkind: Shop\nmetadata: {name: a}\nspec: {size: 1, port: web}", ""},
		"custom resource, wrong type":    {"apiVersion: example.com/v1\nkind: Shop\nmetadata: {name: a}\nspec:\n  size: big", "a.yaml:5: Shop.example.com a: spec.size must be of type integer"},
		"custom resource, missing field": {"apiVersion: example.com/v1\nkind: Shop\nmetadata: {name: a}\nspec: {port: 1}", "the field spec.size is missing"},
		"nested by aliases":              {nested(), "CustomResourceDefinition.apiextensions.k8s.io a: the value is too deep"},
	} {
		t.Run(name, func(t *testing.T) {
			files := content.Files{"crd.yaml": crd, "a.yaml": test.object + "\n"}
			schemas, err := schema.Load(files)
			if err != nil {
				t.Fatal(err)
			}
			resources, err := content.Parse("a.yaml", files["a.yaml"])
			if err != nil {
				t.Fatal(err)
			}
			err = schemas.Check(resources)
			if test.want == "" && err != nil || test.want != "" && (err == nil || !strings.Contains(err.Error(), test.want)) {
				t.Errorf("got %v, want %q", err, test.want)
			}
		})
	}
}
