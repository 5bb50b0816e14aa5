package chartpatch_test

import (
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/release"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/component/chartpatch"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

const manifest = `---
# Source: web/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, labels: {tier: front}}
spec:
  replicas: 1
  template:
    spec:
      containers:
        - {name: web, image: "web:1", env: [{name: A, value: "yes"}]}
        - {name: proxy, image: "proxy:1"}
---
apiVersion: v1
kind: Service
metadata: {name: web, annotations: {expose: public}}
spec:
  ports:
    - {port: 80, protocol: TCP, targetPort: http}
---
apiVersion: example.com/v1
kind: Gadget
metadata: {name: web-gadget, namespace: other}
spec: {size: 10000000, parts: [{name: a}, {name: b}]}
`

func patchesOf(t *testing.T, text string) (patches []corev1alpha1.HelmPatch) {
	t.Helper()
	testkit.Must(t, yaml.UnmarshalStrict([]byte(text), &patches))
	return patches
}

func asJSON(t *testing.T, manifest string) string {
	t.Helper()
	var objects []string
	for _, document := range chartpatch.Split(manifest) {
		object, err := yaml.YAMLToJSON([]byte(document))
		testkit.Must(t, err)
		objects = append(objects, string(object))
	}
	return strings.Join(objects, "\n")
}

func TestApplyMatchesKustomize(t *testing.T) {
	for name, patches := range map[string]string{
		"a merge by name":   `[{patch: "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {template: {spec: {containers: [{name: proxy, image: 'proxy:2'}]}}}}"}]`,
		"a deleted entry":   `[{patch: "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: null, template: {spec: {containers: [{name: proxy, $patch: delete}]}}}}"}]`,
		"a deleted object":  `[{patch: "{apiVersion: v1, kind: Service, metadata: {name: web}, $patch: delete}"}]`,
		"another type":      `[{patch: "{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {ports: [{port: 80, protocol: TCP, targetPort: 8080}]}}"}]`,
		"a custom resource": `[{patch: "{apiVersion: example.com/v1, kind: Gadget, metadata: {name: web-gadget, namespace: other}, spec: {parts: [{name: c}]}}"}]`,
		"two documents":     `[{patch: "apiVersion: v1\nkind: Service\nmetadata: {name: web, labels: {a: b}}\n---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {replicas: 2}"}]`,
		"all objects":       `[{target: {name: "web.*"}, patch: "{apiVersion: v1, kind: Any, metadata: {name: any, labels: {team: a}}}"}]`,
		"by label":          `[{target: {labelSelector: "tier in (front)"}, patch: "- {op: replace, path: /spec/replicas, value: 3}"}]`,
		"by annotation":     `[{target: {annotationSelector: expose=public}, patch: '[{"op": "add", "path": "/spec/type", "value": "NodePort"}]'}]`,
		"by namespace":      `[{target: {group: example.com, namespace: other}, patch: "- {op: remove, path: /spec/parts/0}"}]`,
		"a new name":        `[{target: {kind: Service}, options: {allowNameChange: true}, patch: "{apiVersion: v1, kind: Service, metadata: {name: front}}"}]`,
		"a new kind":        `[{target: {kind: Deployment}, options: {allowKindChange: true}, patch: "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: x}}"}]`,
		"in order": `[{target: {kind: Service}, patch: "- {op: add, path: /metadata/labels, value: {a: b}}"},
 {target: {labelSelector: a=b}, patch: "- {op: replace, path: /spec/type, value: NodePort}"}]`,
	} {
		t.Run(name, func(t *testing.T) {
			files := filesys.MakeFsInMemory()
			testkit.Must(t, files.WriteFile("/all.yaml", []byte(manifest)))
			testkit.Must(t, files.WriteFile("/kustomization.yaml", []byte("resources: [all.yaml]\npatches: "+patches)))
			built, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(files, "/")
			testkit.Must(t, err)
			want, err := built.AsYaml()
			testkit.Must(t, err)
			result, err := chartpatch.Apply(patchesOf(t, patches), "shop", chartpatch.Split(manifest))
			testkit.Must(t, err)
			if got, want := asJSON(t, result.Manifest()), asJSON(t, string(want)); got != want || got == asJSON(t, manifest) || result.Unmatched != nil {
				t.Errorf("got\n%s\nwant\n%s\nunmatched: %q", got, want, result.Unmatched)
			}
		})
	}
}

func TestApplyAcceptsHelmOnlyManifests(t *testing.T) {
	patches := patchesOf(t, `[{target: {kind: ConfigMap, namespace: shop}, patch: "{apiVersion: v1, kind: ConfigMap, metadata: {name: x}, data: {b: new}}"}]`)
	const patched = `{"apiVersion":"v1","data":{"b":"new"},"kind":"ConfigMap","metadata":{"name":"a"}}`
	for document, want := range map[string]string{
		"{apiVersion: v1, kind: ConfigMap, metadata: {name: z}, metadata: {name: a}}":                   "\n" + patched,
		"{apiVersion: v1, kind: List, items: [{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}]}": `"items":[` + patched,
		"{apiVersion: v1, kind: ConfigMap, metadata: {generateName: a-}}":                               `{"b":"new"}`,
		"{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: shop}}":                       `{"b":"new"}`,
		"apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  a: |\n    text":                 `{"a":"text\n","b":"new"}`,
		"# nothing": "null\nnull",
	} {
		result, err := chartpatch.Apply(patches, "shop", chartpatch.Split(document+"\n---\n"+document))
		testkit.Must(t, err)
		if got := asJSON(t, result.Manifest()); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s in it", document, got, want)
		}
	}
}

func TestUnmatchedDocumentsAreUnchanged(t *testing.T) {
	documents := chartpatch.Split(manifest)
	result, err := chartpatch.Apply(patchesOf(t, `[{target: {kind: Deployment}, patch: "- {op: remove, path: /spec/replicas}"}]`), "shop", documents)
	testkit.Must(t, err)
	if !strings.HasPrefix(result.Documents[0], "# Source: web/templates/deployment.yaml\n") || result.Documents[1] != documents[1] {
		t.Errorf("got %q", result.Documents)
	}
}

func TestApplyErrors(t *testing.T) {
	const remove = `patch: "- {op: remove, path: /spec}"`
	for patches, want := range map[string]string{
		`[{target: {kind: Ingress}, ` + remove + `}]`:                                           `patches[0] (target {"kind":"Ingress"}) matches no object`,
		`[{target: {kind: Ingress}, optional: true, ` + remove + `}]`:                           "",
		`[{target: {name: we}, ` + remove + `}]`:                                                "matches no object",
		`[{patch: "{apiVersion: v1, kind: Deployment, metadata: {name: web}}"}]`:                "(v1 Deployment web) matches no object",
		`[{patch: "{apiVersion: example.com/v1, kind: Gadget, metadata: {name: web-gadget}}"}]`: "matches no object",
		`[{patch: "{apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}}"}]`:  "",
		`[{` + remove + `}]`:                                                                           "patches[0] is invalid: a JSON 6902 patch needs a target",
		`[{target: {name: "("}, ` + remove + `}]`:                                                      "its target",
		`[{target: {labelSelector: "a b"}, ` + remove + `}]`:                                           "its target",
		`[{target: {}, options: {}, ` + remove + `}]`:                                                  "options apply only",
		`[{target: {}, patch: "- {op: delete, path: /a}"}]`:                                            "operation 0",
		`[{target: {}, patch: "[]"}]`:                                                                  "list of operations",
		`[{target: {}, patch: "- {op: remove, path: /a}\n---\n- {op: remove, path: /b}"}]`:             "one document",
		`[{target: {}, patch: "spec: {replicas: 1}"}]`:                                                 "metadata.name",
		`[{target: {}, patch: "# nothing"}]`:                                                           "metadata.name",
		`[{patch: "a: ["}]`:                                                                            "is invalid",
		`[{target: {kind: Service}, patch: "- {op: remove, path: /spec/none}"}]`:                       "to Service web",
		`[{target: {kind: Service}, patch: "- {op: add, path: /metadata/annotations/a, value: 1}"}]`:   "metadata becomes invalid",
		`[{target: {}, patch: "{kind: A, metadata: {name: a, annotations: {helm.sh/hook: test}}}"}]`:   "cannot add or remove",
		`[{target: {}, patch: "{kind: A, metadata: {name: a}}\n---\n{kind: A, metadata: {name: b}}"}]`: "several documents",
	} {
		result, err := chartpatch.Apply(patchesOf(t, patches), "shop", chartpatch.Split(manifest))
		if err == nil {
			err = chartpatch.CheckMatched(result)
		}
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", patches, err, want)
		}
	}
}

func TestHooksFollowTheirPatchedAnnotations(t *testing.T) {
	var hooks []*release.Hook
	for _, name := range []string{"dropped", "moved"} {
		hooks = append(hooks, &release.Hook{
			Name: name, Path: "web/templates/hook.yaml",
			Manifest: "{apiVersion: batch/v1, kind: Job, metadata: {name: " + name + ", annotations: {helm.sh/hook: pre-install}}}",
		})
	}
	apply := func(events string) ([]*release.Hook, error) {
		result, err := chartpatch.Apply(patchesOf(t, `[{patch: "{apiVersion: batch/v1, kind: Job, metadata: {name: dropped}, $patch: delete}"},
 {patch: "{apiVersion: batch/v1, kind: Job, metadata: {name: moved, annotations: {helm.sh/hook: `+events+`, helm.sh/hook-weight: '5'}}}"}]`),
			"shop", chartpatch.HookDocuments(hooks))
		testkit.Must(t, err)
		return result.Hooks(hooks)
	}
	patched, err := apply("post-upgrade")
	testkit.Must(t, err)
	if len(patched) != 1 || patched[0].Name != "moved" || patched[0].Weight != 5 || patched[0].Events[0] != release.HookPostUpgrade {
		t.Errorf("got %+v", patched)
	}
	if _, err := apply("sometimes"); err == nil {
		t.Error("a hook with an unknown event is dropped silently")
	}
}
