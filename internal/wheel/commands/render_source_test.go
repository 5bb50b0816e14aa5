package commands

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestRenderAcceptsWhatIsDeployable(t *testing.T) {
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
