package commands

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func TestRenderPart(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n", "web/values.yaml": "{a: 0, b: 0, c: 0}", "web/values-prod.yaml": "a: 1", "clusters/eu-1.yaml": "b: 2",
		"web/templates/a.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  v: is {{ .Values.a }} {{ .Values.b }} {{ .Values.c }}\n",
		"eu-1.yaml":            "{kind: ManagedCluster, metadata: {name: eu-1}}", "eu-2.yaml": "{kind: ManagedCluster, metadata: {name: eu-2}}",
	} {
		testkit.Must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		testkit.Must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	const example, perCluster = "../../../examples/gitops/deploy", "@web --values-file values-prod.yaml --values-file ../clusters/${name}.yaml"
	for args, want := range map[string]string{
		example + " --path overlays/staging":                                  "name: shop-staging",
		example + " --path overlays/prod":                                     "replicas: 3",
		example + " --path overlays/qa":                                       "set path to one of base, overlays/dev, overlays/prod, overlays/staging",
		"@ --path web --values-file web/values-prod.yaml --set a=5 --set c=3": "is 1 0 3",
		perCluster + " --managed-cluster @eu-1.yaml":                          "is 1 2 0",
		perCluster + " --managed-cluster @eu-2.yaml":                          "no values file ../clusters/${name}.yaml for this cluster",
		perCluster: "--managed-cluster FILE",
	} {
		output, _, err := wheelRender(t, strings.Fields(strings.ReplaceAll(args, "@", dir+"/"))...)
		if err != nil {
			output = err.Error()
		}
		if !strings.Contains(output, want) {
			t.Errorf("%s: want %q, got:\n%s", args, want, output)
		}
	}
}
