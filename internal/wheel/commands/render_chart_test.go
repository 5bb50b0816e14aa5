package commands

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestRenderChart(t *testing.T) {
	configMap := func(value string) string {
		return "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  value: 'is " + value + "'\n"
	}
	cluster := func(version string) string {
		return "{kind: ManagedCluster, metadata: {name: eu-1}, status: {version: {kubernetes: '" + version + "'}}}"
	}
	const crd = "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: gadgets.example.com}}"
	version := configMap("{{ .Capabilities.KubeVersion }} {{ .Capabilities.KubeVersion.Minor }}")
	for name, test := range map[string]struct {
		template, metadata, crd, cluster, values string
		want, warning, failure                   string
	}{
		"without a cluster":            {template: version, want: "is v1.33.0 33"},
		"the cluster's version":        {template: version, cluster: cluster("v1.30.4+k3s1"), want: "is v1.30.4+k3s1 30"},
		"a cluster without a version":  {template: version, cluster: cluster(""), want: "is v1.33.0 33"},
		"an invalid version":           {template: version, cluster: cluster("new"), failure: "status.version.kubernetes must be a version"},
		"a cluster that is too old":    {template: version, metadata: "kubeVersion: '>=1.31.0'", cluster: cluster("v1.30.4"), failure: "the cluster has v1.30.4"},
		"a cluster that is new enough": {template: version, metadata: "kubeVersion: '>=1.34.0'", cluster: cluster("v1.34.1"), want: "is v1.34.1 34"},
		"the APIs of a real cluster": {
			template: configMap(`{{ .Capabilities.APIVersions.Has "policy/v1/PodDisruptionBudget" }} {{ .Capabilities.APIVersions.Has "policy/v1beta1" }}`),
			want:     "is true false",
		},
		"a large whole number":     {template: configMap("{{ .Values.size }}"), values: "size: 10000000", want: "is 1e+07"},
		"lookup finds nothing":     {template: configMap(`{{ lookup "v1" "Secret" "a" "" | len }}`), want: "is 0"},
		"required, after a lookup": {template: configMap(`{{ lookup "v1" "Secret" "a" "b" }}{{ required "set the size" .Values.size }}`), failure: "set the size"},
		"a list":                   {template: "{apiVersion: v1, kind: List, items: [{apiVersion: v1, kind: Secret, metadata: {name: b}}]}", want: "\nkind: Secret"},
		"an object without a kind": {template: "{apiVersion: v1, metadata: {name: b}}", failure: "'Kind' is missing"},
		"a CRD":                    {template: version, crd: crd, want: "gadgets.example.com"},
		"an invalid CRD":           {template: version, crd: "a: [", failure: "crds/gadget.yaml"},
		"a hook":                   {template: "{apiVersion: v1, kind: Pod, metadata: {name: b, annotations: {helm.sh/hook: test}}}", warning: "chart web: its hooks and tests (1)"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			write := func(name, text string) string {
				file := filepath.Join(dir, name)
				if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
				return file
			}
			args := []string{filepath.Dir(write("web/Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\n"+test.metadata))}
			write("web/templates/object.yaml", test.template)
			if test.crd != "" {
				write("web/crds/gadget.yaml", test.crd)
			}
			if test.cluster != "" {
				args = append(args, "--managed-cluster", write("cluster.yaml", test.cluster))
			}
			if test.values != "" {
				args = append(args, "--values", write("values.yaml", test.values))
			}
			output, warnings, err := wheelRender(t, args...)
			if (err != nil) != (test.failure != "") || err != nil && !strings.Contains(err.Error(), test.failure) {
				t.Fatalf("got the error %v, want %q", err, test.failure)
			}
			if !strings.Contains(output, test.want) || !strings.Contains(warnings, test.warning) || strings.Contains(output, "helm.sh/hook") {
				t.Errorf("want %q and the warning %q, got:\n%s%s", test.want, test.warning, warnings, output)
			}
		})
	}
}

func TestRenderUsesManagedClusterVersion(t *testing.T) {
	dir := t.TempDir()
	if err := os.MkdirAll(filepath.Join(dir, "definitions/component/probe"), 0o700); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"cluster.yaml":   "{kind: ManagedCluster, metadata: {name: eu-1}, status: {version: {kubernetes: v1.30.4}}}",
		"component.yaml": "{apiVersion: core.wheelwright.dev/v1alpha1, kind: Component, metadata: {name: a}, spec: {type: probe}}",
		"definitions/component/probe/template.cue": `outputs: [{name: "probe", value: {
			apiVersion: "v1", kind: "ConfigMap", metadata: name: "a"
			data: value: "is \(context.clusterVersion.gitVersion) \(context.clusterVersion.minor)"
		}}]`,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for want, cluster := range map[string]string{"is v1.33.0 33": "", "is v1.30.4 30": filepath.Join(dir, "cluster.yaml")} {
		output, _, err := wheelRender(t, filepath.Join(dir, "component.yaml"), "--definitions", filepath.Join(dir, "definitions"), "--managed-cluster", cluster)
		if err != nil || !strings.Contains(output, want) {
			t.Errorf("want %q, got %v:\n%s", want, err, output)
		}
	}
}

func TestRenderHelmValueFlags(t *testing.T) {
	dir := t.TempDir()
	if err := os.MkdirAll(filepath.Join(dir, "web/templates"), 0o700); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"web/Chart.yaml":       "apiVersion: v2\nname: web\nversion: 1.0.0\n",
		"web/templates/a.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  v: is {{ range .Values }}{{ printf \"%T=%v;\" . . }}{{ end }}\n",
		"a.yaml":               "a: 1\nb: 1\n", "b.yaml": "b: 2\n", "text": "hello",
		"plain.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for args, want := range map[string]string{
		"@web -f @a.yaml -f @b.yaml":          "is float64=1;float64=2;",
		"-f @web --values @b.yaml -f @a.yaml": "is float64=1;float64=1;",
		"-f @a.yaml,@b.yaml @web":             "is float64=1;float64=2;",
		"-f @web --set a=9007199254740993 --set-string b=1 --set-json c=1 --set-file d=@text --set-literal e=1,2": "is int64=9007199254740993;string=1;float64=1;string=hello;string=1,2;",
		"@web -f @none.yaml":     "none.yaml",
		"@plain.yaml --set a=1":  "apply only to charts",
		"@plain.yaml -f @a.yaml": "only a chart takes values files",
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
