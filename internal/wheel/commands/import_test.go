package commands

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func runWithInput(t *testing.T, input string, args ...string) (stdout, stderr string, err error) {
	var out, report strings.Builder
	root := rootCommand()
	root.SetIn(strings.NewReader(input))
	root.SetOut(&out)
	root.SetErr(&report)
	root.SetArgs(args)
	err = root.ExecuteContext(t.Context())
	return out.String(), report.String(), err
}

func TestImport(t *testing.T) {
	const input = `apiVersion: core.oam.dev/v1beta1
kind: Application
metadata:
  name: shop
  uid: "1"
  labels: {team: a}
  annotations: {app.oam.dev/service-account-name: deployer, app.oam.dev/publishVersion: one}
status: {status: running}
spec:
  components: [{name: web, type: webservice, properties: {image: nginx}}]
`
	const want = `---
apiVersion: core.wheelwright.dev/v1alpha1
kind: Application
metadata:
  labels:
    team: a
  name: shop
spec:
  components:
  - fullName: web
    name: web
    properties:
      image: nginx
    type: webservice
  placement:
    clusters:
    - dev
  serviceAccountName: deployer
`
	out, report, err := runWithInput(t, input, "import", "-", "--local-cluster", "dev")
	if err != nil || out != want || !strings.Contains(report, "KubeVela's definition of webservice") || !strings.Contains(report, "publishVersion") {
		t.Errorf("got %v and\n%s\n%s", err, out, report)
	}
	out, report, err = runWithInput(t, input+"  policies: [{name: p, type: \"a\\nkind: Secret\"}]\n", "import", "-")
	if err == nil || !strings.HasPrefix(out, "---\n# Not converted: policy \"p\" of type a kind: Secret;") || !strings.Contains(report, "partly converted") {
		t.Errorf("with a gap, got %v and\n%s\n%s", err, out, report)
	}
	if out, _, err = runWithInput(t, "apiVersion: argoproj.io/v1alpha1\nkind: Application", "import", "-"); err == nil || out != "" {
		t.Errorf("without an Application of KubeVela, got %v and %q", err, out)
	}
}

func TestVetWarnsAboutDispatcher(t *testing.T) {
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "trait"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "trait", "local.cue"), []byte("phase: \"pre\"\nparameters: {}\ndispatcher: name: \"local\""), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, report, err := runWithInput(t, "", "vet", dir); err != nil || !strings.HasPrefix(report, "warning: trait/local.cue:3:1: dispatcher: has no effect") {
		t.Errorf("got %v and %q", err, report)
	}
}

func TestImportSpacesRenderAndOverwrite(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"app.yaml": `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: web}
spec:
  destination: {name: in-cluster, namespace: shop}
  source: {repoURL: "https://git.example.com/shop.git", path: chart, helm: {valueFiles: [../prod.yaml], ignoreMissingValueFiles: true, values: "b: inline"}}
`,
		"prod.yaml": "{a: file, b: file}", "chart/Chart.yaml": "{apiVersion: v2, name: web, version: 1.0.0}",
		"chart/templates/a.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Release.Name }}-{{ .Release.Namespace }}-{{ .Values.a }}-{{ .Values.b }}\n",
	} {
		testkit.Must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		testkit.Must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	if _, report, err := runWithInput(t, "", "render", filepath.Join(dir, "app.yaml")); err != nil || !strings.Contains(report, "Application web: only Argo CD acts on such objects") {
		t.Errorf("rendering the Application prints %q and %v", report, err)
	}
	spaces, report, err := runWithInput(t, "", "import", dir)
	if err != nil || !strings.Contains(report, "kubectl delete applications.argoproj.io web -n argocd") {
		t.Fatalf("got %v and\n%s", err, report)
	}
	if out, report, err := runWithInput(t, spaces, "render", dir, "--space", "-"); err != nil || !strings.Contains(out, "name: web-shop-file-inline") {
		t.Errorf("the Space renders %v and\n%s%s", err, out, report)
	}
	to := filepath.Join(t.TempDir(), "spaces")
	for _, step := range []struct{ flags, want string }{{"", ""}, {"", ""}, {"--paused", "shop/web.yaml exists"}, {"--paused --overwrite", ""}, {"--var A", "two parts"}} {
		_, _, err := runWithInput(t, "", append([]string{"import", dir, "--to", to}, strings.Fields(step.flags)...)...)
		if (err == nil) != (step.want == "") || err != nil && !strings.Contains(err.Error(), step.want) {
			t.Errorf("with %q, got %v, want %q", step.flags, err, step.want)
		}
	}
	if out, _, err := runWithInput(t, "", "render", to, "--hub"); err != nil || !strings.Contains(out, "paused: true") {
		t.Errorf("the directory renders %v and\n%s", err, out)
	}
}
