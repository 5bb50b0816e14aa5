package commands

import (
	"os"
	"path/filepath"
	"sigs.k8s.io/yaml"
	"strings"
	"testing"
)

func TestRenderDeploySources(t *testing.T) {
	const examples = "../../../examples/deploy/"
	values := filepath.Join(t.TempDir(), "values.yaml")
	if err := os.WriteFile(values, []byte("replicas: 7"), 0o600); err != nil {
		t.Fatal(err)
	}
	mixed := filepath.Join(t.TempDir(), "mixed.yaml")
	if err := os.WriteFile(mixed, []byte(`{apiVersion: v1, kind: Namespace, metadata: {name: a}}
---
{apiVersion: core.wheelwright.dev/v1alpha1, kind: Component, metadata: {name: b}, spec: {type: worker, properties: {image: c}}}`), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct {
		args    []string
		objects int
		want    string
	}{
		"Component among others":    {[]string{mixed}, 2, "kind: Deployment"},
		"overlay":                   {[]string{examples + "overlays/prod"}, 1, "replicas: 2"},
		"manifest":                  {[]string{"-f", examples + "base/deployment.yaml"}, 1, "name: web"},
		"chart values":              {[]string{examples + "chart", "--values", values}, 1, "replicas: 7"},
		"release name":              {[]string{examples + "chart", "--release-name", "hi"}, 1, "name: hi"},
		"Application":               {[]string{"-f", examples + "application.yaml", "--definitions="}, 7, "name: store-web"},
		"definition in the package": {[]string{"../../../examples/quickstart"}, 8, "name: shop-backend-config"},
		"definition in a folder":    {[]string{"../../../examples/quickstart/application.yaml", "--definitions=../../../examples/quickstart/definitions"}, 8, "name: shop-backend-config"},
	} {
		output, _, err := wheelRender(t, test.args...)
		if err != nil || !strings.Contains(output, test.want) || len(asKubectl(t, output)) != test.objects {
			t.Errorf("%s: want %d objects with %q, got %v:\n%s", name, test.objects, test.want, err, output)
		}
	}
	for _, flag := range []string{"--status", "--release-name=hi", "--values=" + values} {
		if _, _, err := wheelRender(t, "-f", examples+"base", flag); err == nil {
			t.Errorf("%s is ignored for a kustomization", flag)
		}
	}
}

func TestMarshalYAMLMatchesJSONRoundTrip(t *testing.T) {
	for _, value := range []any{
		nil, true, int64(1 << 62), 1e6, 0.5, "", "no", "1e3", "012", "2024-01-01", "a: b", "two\nlines\n", "<&>", "é\u2028\x00", "\xff", strings.Repeat("word ", 40),
		[]any{}, []any(nil), map[string]any{}, map[string]any(nil), []string{"a"}, map[string]any{"10": 1, "9": 2, "y": []any{"~"}},
	} {
		object := map[string]any{"value": value}
		want, _ := yaml.Marshal(object)
		if got, err := marshalYAML(object); err != nil || string(got) != string(want) {
			t.Errorf("%#v: %q, %v, want %q", value, got, err, want)
		}
	}
}
