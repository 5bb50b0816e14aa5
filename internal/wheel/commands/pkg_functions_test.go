package commands

import (
	"net"
	"os"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/function/evaluator"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

func TestPkgFunctionRunner(t *testing.T) {
	programs := t.TempDir()
	t.Chdir(t.TempDir())
	if err := os.Mkdir("web", 0o700); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		programs + "/paint": "#!/bin/sh\nsed 's/color: red/color: blue/'\n",
		"web/Kptfile":       "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: web\npipeline:\n  mutators:\n  - image: example.com/paint\nvalidators: []\n",
		"web/a.yaml":        "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata:\n  color: red\n",
	} {
		if err := os.WriteFile(name, []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer()
	evaluator.RegisterFunctionEvaluatorServer(server, &function.Server{Runtime: function.Builtin{}, Programs: programs})
	go func() { _ = server.Serve(listener) }() // a failure shows in the commands below
	defer server.Stop()
	runner := " --function-runner " + listener.Addr().String()
	for _, test := range []struct{ command, want string }{
		{"pkg render web", "pass --function-runner"},
		{"pkg clone web shop" + runner, "files changed in shop: 2"},
		{"pkg upgrade shop --from web --to web" + runner, "files changed in shop: 0"},
		{"pkg" + runner + " render web", "Kptfile: warning: unknown field validators is ignored"},
		{"pkg render blueprints.web.main" + runner, "is for packages in folders"},
		{"pkg clone web shop --repository deployments" + runner, "is for packages in folders"},
	} {
		if got := runRoot(t, strings.Fields(test.command)...); !strings.Contains(got, test.want) {
			t.Errorf("%s prints %q, want %q", test.command, got, test.want)
		}
	}
	for _, name := range []string{"web/a.yaml", "shop/a.yaml"} {
		if text, err := os.ReadFile(name); err != nil || !strings.Contains(string(text), "color: blue") {
			t.Errorf("%s is %q: %v", name, text, err)
		}
	}
}

func TestPkgPrintsHubWarnings(t *testing.T) {
	startPackages(t)
	f := newFixture(t)
	f.create(&unstructured.Unstructured{Object: map[string]any{
		"apiVersion": v1alpha1.GroupVersion.String(), "kind": "Repository", "metadata": map[string]any{"namespace": f.namespace, "name": "blueprints"},
	}})
	dir := t.TempDir()
	if err := os.WriteFile(dir+"/Kptfile", []byte("apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: web\npipelines: {}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	run := func(args ...string) string { return runRoot(t, append([]string{"pkg", "-n", f.namespace}, args...)...) }
	const draft, warning = "blueprints.web.main", "Kptfile: warning: unknown field pipelines is ignored"
	if got := run("init", "web", "-r", "blueprints"); strings.Contains(got, "warning") {
		t.Errorf("init prints %s", got)
	}
	for _, args := range [][]string{{"push", dir, "--revision", draft}, {"render", draft}} {
		if got := run(args...); !strings.Contains(got, warning) {
			t.Errorf("%s prints %s", args[0], got)
		}
	}
}
