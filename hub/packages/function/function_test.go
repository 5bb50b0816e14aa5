package function_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/function/evaluator"
	"wheelwright.dev/wheelwright/hub/packages/render"
	"wheelwright.dev/wheelwright/shared/worker"
)

func TestMain(m *testing.M) {
	function.ServeIfWorker()
	os.Exit(m.Run())
}

func newWorkers(t *testing.T, deadline time.Duration) *function.Workers {
	t.Helper()
	workers := function.NewWorkers(worker.Options{Size: 1, Deadline: deadline, Memory: 128 << 20})
	t.Cleanup(workers.Close)
	return workers
}

// withPipeline returns a package with one object, and one function.
func withPipeline(step string) content.Files {
	return content.Files{
		"Kptfile": "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: web\npipeline:\n  mutators:\n  - " + step + "\n",
		"a.yaml":  "# The settings\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings # of the shop\ndata:\n  zoo: \"1\"\n  color: red # a color\n",
		"script.yaml": "apiVersion: fn.kpt.dev/v1alpha1\nkind: StarlarkRun\nmetadata:\n  name: script\n  annotations:\n    config.kubernetes.io/local-config: \"true\"\n" +
			"source: |\n  SCRIPT\n",
	}
}

func script(lines string) content.Files {
	files := withPipeline("{image: starlark, configPath: script.yaml}")
	files["script.yaml"] = strings.Replace(files["script.yaml"], "SCRIPT", strings.ReplaceAll(lines, "\n", "\n  "), 1)
	return files
}

func TestStarlark(t *testing.T) {
	runtime := function.Builtin{Workers: newWorkers(t, 5*time.Minute)}
	files := script(`for item in ctx.resource_list["items"]:
  if item["kind"] == "ConfigMap":
    item["data"]["color"] = "blue"
    item["data"]["new"] = "yes"`)
	rendered, _, err := render.Render(t.Context(), files, runtime)
	if err != nil {
		t.Fatal(err)
	}
	want := strings.Replace(files["a.yaml"], "red # a color\n", "blue # a color\n  new: \"yes\"\n", 1)
	if rendered["a.yaml"] != want || rendered["script.yaml"] != files["script.yaml"] {
		t.Errorf("got\n%s\nwant\n%s", rendered["a.yaml"], want)
	}
	for name, test := range map[string]struct{ script, want string }{
		"failure":       {`fail("no color")`, "starlark: Traceback"},
		"infinite loop": {"while True:\n  pass", "too many steps"},
		"out of memory": {"a = [1]\nwhile True:\n  a = a + a", "starlark: the function needed more than 128Mi of memory"},
		"syntax error":  {"if", "got newline"},
	} {
		t.Run(name, func(t *testing.T) {
			_, status, err := render.Render(t.Context(), script(test.script), runtime)
			if err == nil || !strings.Contains(err.Error(), test.want) || status.Result.ExitCode == 0 {
				t.Errorf("got %v with %+v, want %q", err, status, test.want)
			}
		})
	}
}

// startRunner serves the reference runner, and returns a Runtime that uses it.
func startRunner(t *testing.T, served evaluator.FunctionEvaluatorServer) *function.Remote {
	t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer()
	evaluator.RegisterFunctionEvaluatorServer(server, served)
	done := make(chan error)
	go func() { done <- server.Serve(listener) }()
	remote, err := function.Connect(listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = remote.Close()
		server.Stop()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return remote
}

func TestRemoteRunner(t *testing.T) {
	programs := t.TempDir()
	for name, text := range map[string]string{
		"paint":  "#!/bin/sh\nsed s/red/blue/\n",
		"broken": "#!/bin/sh\necho no paint >&2; exit 3\n",
		"slow":   "#!/bin/sh\nexec sleep 60\n",
		"mute":   "#!/bin/sh\n",
	} {
		if err := os.WriteFile(filepath.Join(programs, name), []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	remote := startRunner(t, &function.Server{Runtime: function.Builtin{}, Programs: programs})
	runtime := function.Multi{function.Builtin{}, remote}
	files := withPipeline("image: example.com/functions/paint:v1")
	rendered, _, err := render.Render(t.Context(), files, runtime)
	if want := strings.Replace(files["a.yaml"], "red", "blue", 1); err != nil || rendered["a.yaml"] != want {
		t.Errorf("got\n%s%v, want\n%s", rendered["a.yaml"], err, want)
	}
	if rendered, _, err := render.Render(t.Context(), withPipeline("{image: set-namespace, configMap: {namespace: shop}}"), remote); err != nil || !strings.Contains(rendered["a.yaml"], "namespace: shop") {
		t.Errorf("the runner's own functions: got %v: %v", rendered, err)
	}
	for image, want := range map[string]string{
		"example.com/missing:v1":  "example.com/missing:v1: the function runner has no such image",
		"example.com/broken@sha1": "no paint",
		"example.com/slow":        "the function timed out",
		"example.com/mute":        "decoding its output",
	} {
		ctx, cancel := t.Context(), context.CancelFunc(func() {})
		if image == "example.com/slow" {
			ctx, cancel = context.WithTimeout(ctx, time.Second)
		}
		defer cancel()
		_, status, err := render.Render(ctx, withPipeline("image: "+image), runtime)
		if err == nil || !strings.Contains(err.Error(), want) || status.Result.Items[0].Image != image {
			t.Errorf("%s: got %v, want %q", image, err, want)
		}
	}
	unreachable, err := function.Connect("127.0.0.1:1")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = unreachable.Close() }()
	if _, _, err := render.Render(t.Context(), files, unreachable); err == nil || !strings.Contains(err.Error(), "the function runner cannot be reached") {
		t.Errorf("unreachable runner: got %v", err)
	}
	if _, _, err := render.Render(t.Context(), files, function.Builtin{}); err == nil || !strings.Contains(err.Error(), "the function is not known") {
		t.Errorf("unknown function: got %v", err)
	}
}

func TestIsTemporary(t *testing.T) {
	for err, want := range map[error]bool{
		worker.ErrBusy: true, worker.ErrNoWorker: true, &worker.Exceeded{Limit: worker.LimitMachine}: true,
		&worker.Exceeded{Limit: worker.LimitNone}: false, &worker.Exceeded{Limit: worker.LimitMemory}: false,
	} {
		if got := function.IsTemporary(fmt.Errorf("set-labels: the function %w", err)); got != want {
			t.Errorf("%#v: got %v", err, got)
		}
	}
}

const (
	replace = "{image: apply-replacements, configPath: replace.yaml}"
	shop    = "apiVersion: example.com/v1\nkind: Shop\nmetadata:\n  name: shop\n"
)

// numbered repeats a text, in which "@" is the number.
func numbered(count int, text string) string {
	var all strings.Builder
	for n := range count {
		all.WriteString(strings.ReplaceAll(text, "@", strconv.Itoa(n)))
	}
	return all.String()
}

// replacements returns a configuration with count replacements that copy a field within the shop.
func replacements(count int, field, to, options string) string {
	return "apiVersion: fn.kpt.dev/v1alpha1\nkind: ApplyReplacements\nmetadata:\n  name: replace\nreplacements:\n" + numbered(count,
		"- source: {kind: Shop, name: shop, fieldPath: "+field+"}\n  targets: [{select: {kind: Shop, labelSelector: '!other'}, fieldPaths: ['"+to+"'], options: "+options+"}]\n")
}

// A few lines of configuration can demand unbounded memory or time.
func TestFunctionResourceLimits(t *testing.T) {
	const create = "{create: true}"
	runtime := function.Builtin{Workers: newWorkers(t, 5*time.Minute)}
	long := strings.Repeat("x", 1<<17)
	for name, test := range map[string]struct{ step, object, replace string }{
		"a value copied into itself":   {replace, "from: {key: a}\n", replacements(40, "from", "from.x@", create)},
		"a value that grows meanwhile": {replace, "from:\n" + numbered(40, "- {a: a}\n"), replacements(1, "from", "from.*", "{}")},
		"a long list copied to a deep field": {replace, "from:\n" + numbered(100_000, "- a\n"),
			replacements(1, "from", "to"+strings.Repeat(".x", 1900), create)},
		"a text of many lines copied to a deep field": {replace, "from: |\n" + numbered(100_000, "  a\n"),
			replacements(1, "from", "to"+strings.Repeat(".x", 1900), create)},
		"fields created in many elements": {replace, "from:\n" + numbered(10_000, "  key@: a\n") + "to:\n" + numbered(200, "- {}\n"),
			replacements(1, "from", "to.*.a.b", create)},
		"a value joined to others": {replace, "from: " + long + "\nto:\n" + numbered(1000, "- a\n"),
			replacements(1, "from", "to.*", "{delimiter: /, index: -1}")},
		"aliases of a long text": {replace, "long: &long " + long + "\nfrom: [*long, *long, *long]\nto: {}\n", replacements(100, "from", "to.x@", create)},
		"setters that repeat a value": {"{image: apply-setters, configMap: {a: " + long + "}}",
			"spec: a # kpt-set: " + strings.Repeat("${a}", 1000) + "\n", ""},
		"setters that repeat a list": {"{image: apply-setters, configMap: {a: '[" + strings.Repeat("a, ", 10_000) + "a]'}}",
			"spec:\n" + numbered(100, "  key@: [a] # kpt-set: ${a}\n"), ""},
		"a text put into each value": {"{image: search-replace, configMap: {by-path: 'spec[*]', put-value: " + long + "}}",
			"spec:\n" + numbered(300, "- a\n"), ""},
		"a capture group that is repeated": {"{image: search-replace, configMap: {by-value-regex: '^(xx+)', put-value: '" + strings.Repeat("${1}", 1000) + "'}}",
			"spec: " + long + "\n", ""},
		"a long annotation": {"{image: set-annotations, configMap: {note: " + long + "}}", "spec: a\n" + numbered(200, "---\n"+shop+"  namespace: n@\n"), ""},
		"a long namespace": {"{image: set-namespace, configMap: {namespace: " + long + "}}",
			"  namespace: a\n  annotations: {config.kubernetes.io/depends-on: '" + strings.Repeat("example.com/namespaces/a/Shop/shop,", 1000) + "'}\n", ""},
	} {
		t.Run(name, func(t *testing.T) {
			files := withPipeline(test.step)
			files["shop.yaml"], files["replace.yaml"] = shop+test.object, test.replace
			_, _, err := render.Render(t.Context(), files, runtime)
			if err == nil || !regexp.MustCompile("its output is larger than|the function (needed more than|nested too deeply)").MatchString(err.Error()) {
				t.Errorf("got %.1000v", err)
			}
		})
	}
	runtime.Workers = newWorkers(t, time.Second)
	for name, test := range map[string]struct{ step, object, replace string }{
		"a search that takes long":      {"{image: search-replace, configMap: {by-value-regex: '(a?x?){1000}b', put-value: b}}", "spec: " + strings.Repeat(long, 8) + "\n", ""},
		"an element that never matches": {replace, "from: a\nto: []\n", replacements(1, "from", "to.[name=a+b].x", create)},
	} {
		files := withPipeline(test.step)
		files["shop.yaml"], files["replace.yaml"] = shop+test.object, test.replace
		if _, _, err := render.Render(t.Context(), files, runtime); err == nil || !strings.Contains(err.Error(), "the function did not finish within 1s") {
			t.Errorf("%s: got %.1000v", name, err)
		}
	}
}

func TestFunctionsCanMakeManyCopies(t *testing.T) {
	runtime := function.Builtin{Workers: newWorkers(t, 5*time.Minute)}
	for name, test := range map[string]struct {
		object, replace, want string
		count                 int
	}{
		"labels in each pool": {"labels:\n  team: web # ours\npools:\n" + numbered(19, "- name: pool-#\n"),
			replacements(1, "labels", "pools.*.labels", "{create: true}"), "team: web # ours", 20},
		"a field in each port": {"protocol: TCP\nweb:\n- name: web\n  ports:\n  - port: 1\n  - port: 2\n",
			replacements(1, "protocol", "web.[name=web].ports.*.protocol", "{create: true}"), "protocol: TCP", 3},
		"a long text in the one object that labels select": {
			"from: " + strings.Repeat("x", 1<<20) + "\nto: a\n" + numbered(100, "---\n"+strings.ReplaceAll(shop, "name: shop", "name: n@")+"  labels: {other: a}\nto: a\n"),
			replacements(1, "from", "to", "{}"), "to: x", 1},
		"a field that the first object lacks, after one that all lack": {
			"from: web\n" + numbered(2, "---\n"+strings.ReplaceAll(shop, "name: shop", "name: n@")+"to: a\n"),
			replacements(1, "from", "missing', 'to", "{}"), "to: web", 2},
	} {
		files := withPipeline(replace)
		files["shop.yaml"], files["replace.yaml"] = shop+test.object, test.replace
		rendered, _, err := render.Render(t.Context(), files, runtime)
		if count := strings.Count(rendered["shop.yaml"], test.want); err != nil || count != test.count {
			t.Errorf("%s: got %d occurrences, want %d: %.1000v", name, count, test.count, err)
		}
	}
}
