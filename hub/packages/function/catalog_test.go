package function_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/function/evaluator"
	"wheelwright.dev/wheelwright/hub/packages/render"
)

// object returns the YAML of an object named a. rest continues its metadata.
func object(apiVersion, kind, rest string) string {
	return "apiVersion: " + apiVersion + "\nkind: " + kind + "\nmetadata:\n  name: a\n" + rest
}

// sides takes a text in which «old→new» marks a change, and returns it before and after.
func sides(marked string) (before, after string) {
	for part := range strings.SplitSeq(marked, "«") {
		change, rest, isChange := strings.Cut(part, "»")
		if !isChange {
			change, rest = "", part
		}
		from, to, _ := strings.Cut(change, "→")
		before, after = before+from+rest, after+to+rest
	}
	return before, after
}

// configured returns a package with one function. Its configuration is a configMap in braces, or else the kind and the fields of config.yaml.
func configured(image, config, objects string) content.Files {
	step := "{image: '" + image + "', configPath: config.yaml}"
	kind, fields, _ := strings.Cut(config, "\n")
	files := content.Files{"a.yaml": objects, ".krmignore": "config.yaml\n"}
	switch {
	case strings.HasPrefix(config, "{"):
		step = "{image: '" + image + "', configMap: " + config + "}"
	case kind == "ConfigMap":
		files["config.yaml"] = object("v1", kind, fields)
	default:
		files["config.yaml"] = object("fn.kpt.dev/v1alpha1", kind, fields)
	}
	files["Kptfile"] = withPipeline(step)["Kptfile"]
	return files
}

func starlarkRun(lines string) string {
	return "StarlarkRun\nsource: |\n  r = ctx.resource_list['items'][-1]\n  " + strings.ReplaceAll(lines, "\n", "\n  ") + "\n"
}

func TestBuiltinFunctions(t *testing.T) {
	runtime := function.Builtin{Workers: newWorkers(t, 5*time.Minute)}
	custom := func(rest string) string { return object("example.com/v1", "Shop", rest) }
	const asWritten = "spec:\n  y: 2\n  on: push\n  country: NO\n  code: 001\n  version: 1.10\n  day: 2024-01-02\n  mode: 0x1F # hex\n  none: ~\n  1: 'one'\n"
	for name, test := range map[string]struct{ image, config, objects, warning string }{
		"unquoted setters": {"apply-setters", "ConfigMap\ndata: {count: 3, version: 1.10, on: true}\n",
			custom("count: «1→3» # kpt-set: ${count}\nimage: a:«1→1.10» # kpt-set: a:${version}\nflag: «false→true» # kpt-set: ${on}\n"), ""},

		"namespaceMatcher": {"set-namespace", "{namespace: shop, namespaceMatcher: old}",
			object("v1", "Secret", "  namespace: «old→shop» # kpt-set: ${ns}\n---\n") + object("v1", "Secret", "  namespace: kube-system\n---\n") + object("v1", "Service", ""), ""},
		"the matcher finds the upstream namespace": {"set-namespace", "SetNamespace\nnamespace: shop\nnamespaceMatcher: old\n",
			object("v1", "Secret", "  namespace: «mine→shop»\n  annotations:\n    internal.kpt.dev/upstream-identifier: '|Secret|old|a'\n"), ""},
		"subjects": {"set-namespace", "{namespace: shop}", object("v1", "ServiceAccount", "«→  namespace: shop\n»---\n") +
			object("rbac.authorization.k8s.io/v1", "RoleBinding", "«→  namespace: shop\n»subjects:\n- {kind: ServiceAccount, name: a, namespace: «default→shop»}\n- {kind: Group, name: b}\n"), ""},
		"a foreign subject": {"set-namespace", "{namespace: shop}",
			object("rbac.authorization.k8s.io/v1", "ClusterRoleBinding", "subjects:\n- namespace: «monitoring→shop»\n"), "set namespaceMatcher"},
		"depends-on follows only objects of the package": {"set-namespace", "{namespace: shop}", object("v1", "Secret", "  namespace: «old→shop»\n---\n") +
			custom("  annotations:\n    config.kubernetes.io/depends-on: /namespaces/old/Secret/b,/namespaces/«old→shop»/Secret/a\n"), ""},
		"a CRD gets no conversion": {"set-namespace", "{namespace: shop}", object("apiextensions.k8s.io/v1", "CustomResourceDefinition", "spec:\n  scope: Cluster\n"), ""},
		"set-namespace v0.1": {"set-namespace:v0.1.4", "SetNamespace\nnamespace: shop\nadditionalNamespaceFields: [{kind: Shop, path: spec/target}]\n",
			custom("«→  namespace: shop\n»spec:\n  target: «old→shop» # where\n"), ""},

		"subjects in set-namespace v0.2": {"set-namespace:v0.2", "{namespace: shop}", object("v1", "ServiceAccount", "  namespace: «old→shop» # ours\n---\n") +
			object("rbac.authorization.k8s.io/v1", "ClusterRoleBinding",
				"subjects:\n- {kind: ServiceAccount, name: a, namespace: «old→shop»}\n- {kind: ServiceAccount, name: b, namespace: monitoring}\n"), ""},

		"labels of a StatefulSet": {"set-labels", "{app: 'no'}", object("apps/v1", "StatefulSet", "  labels: &labels\n    app: «a→\"no\"» # kpt-set: ${app}\n"+
			"spec:\n  selector:\n    matchLabels: *labels\n  volumeClaimTemplates:\n  - metadata:\n      name: data\n«→      labels:\n        app: \"no\"\n»"), ""},
		"other selectors get no new keys": {"set-labels", "SetLabels\nlabels: {app: b, version: 1.10}\n", object("policy/v1", "PodDisruptionBudget",
			"«→  labels:\n    app: b\n    version: \"1.10\"\n»spec:\n  selector:\n    matchLabels:\n      app: «a→b»\n"), ""},
		"set-labels v0.1": {"set-labels:v0.1", "SetLabels\nlabels: {app: b}\nadditionalLabelFields: [{path: spec/more, create: true}]\n", object("policy/v1", "PodDisruptionBudget",
			"«→  labels:\n    app: b\n»spec:\n  selector:\n    matchLabels:\n      tier: a\n«→      app: b\n  more:\n    app: b\n»"), ""},
		"additionalAnnotationFields": {"set-annotations", "SetAnnotations\nannotations: {a: b}\nadditionalAnnotationFields: [{kind: Shop, path: spec/notes, create: true}]\n",
			custom("«→  annotations:\n    a: b\nspec:\n  notes:\n    a: b\n»"), ""},

		"additionalImageFields": {"set-image", "SetImage\nimage: {name: web, newTag: 1.10}\nadditionalImageFields: [{kind: Shop, path: spec/run}]\n",
			custom("spec:\n  run: web:«1→1.10»\n  containers:\n  - image: &image web:«1→1.10» # kpt-set: ${image}\n  copy: *image\n"), ""},
		"the digest wins": {"set-image", "{name: web, newTag: '2', digest: 'sha256:1'}", custom("containers:\n- image: web«:1→@sha256:1»\n"), "newTag is ignored"},
		"a replacement of another type": {"apply-replacements", "ApplyReplacements\nreplacements:\n- source: {kind: Shop}\n  targets: [{select: {kind: Shop}, fieldPaths: [port]}]\n",
			custom("port: «80→a» # named\n"), ""},

		"a value of another type":  {"search-replace", "{by-path: 'ports[0].target', put-value: http}", custom("ports:\n- target: «80→http»\n- target: 81\n"), ""},
		"a field without a value":  {"search-replace", "{by-path: spec.type, put-value: NodePort}", custom("spec:\n  type:«→ NodePort»\n"), ""},
		"a missing field":          {"search-replace", "{by-path: spec.type, put-value: NodePort}", custom("«→spec:\n  type: NodePort\n»"), ""},
		"** in a file's path":      {"search-replace", "{by-file-path: '**/a.yaml', by-value: old, put-value: new}", custom("key: «old→new»\n"), ""},
		"* is also a list element": {"search-replace", "{by-path: 'spec.*.key', put-value: '2'}", custom("spec:\n  list:\n  - key: «1→2»\n  key: 1\n"), ""},
		"the whole value":          {"search-replace", "{by-value-regex: 'web:(.)', put-value: 'v${1}'}", custom("key: «x/web:1/y→v1»\n"), ""},
		"setters are created":      {"search-replace", "{by-value-regex: 'web:(.)', put-comment: 'kpt-set: ${image}:${1}'}", custom("key: web:1«→ # kpt-set: ${image}:1»\n"), ""},
		"a setter of a list":       {"search-replace", "{by-path: list, put-comment: 'kpt-set: ${list}'}", custom("list:«→ # kpt-set: ${list}»\n- a\n"), ""},

		"a script that does nothing": {"starlark", starlarkRun("pass"), custom("  annotations: {}\n" + asWritten), ""},
		"a script that changes one value": {"starlark", starlarkRun("r['spec']['y'] = 6 / 2\nr['spec']['copy'] = r['spec']['country']"),
			custom(strings.Replace(asWritten, "y: 2", "y: «2→3»", 1) + "«→  copy: \"NO\"\n»"), ""},
		"a script that rebuilds the object": {"starlark", starlarkRun("ctx.resource_list['items'][-1] = json.decode(json.encode(r)) | {'new': True}"),
			custom(asWritten + "«→new: true\n»"), ""},
		"a script that edits lists": {"starlark", starlarkRun("r['codes'].pop(0)\nr['ports'].insert(0, {'port': 1})"),
			custom("codes:\n«- 001 # first\n→»- 002 # second\nports:\n«→- port: 1\n»- port: 0x50 # web\n"), ""},
		"a script and anchors": {"starlark", starlarkRun("r['changed']['a'] = 2\nr['merged']['b'] = 3"),
			custom("base: &base\n  a: 01\nkept: *base\nchanged:« *base→\n  a: 2»\nmerged:\n  <<: *base\n  b: «2→3»\n"), ""},
		"a script changes an anchor, and not its aliases": {"starlark", starlarkRun("r['base']['a'] = 2"),
			custom("base: &base\n  a: «1→2»\nalias:« *base→\n  a: 1»\nmerged:\n«  <<: *base→  a: 1»\n"), ""},
		"an alias of a value in another object": {"starlark", starlarkRun("r['copy'] = r['list'][1]['a']"),
			object("v1", "Secret", "base: &base {a: b}\n---\n") + custom("list: [«*base→&base {a: b}», *base]\n«→copy: b\n»"), ""},
		"modules": {"starlark", starlarkRun("load('encoding/json.star', 'json')\nload('re.star', 're')\nload('hash.star', 'hash')\nload('http.star', 'http')\n" +
			"r['key'] = re.sub('a+', 'b', json.encode(json.decode('\"aa\"'))[1:-1]) + hash.sha256('')[:4]\nprint('done')"), custom("key: «a→be3b0»\n"), "done"},
	} {
		t.Run(name, func(t *testing.T) {
			before, after := sides(test.objects)
			rendered, status, err := render.Render(t.Context(), configured(test.image, test.config, before), runtime)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(after, rendered["a.yaml"]); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			warnings := ""
			for _, result := range status.Result.Items[0].Results {
				if result.Severity != "info" {
					warnings += result.Message
				}
			}
			if !strings.Contains(warnings, test.warning) || test.warning == "" && warnings != "" {
				t.Errorf("the warnings are %q, want %q", warnings, test.warning)
			}
		})
	}
}

func TestBuiltinFunctionErrors(t *testing.T) {
	runtime := function.Builtin{Workers: newWorkers(t, 5*time.Minute)}
	origin := func(kind, namespace string) string {
		return object("v1", kind, "  annotations: {internal.kpt.dev/upstream-identifier: '|"+kind+"|"+namespace+"|a'}\n")
	}
	for _, test := range []struct{ image, config, want string }{
		{"set-namespace", "{namespace: a, namespaceMatchers: b}", "Kptfile: the built-in function has no option namespaceMatchers"},
		{"set-namespace", "{namespace: a}", "several namespaces (one, two)"},
		{"set-namespace:v0.1", "{namespace: a, namespaceMatcher: b}", "no option namespaceMatcher"},
		{"set-labels", "SetLabels\nlabels: {a: b}\nadditionalLabelFields: []\n", "config.yaml: the built-in function has no option additionalLabelFields"},
		{"set-labels", "SetAnnotations\nlabels: {a: b}\n", "must be a ConfigMap or SetLabels"},
		{"set-annotations", "SetAnnotations\nannotations: {a: b}\nadditionalAnnotationFields: [{path: a, kinds: b}]\n", "no option additionalAnnotationFields[0].kinds"},
		{"set-annotations", "SetAnnotations\nannotations: {a: b}\nfieldSpecs: [{kind: a}]\n", "needs a path"},
		{"set-image", "{name: a, tag: b}", "no option tag"},
		{"set-image", "{name: a}", "nothing to set"},
		{"apply-setters", "ConfigMap\ndata: {zones: [a, b]}\n", "config.yaml: data.zones must be text"},
		{"apply-replacements", "ApplyReplacements\nreplacements: [{path: other.yaml}]\n", "no option replacements[0].path"},
		{"apply-replacements", "ApplyReplacements\nreplacements: [{source: {kind: Secret}}]\n", "at least one target"},
		{"apply-replacements", "ApplyReplacements\nreplacements: [{source: {options: {encoding: base64}}, targets: [{select: {}}]}]\n", "options.encoding"},
		{"search-replace", "{by-value: a, put-values: b}", "no option put-values"},
		{"search-replace", "{by-value: a, by-value-regex: b}", "exclude each other"},
		{"search-replace", "{by-value-regex: (a), put-value: '${2}'}", "no capture group for ${2}"},
		{"search-replace", "{by-value-regex: (a), put-value: $1}", "write ${1}"},
		{"search-replace", "{by-path: 'spec*', put-value: a}", "must be a name, * or **"},
		{"search-replace", "{by-path: kind.a, put-value: a}", "kind.a cannot be set"},
		{"ensure-context", "{name: a}", "has no options"},
		{"starlark", starlarkRun("load('http.star', 'http')\nhttp.get"), "module http is not built in"},
		{"starlark", starlarkRun("load('time.star', 'time')\ntime.now()"), "time.now is not available"},
		{"starlark", starlarkRun("r['self'] = r"), "contains itself"},
		{"starlark", starlarkRun("r['key'] = len"), "cannot be written as YAML"},
		{"starlark", starlarkRun("r.pop('kind')"), "not a Kubernetes object"},
	} {
		files := configured(test.image, test.config, origin("Secret", "one")+"---\n"+origin("Service", "two"))
		if _, _, err := render.Render(t.Context(), files, runtime); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s with %s: got %v, want %q", test.image, test.config, err, test.want)
		}
	}
}

func TestEnsureContextPreservesValues(t *testing.T) {
	empty, _, _ := strings.Cut(function.NewContext(""), "  name: \n")
	for before, want := range map[string]string{
		function.NewContext("example") + "  region: eu\n  package-path: /example\n": function.NewContext("web") + "  region: eu\n",
		empty: function.NewContext("web"),
	} {
		files := withPipeline("image: ensure-context")
		files[content.ContextFile] = before
		if rendered, _, err := render.Render(t.Context(), files, function.Builtin{}); err != nil || rendered[content.ContextFile] != want {
			t.Errorf("got\n%s%v", rendered[content.ContextFile], err)
		}
	}
}

// failingRunner answers with its code, and the image as the message.
type failingRunner struct {
	evaluator.UnimplementedFunctionEvaluatorServer
	code codes.Code
}

func (r failingRunner) EvaluateFunction(_ context.Context, request *evaluator.EvaluateFunctionRequest) (*evaluator.EvaluateFunctionResponse, error) {
	return nil, status.Error(r.code, "<"+request.GetImage()+">")
}

func TestFunctionTag(t *testing.T) {
	runtime := function.Multi{function.Builtin{}, startRunner(t, failingRunner{code: codes.Internal})}
	for step, want := range map[string]string{
		"{image: example.com:5000/paint, tag: v2}":                                                   "<example.com:5000/paint:v2>",
		"{image: 'example.com/paint:v1@sha256:1', tag: 1.10}":                                        "<example.com/paint:1.10>",
		"{image: example.com/paint, tag: stable}":                                                    "<example.com/paint:stable>",
		"{image: example.com/paint, tag: '~1.2'}":                                                    "range of versions",
		"{image: example.com/paint, tag: 1.x}":                                                       "range of versions",
		"{image: set-labels, tag: a/b}":                                                              "not a valid image tag",
		"{image: 'set-namespace:v0.4', tag: v0.1.4, configMap: {namespace: a, namespaceMatcher: b}}": "no option namespaceMatcher",
	} {
		if _, _, err := render.Render(t.Context(), withPipeline(step), runtime); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", step, err, want)
		}
	}
	_, status, err := render.Render(t.Context(), withPipeline("{image: set-labels, tag: '~0.2', configMap: {a: b}}"), runtime)
	if err != nil || len(status.Result.Items[0].Results) != 1 || !strings.Contains(status.Result.Items[0].Results[0].Message, `tag "~0.2"`) {
		t.Errorf("a range for a built-in function: got %+v: %v", status, err)
	}
}

func TestRunnerStartFailureIsTemporary(t *testing.T) {
	for code, want := range map[codes.Code]bool{codes.Unknown: true, codes.Unavailable: true, codes.Internal: false, codes.NotFound: false} {
		_, _, err := render.Render(t.Context(), withPipeline("image: example.com/paint"), startRunner(t, failingRunner{code: code}))
		if err == nil || function.IsTemporary(err) != want || !strings.Contains(err.Error(), "<example.com/paint>") {
			t.Errorf("%s: got %v, want temporary: %v", code, err, want)
		}
	}
}
