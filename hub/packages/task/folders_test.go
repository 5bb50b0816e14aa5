package task_test

import (
	"errors"
	"maps"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/merge"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Each case is cloned. The clone replaces "left" in one file, and the upstream replaces "right" in all.
func TestUpgradeFileTypes(t *testing.T) {
	const object = `{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a", "namespace": "left"}, "data": {"a": "right"}}`
	const patch = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata:\n  a: left\n  b: right\n"
	for name, test := range map[string]struct {
		files           content.Files
		edited          string
		keeps, conflict string
	}{
		"JSON":             {files: content.Files{"a.json": object}, edited: "a.json", keeps: `"kind": "ConfigMap",`},
		"JSON named .yaml": {files: content.Files{"a.yaml": object}, edited: "a.yaml"},
		"List":             {files: content.Files{"a.yaml": "# note\napiVersion: v1\nkind: List\nitems: [" + object + "]\n"}, edited: "a.yaml", keeps: "# note\napiVersion: v1\nkind: List\n"},
		"JSON List":        {files: content.Files{"a.json": `{"apiVersion": "v1", "kind": "List", "items": [` + object + "]}"}, edited: "a.json", keeps: `"kind": "List"`},
		"patches": {edited: "prod/a.yaml", files: content.Files{
			"base/kustomization.yaml": "resources: [a.yaml]", "base/a.yaml": patch, "prod/kustomization.yaml": "resources: [../base]", "prod/a.yaml": patch + "---\n" + patch,
		}},
		"template": {files: content.Files{"c/Chart.yaml": "name: c", "c/templates/a.yaml": "{{- left }}\n{{ right"}, edited: "c/templates/a.yaml", conflict: "{{- ours }}"},
		"binary":   {files: content.Files{"a.png": "\xff\x00 left right"}, edited: "a.png", conflict: "binary file, 13 bytes"},
	} {
		t.Run(name, func(t *testing.T) {
			test.files["Kptfile"] = kptfile("web")
			next := maps.Clone(test.files)
			for file, text := range next {
				next[file] = strings.ReplaceAll(text, "right", "theirs")
			}
			source := catalog{"v1": {Files: test.files, Published: true}, "v2": {Files: next, Published: true}}
			handler, d, config := task.Handler{Source: source, Runtime: function.Builtin{}, Merges: merge.NewCache()}, &draft{}, task.Config{Name: "mine"}
			v1 := v1alpha1.PackageRevisionRef{Name: "v1"}
			clone := &v1alpha1.PackageCloneTaskSpec{Upstream: v1alpha1.UpstreamPackage{UpstreamRef: &v1}}
			if _, err := handler.ApplyTask(t.Context(), d, []v1alpha1.Task{{Type: v1alpha1.TaskTypeClone, Clone: clone}}, config); err != nil {
				t.Fatal(err)
			}
			d.files[test.edited] = strings.NewReplacer("kpt-merge: left", "kpt-merge: left", "left", "ours").Replace(d.files[test.edited])
			source["mine"] = &task.Package{Files: d.files, Name: "mine", Published: true}
			_, err := handler.ApplyTask(t.Context(), d, []v1alpha1.Task{{Type: v1alpha1.TaskTypeUpgrade, Upgrade: &v1alpha1.PackageUpgradeTaskSpec{
				OldUpstream: v1, NewUpstream: v1alpha1.PackageRevisionRef{Name: "v2"}, LocalPackageRevisionRef: v1alpha1.PackageRevisionRef{Name: "mine"},
			}}}, config)
			if test.conflict != "" {
				if conflict := (*task.ConflictError)(nil); !errors.As(err, &conflict) || !strings.Contains(conflict.Conflicts[0].Ours, test.conflict) {
					t.Errorf("got %v, want a conflict with %q", err, test.conflict)
				}
				return
			}
			got, count := d.files[test.edited], strings.Count(test.files[test.edited], "right")
			if err != nil || strings.Count(got, "ours") != count || strings.Count(got, "theirs") != count || !strings.Contains(got, test.keeps) {
				t.Errorf("got %v and\n%s", err, got)
			}
		})
	}
}

func TestFunctionsSeeManifestsOnly(t *testing.T) {
	const object = `{"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "a"}}`
	untouched := content.Files{
		"Kptfile":      kptfile("web") + "pipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/set-namespace:v0.4\n    configMap: {namespace: shop}\n",
		"c/Chart.yaml": "name: c", "c/templates/a.yaml": object, "logo.png": "\x00\xff", "values.yaml": "kind: DaemonSet", "settings.json": "{ // [",
		"k/kustomization.yaml": "configMapGenerator: [{name: a, files: [key=a.yaml]}]", "k/a.yaml": object,
	}
	files, d := maps.Clone(untouched), &draft{}
	files["a.json"], files["list.yaml"] = object, "apiVersion: v1\nkind: SecretList\nitems:\n- metadata: {name: a}\n"
	if _, err := (task.Handler{Runtime: function.Builtin{}}).DoPRResourceMutations(t.Context(), d, files); err != nil {
		t.Fatal(err)
	}
	for name := range files {
		if want, stays := untouched[name]; stays && d.files[name] != want || !stays && !strings.Contains(d.files[name], "shop") {
			t.Errorf("%s is\n%s", name, d.files[name])
		}
	}
}
