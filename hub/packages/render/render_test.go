package render_test

import (
	"context"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/kptfile"
	"wheelwright.dev/wheelwright/hub/packages/render"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/worker"
)

func TestMain(m *testing.M) {
	function.ServeIfWorker()
	os.Exit(m.Run())
}

func kptfileOf(name, pipeline string) string {
	return "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: " + name + "\n  annotations:\n    config.kubernetes.io/local-config: \"true\"\n" + pipeline
}

const workload = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: example
spec:
  replicas: 1 # kpt-set: ${replicas}
  selector:
    matchLabels:
      run: web
  template:
    metadata:
      labels:
        run: web
    spec:
      containers:
      - name: web
        image: nginx:1
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: web
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects:
- kind: ServiceAccount
  name: web
  namespace: example
- kind: ServiceAccount
  name: prometheus
  namespace: monitoring
`

func edit(t *testing.T, text string, pairs ...string) string {
	t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		if !strings.Contains(text, pairs[i]) {
			t.Fatalf("no %q in:\n%s", pairs[i], text)
		}
		text = strings.ReplaceAll(text, pairs[i], pairs[i+1])
	}
	return text
}

func TestCatalogFunctions(t *testing.T) {
	workers := function.NewWorkers(worker.Options{Size: 1})
	defer workers.Close()
	for _, test := range []struct {
		image, config string
		want          []string // edits of the workload
	}{
		{"gcr.io/kpt-fn/set-namespace:v0.4.1", "{namespace: shop, namespaceMatcher: example}", []string{"namespace: example", "namespace: shop"}},
		{"set-namespace", "{namespace: shop}", []string{"namespace: example", "namespace: shop", "namespace: monitoring", "namespace: shop"}},
		{"ghcr.io/kptdev/krm-functions-catalog/apply-setters:v0.2", "{replicas: '3'}", []string{"replicas: 1", "replicas: 3"}},
		{"apply-setters", "{replicas: 3}", []string{"replicas: 1", "replicas: 3"}}, // unquoted numbers are common in packages
		{"set-image:v0.1", "{name: nginx, newTag: '2'}", []string{"nginx:1", "nginx:2"}},
		{"set-labels", "{tier: front}", []string{
			"  namespace: example\nspec:", "  namespace: example\n  labels:\n    tier: front\nspec:",
			"      run: web\n  template", "      run: web\n      tier: front\n  template",
			"        run: web\n    spec", "        run: web\n        tier: front\n    spec",
			"  name: web\nroleRef", "  name: web\n  labels:\n    tier: front\nroleRef"}},
		{"set-annotations", "{owner: shop}", []string{
			"  namespace: example\nspec:", "  namespace: example\n  annotations:\n    owner: shop\nspec:",
			"        run: web\n    spec", "        run: web\n      annotations:\n        owner: shop\n    spec",
			"  name: web\nroleRef", "  name: web\n  annotations:\n    owner: shop\nroleRef"}},
		{"search-replace", "{by-path: 'spec.**.image', put-value: 'caddy:2'}", []string{"nginx:1", "caddy:2"}},
		{"search-replace", "{by-value-regex: 'nginx:(.*)', put-value: 'mirror/nginx:${1}'}", []string{"nginx:1", "mirror/nginx:1"}},
	} {
		t.Run(test.image+" "+test.config, func(t *testing.T) {
			files := content.Files{
				"Kptfile":  kptfileOf("web", "pipeline:\n  mutators:\n  - image: "+test.image+"\n    configMap: "+test.config+"\n"),
				"web.yaml": workload, "README.md": "text",
			}
			rendered, status, err := render.Render(t.Context(), files, function.Builtin{Workers: workers})
			if err != nil {
				t.Fatal(err)
			}
			if len(status.Result.Items) != 1 || status.Result.ExitCode != 0 {
				t.Errorf("status: %+v", status)
			}
			want := content.Files{"Kptfile": files["Kptfile"], "web.yaml": edit(t, workload, test.want...), "README.md": "text"}
			if test.image == "set-annotations" { // which also annotates local objects
				want["Kptfile"] = edit(t, files["Kptfile"], "\"true\"\n", "\"true\"\n    owner: shop\n")
			}
			if diff := cmp.Diff(want, rendered); diff != "" {
				t.Errorf("rendered (-want +got):\n%s", diff)
			}
		})
	}
}

func TestApplyReplacementsFromConfigPath(t *testing.T) {
	files := content.Files{
		"Kptfile":  kptfileOf("web", "pipeline:\n  mutators:\n  - image: apply-replacements\n    configPath: replace.yaml\n"),
		"web.yaml": workload,
		"replace.yaml": `apiVersion: fn.kpt.dev/v1alpha1
kind: ApplyReplacements
metadata:
  name: replace
replacements:
- source: {kind: Deployment, fieldPath: spec.template.spec.containers.0.image}
  targets:
  - select: {kind: ClusterRoleBinding}
    fieldPaths: [subjects.0.name]
`,
	}
	rendered, _, err := render.Render(t.Context(), files, function.Builtin{})
	if err != nil {
		t.Fatal(err)
	}
	want := edit(t, workload, "- kind: ServiceAccount\n  name: web\n", "- kind: ServiceAccount\n  name: nginx:1\n")
	if diff := cmp.Diff(want, rendered["web.yaml"]); diff != "" {
		t.Errorf("rendered (-want +got):\n%s", diff)
	}
}

func TestEnsureContextInSubpackage(t *testing.T) {
	pipeline := "pipeline:\n  mutators:\n  - image: ensure-context\n"
	rendered, _, err := render.Render(t.Context(), content.Files{"Kptfile": kptfileOf("top", ""), "db/Kptfile": kptfileOf("db", pipeline)}, function.Builtin{})
	if err != nil || !strings.Contains(rendered["db/package-context.yaml"], "  name: db\n") {
		t.Errorf("rendered %v: %v", rendered, err)
	}
}

// recorder is a Runtime whose functions record their input.
type recorder struct {
	calls []string
	run   map[string]func(list *function.ResourceList) error
}

func (r *recorder) GetRunner(_ context.Context, step kptfile.Function) (function.Runner, error) {
	if step.Image == "missing" {
		return nil, function.ErrNotFound
	}
	return function.RunnerFunc(func(_ context.Context, list *function.ResourceList) error {
		var seen []string
		for _, item := range list.Items {
			if item.GetKind() != "Kptfile" {
				seen = append(seen, item.GetName())
			}
		}
		r.calls = append(r.calls, step.Image+": "+strings.Join(seen, " "))
		if run := r.run[step.Image]; run != nil {
			return run(list)
		}
		return nil
	}), nil
}

func object(name string) string {
	return "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: " + name + "\n"
}

func TestSubpackagesRenderFirst(t *testing.T) {
	files := content.Files{
		"Kptfile": kptfileOf("top", "pipeline:\n  mutators:\n  - image: top\n  - image: selected\n    selectors: [{name: c}]\n  - image: others\n    exclude: [{name: c}, {}]\n  validators:\n  - image: check\n"),
		"a.yaml":  object("a"), "b/Kptfile": kptfileOf("below", "pipeline:\n  mutators:\n  - image: below\n"), "b/b.yaml": object("b"),
		"b/c/Kptfile": kptfileOf("lowest", "pipeline:\n  mutators:\n  - image: lowest\n"), "b/c/c.yaml": object("c"),
	}
	runtime := &recorder{run: map[string]func(*function.ResourceList) error{
		"check": func(list *function.ResourceList) error { return list.Items[0].SetName("changed") },
	}}
	rendered, _, err := render.Render(t.Context(), files, runtime)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"lowest: c", "below: b c", "top: a b c", "selected: c", "others: a b", "check: a b c"}
	if diff := cmp.Diff(want, runtime.calls); diff != "" {
		t.Errorf("calls (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(files, rendered); diff != "" {
		t.Errorf("no-op mutators or a validator changed files:\n%s", diff)
	}
}

func TestRenderStopsAtFirstFailure(t *testing.T) {
	for _, test := range []struct {
		name, image, want string
		exitCode          int32
		run               func(*function.ResourceList) error
	}{
		{name: "no such function", image: "missing", want: "missing in package b: the function is not known: to run functions that are not built in, pass --function-runner", exitCode: 1},
		{name: "exit code", image: "fails", want: "fails in package b: out of luck", exitCode: 7,
			run: func(*function.ResourceList) error { return &function.Failure{ExitCode: 7, Stderr: "out of luck"} }},
		{name: "panic", image: "fails", want: "fails in package b: the function panicked", exitCode: 2,
			run: func(*function.ResourceList) error { panic("no") }},
		{name: "a file outside of the package", image: "fails", want: "it puts ConfigMap x into x.yaml", exitCode: 1,
			run: func(list *function.ResourceList) error {
				list.Items[0].File = "../x.yaml"
				return list.Items[0].SetName("x")
			}},
	} {
		t.Run(test.name, func(t *testing.T) {
			files := content.Files{
				"Kptfile":   kptfileOf("top", "pipeline:\n  mutators:\n  - image: never\n"),
				"b/Kptfile": kptfileOf("b", "pipeline:\n  mutators:\n  - image: first\n  - image: "+test.image+"\n  - image: never\n"),
				"b/a.yaml":  object("a"),
			}
			runtime := &recorder{run: map[string]func(*function.ResourceList) error{
				"fails": func(list *function.ResourceList) error {
					list.Items = list.Items[1:] // without the Kptfile
					return test.run(list)
				},
				"never": func(*function.ResourceList) error { t.Error("a function ran after the failure"); return nil },
			}}
			rendered, status, err := render.Render(t.Context(), files, runtime)
			if err == nil || !strings.Contains(err.Error(), test.want) || rendered != nil {
				t.Errorf("got %v, error %v; want the error %q", rendered, err, test.want)
			}
			if status.Error != err.Error() || status.Result.ExitCode != test.exitCode || len(status.Result.Items) != 2 {
				t.Errorf("status: %+v", status)
			}
		})
	}
}

func TestFindingsAreReported(t *testing.T) {
	finding := v1alpha1.ResultItem{Message: "old", Severity: "warning", ResourceRef: &v1alpha1.ResourceRef{APIVersion: "v1", Kind: "ConfigMap", Name: "a"}}
	runtime := &recorder{run: map[string]func(*function.ResourceList) error{
		"warns": func(list *function.ResourceList) error { list.Results = append(list.Results, finding); return nil },
	}}
	files := content.Files{"Kptfile": kptfileOf("top", "pipeline:\n  validators:\n  - image: warns\n"), "a.yaml": object("a")}
	_, status, err := render.Render(t.Context(), files, runtime)
	want := &v1alpha1.RenderStatus{Result: v1alpha1.ResultList{Items: []v1alpha1.FunctionResult{{Image: "warns", Results: []v1alpha1.ResultItem{finding}}}}}
	if diff := cmp.Diff(want, status); err != nil || diff != "" {
		t.Error(err, diff)
	}
}

func TestRenderCancellation(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	files := content.Files{"Kptfile": kptfileOf("top", "pipeline:\n  mutators:\n  - image: set-namespace\n    configMap: {namespace: a}\n")}
	if _, _, err := render.Render(ctx, files, function.Builtin{}); err == nil || !strings.Contains(err.Error(), "context canceled") {
		t.Error(err)
	}
}
