package offline

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const examples = "../../examples/definitions"

func TestRenderExamples(t *testing.T) {
	for file, want := range map[string][]string{
		"site.yaml":  {"workload Deployment docs", "service Service docs", "owner ConfigMap docs-owner"},
		"batch.yaml": {"output Job nightly"},
	} {
		result, err := bench.Render(t.Context(), Options{Component: filepath.Join(examples, file), Definitions: examples})
		if err != nil {
			t.Errorf("%s: %v", file, err)
			continue
		}
		var got []string
		for _, object := range result.Objects {
			got = append(got, object.Name+" "+object.Object.GetKind()+" "+object.Object.GetName())
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: objects (-want +got):\n%s", file, diff)
		}
		if len(result.Warnings) > 0 {
			t.Errorf("%s: warnings %q", file, result.Warnings)
		}
	}
}

func TestStatusOfExamples(t *testing.T) {
	site, err := bench.Render(t.Context(), Options{Component: filepath.Join(examples, "site.yaml"), Definitions: examples})
	if err != nil {
		t.Fatal(err)
	}
	got, err := site.Status(t.Context(), filepath.Join(examples, "site-live.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	if !got.IsHealthy || got.Message != "2 of 2 are ready" || got.Exports["ip"] != "10.0.0.7" || len(got.Objects) != 1 {
		t.Errorf("got %+v", got)
	}
	nothing, err := site.Status(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	if nothing.IsHealthy || nothing.Message != "0 of 2 are ready" || nothing.Exports != nil || nothing.Objects != nil {
		t.Errorf("without anything live: got %+v", nothing)
	}

	batch, err := bench.Render(t.Context(), Options{Component: filepath.Join(examples, "batch.yaml"), Definitions: examples})
	if err != nil {
		t.Fatal(err)
	}
	done, err := batch.Status(t.Context(), write(t, t.TempDir(), "live.json", `{"output": {"succeeded": 3}}`))
	if err != nil || !done.IsHealthy || done.Message != "3 of 3 done" {
		t.Errorf("got %+v, %v", done, err)
	}
}

// Errors point to the file in the folder, for every layout.
func TestErrorPositions(t *testing.T) {
	dir := t.TempDir()
	const wrong = "parameters: {}\noutputs: [{name: \"x\", value: {apiVersion: \"v1\", kind: \"Thing\", n: %s}}]"
	write(t, dir, "component/folder/template.cue", strings.Replace(wrong, "%s", `1 + "a"`, 1))
	write(t, dir, "component/file.cue", strings.Replace(wrong, "%s", `1 + "a"`, 1))
	write(t, dir, "component/broken.cue", strings.Replace(wrong, "%s", "nothing", 1))
	write(t, dir, "component/fine.cue", strings.Replace(wrong, "%s", "1", 1))
	write(t, dir, "component/unjudged.cue", strings.Replace(wrong, "%s", "1", 1)+"\nisHealthy: context.status.x > \"a\"")
	write(t, dir, "deep/er/own.cue", "\"own\": type: \"component\"\ntemplate: output: {apiVersion: \"v1\", kind: \"Thing\", n: 1 + \"a\"}")
	write(t, dir, "trait/fine.cue", "patch: n: 1 + \"a\"")
	for name, tc := range map[string]struct{ spec, want string }{
		"a folder":                             {"{type: folder}", "component/folder/template.cue:2:"},
		"a file":                               {"{type: file}", "component/file.cue:2:"},
		"KubeVela's form":                      {"{type: own}", "deep/er/own.cue:2:"},
		"no definition at all":                 {"{type: broken}", "component definition broken: component/broken.cue:2:"},
		"a trait with the name of a component": {"{type: fine, traits: [{type: fine}]}", "traits[0] fine: trait/fine.cue:1:"},
		"health":                               {"{type: unjudged}", "component/unjudged.cue:3:"},
	} {
		component := write(t, t.TempDir(), "c.yaml", "apiVersion: core.wheelwright.dev/v1alpha1\nkind: Component\nmetadata: {name: a}\nspec: "+tc.spec)
		result, err := bench.Render(t.Context(), Options{Component: component, Definitions: dir})
		if err == nil {
			_, err = result.Status(t.Context(), "")
		}
		if err == nil || !strings.HasPrefix(err.Error(), tc.want) {
			t.Errorf("%s: got %v, want %s", name, err, tc.want)
		}
	}
}

func TestStatusDetails(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "thing.cue", `"thing": {type: "component", attributes: status: details: {phase: context.output.status.phase, all: context.output.status.n == 2}}
template: output: {apiVersion: "v1", kind: "Thing"}`)
	write(t, dir, "gateway.cue", `"gateway": {type: "trait", attributes: status: details: {$side: context.outputs.route, host: $side.status.host}}
template: outputs: route: {apiVersion: "v1", kind: "Route"}`)
	component := write(t, dir, "c.yaml", "apiVersion: core.wheelwright.dev/v1alpha1\nkind: Component\nmetadata: {name: a}\nspec: {type: thing, traits: [{type: gateway}]}\n")
	result, err := bench.Render(t.Context(), Options{Component: component, Definitions: dir})
	if err != nil {
		t.Fatal(err)
	}
	got, err := result.Status(t.Context(), write(t, dir, "live.json", `{"output": {"phase": "Up", "n": 2}, "route": {"host": "a.example"}}`))
	if err != nil {
		t.Fatal(err)
	}
	want := &Status{IsHealthy: true, Details: map[string]string{"phase": "Up", "all": "true", "gateway.host": "a.example"},
		Traits: []TraitStatus{{Type: "gateway", IsHealthy: true, Details: map[string]string{"host": "a.example"}}}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("status (-want +got):\n%s", diff)
	}
}

func TestRenderWithContext(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "component/thing.cue", `
parameters: {}
outputs: [{name: "a", value: {apiVersion: "v1", kind: "Thing", of: context.appName, minor: context.clusterVersion.minor, release: context.workflow.release}}]`)
	component := write(t, dir, "c.yaml", "apiVersion: core.wheelwright.dev/v1alpha1\nkind: Component\nmetadata: {name: a}\nspec: {type: thing}\n")
	context := write(t, dir, "context.yaml", "appName: shop\nclusterVersion: {minor: 33}\nworkflow: {release: r1}\n")
	result, err := bench.Render(t.Context(), Options{Component: component, Definitions: dir, Context: context})
	if err != nil {
		t.Fatal(err)
	}
	encoded, err := json.Marshal(result.Objects[0].Object.Object)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := string(encoded), `{"apiVersion":"v1","kind":"Thing","metadata":{"name":"a"},"minor":33,"of":"shop","release":"r1"}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// Without a context file, a definition sees the same context as on a current cluster.
func TestRenderDefaultContext(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "component/thing.cue", `
parameters: {}
outputs: [{name: "a", value: {apiVersion: "v1", kind: "Thing", of: "\(context.appName)/\(context.componentName)", revision: context.revision}},
	if context.clusterVersion.minor >= 25 {{name: "current", value: {apiVersion: "v1", kind: "Thing", metadata: name: context.clusterVersion.gitVersion}}}]`)
	component := write(t, dir, "c.yaml", `
apiVersion: core.wheelwright.dev/v1alpha1
kind: Component
metadata: {name: a, labels: {core.wheelwright.dev/application: shop, core.wheelwright.dev/application-component: web}}
spec: {type: thing}
`)
	result, err := bench.Render(t.Context(), Options{Component: component, Definitions: dir})
	if err != nil {
		t.Fatal(err)
	}
	object := result.Objects[0].Object.Object
	if revision, _ := object["revision"].(string); len(result.Objects) != 2 || object["of"] != "shop/web" || !strings.HasPrefix(revision, "a-") {
		t.Errorf("got %d objects, the first one %v", len(result.Objects), object)
	}
}

func TestRenderResolvesDirectives(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "component/thing.cue", `
parameters: {a: int, b: string, c: string, d: string}
outputs: [{name: "a", value: {apiVersion: "v1", kind: "Thing", all: "\(parameters.a) \(parameters.b) \(parameters.c) \(parameters.d)"}}]`)
	component := write(t, dir, "c.yaml", `
apiVersion: core.wheelwright.dev/v1alpha1
kind: Component
metadata: {name: a}
spec:
  type: thing
  properties:
    a: {fromParameter: size}
    b: {fromSource: settings.host}
    c: {fromSource: secret/database.password}
    d: {fromDependency: {component: cache, path: address, default: none}}
`)
	context := write(t, dir, "context.yaml", `
applicationParameters: {size: 3}
sources: {settings: {host: h}, secret/database: {password: p}}
dependencies: {cache: {}}
`)
	result, err := bench.Render(t.Context(), Options{Component: component, Definitions: dir, Context: context})
	if err != nil {
		t.Fatal(err)
	}
	if got := result.Objects[0].Object.Object["all"]; got != "3 h p none" {
		t.Errorf("got %v", got)
	}
	_, err = bench.Render(t.Context(), Options{Component: component, Definitions: dir})
	for _, part := range []string{`property "a"`, `property "b"`, "secret/database.password", `component "cache" has no exports yet`} {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("got %v, want %s in it", err, part)
		}
	}
}

// Definitions are found in folders, in files and in files of KubeVela's form at any depth.
func TestLibrary(t *testing.T) {
	dir := t.TempDir()
	const output = `output: {apiVersion: "v1", kind: "Thing", file: "%"}`
	for file, source := range map[string]string{
		"component/folder/a.cue":       strings.ReplaceAll(output, "%", "folder"),
		"component/folder/b.cue":       "parameter: {}",
		"component/folder/c_test.cue":  "parameter: 1",
		"component/file.cue":           strings.ReplaceAll(output, "%", "file"),
		"deprecated/component/old.cue": `"ancient": {type: "component"}` + "\ntemplate: {" + strings.ReplaceAll(output, "%", "ancient") + "}\n",
		"deprecated/trait.cue":         `"mark": {type: "trait"}` + "\ntemplate: patch: {}\n",
		"more/trait.cue":               "\"mark-too\": {type: \"trait\"}\ntemplate: {\n\tpatch: {marked: true}\n}\n",
		"twice/a.cue":                  "\"twin\": {type: \"component\"}\ntemplate: {output: {}}\n",
		"twice/b.cue":                  "\"twin\": {type: \"component\"}\ntemplate: {output: {}}\n",
	} {
		write(t, dir, file, source)
	}
	for typ, want := range map[string]string{
		"folder": `"file":"folder"`, "file": `"file":"file"`, "v1/file": `"file":"file"`, "ancient": `"file":"ancient"`,
		"nothing": `there is no component "nothing" in the folder of definitions; there are ancient, file, folder, twin`,
		"twin":    `component "twin" is defined more than once: twice/a.cue, twice/b.cue`,
		"Bad":     `type "Bad" is not a valid reference to a definition`,
	} {
		got := renderText(t, write(t, dir, "c.yaml", "apiVersion: core.wheelwright.dev/v1alpha1\nkind: Component\nmetadata: {name: a}\nspec: {type: "+typ+", traits: [{type: mark-too}]}\n"), dir)
		if !strings.Contains(got, want) {
			t.Errorf("type %s: got %s, want %s in it", typ, got, want)
		}
	}
}

func TestRenderRejectsInvalidInput(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "component/file.cue", `output: {apiVersion: "v1", kind: "Thing"}`)
	for name, tc := range map[string]struct{ component, want string }{
		"an empty file":    {"", "has no objects"},
		"only comments":    {"---\n# later\n---\n", "has no objects"},
		"another kind":     {"apiVersion: v1\nkind: Pod\nmetadata: {name: a}\n", "holds a Pod of v1, want a Component of core.wheelwright.dev/v1alpha1"},
		"no YAML":          {"a: [", "is neither YAML nor JSON"},
		"an unknown field": {"apiVersion: core.wheelwright.dev/v1alpha1\nkind: Component\nmetadata: {name: a}\nspec: {type: file, propertys: {}}\n", `unknown field "propertys"`},
		"no name":          {"apiVersion: core.wheelwright.dev/v1alpha1\nkind: Component\nspec: {type: file}\n", "has no metadata.name"},
		"an unknown trait": {"apiVersion: core.wheelwright.dev/v1alpha1\nkind: Component\nmetadata: {name: a}\nspec: {type: file, traits: [{type: none}]}\n", `traits[0]: there is no trait "none"`},
	} {
		if got := renderText(t, write(t, dir, "c.yaml", tc.component), dir); !strings.Contains(got, tc.want) {
			t.Errorf("%s: got %s, want %s in it", name, got, tc.want)
		}
	}
}

// renderText returns the first rendered object, or the error message.
func renderText(t *testing.T, file, definitions string) string {
	result, err := bench.Render(t.Context(), Options{Component: file, Definitions: definitions})
	if err != nil {
		return err.Error()
	}
	encoded, err := json.Marshal(result.Objects[0].Object.Object)
	if err != nil {
		return err.Error()
	}
	return string(encoded)
}

func write(t *testing.T, dir, name, content string) string {
	t.Helper()
	file := filepath.Join(dir, name)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}
