package render_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/render"
	"wheelwright.dev/wheelwright/shared/worker"
)

func TestIgnoredKptfileFieldsWarn(t *testing.T) {
	files := content.Files{
		"Kptfile": kptfileOf("top", "    kpt.dev/save-on-render-failure: 'true'\npipelines: {}\nupstream: {updateStrategy: fast-forward, git: {branch: a}}\n"+
			"info: {description: a, licenseFile: b, readinessGates: [{conditionType: a}, {type: b}]}\nstatus: {renderStatus: {}}\n"),
		"db/Kptfile": kptfileOf("db", "inventory: {name: a}\n"),
	}
	rendered, status, err := render.Render(t.Context(), files, function.Builtin{})
	if err != nil || !cmp.Equal(files, rendered) {
		t.Fatal(rendered, err)
	}
	var got []string
	for _, item := range status.Result.Items {
		for _, result := range item.Results {
			subject, _, _ := strings.Cut(result.Message, " is ignored")
			got = append(got, result.File.Path+" "+result.Severity+" "+subject)
		}
	}
	want := []string{
		"db/Kptfile warning inventory", "Kptfile warning unknown field pipelines", "Kptfile warning unknown field upstream.git.branch",
		"Kptfile warning unknown field info.readinessGates[1].type", "Kptfile warning annotation kpt.dev/save-on-render-failure",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	files = content.Files{"Kptfile": kptfileOf("top", "pipeline:\n  mutators:\n  - image: set-labels\n    selector: {kind: a}\n")}
	if _, _, err := render.Render(t.Context(), files, function.Builtin{}); err == nil || !strings.Contains(err.Error(), "Kptfile:10: unknown field pipeline.mutators[0].selector") {
		t.Errorf("unknown pipeline field: got %v", err)
	}
}

func TestTopDownRendering(t *testing.T) {
	files := content.Files{
		"Kptfile":   kptfileOf("top", "    kpt.dev/bfs-rendering: 'true'\npipeline:\n  mutators:\n  - image: top\n"),
		"b/Kptfile": kptfileOf("b", "pipeline:\n  mutators:\n  - image: below\n"), "b/b.yaml": object("b"), "b-2/c.yaml": object("c"),
	}
	runtime := &recorder{}
	if _, _, err := render.Render(t.Context(), files, runtime); err != nil || !cmp.Equal(runtime.calls, []string{"top: c b", "below: b"}) {
		t.Error(runtime.calls, err)
	}
}

func TestSubpackageRendersIndependently(t *testing.T) {
	workers := function.NewWorkers(worker.Options{Size: 1})
	defer workers.Close()
	alone := content.Files{"a.yaml": object("old"), "Kptfile": kptfileOf("sub", `pipeline:
  mutators:
  - image: search-replace
    configMap: {by-file-path: a.yaml, by-value: old, put-value: new}
  - image: starlark
    configMap:
      source: |
        ctx.resource_list["items"] += [
          {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "placed", "annotations": {"config.kubernetes.io/path": "more/b.yaml"}}},
          {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "other"}}]
`)}
	nested := content.Files{"Kptfile": kptfileOf("top", ""), "sub/Kptfile": alone["Kptfile"], "sub/a.yaml": alone["a.yaml"]}
	want, _, err := render.Render(t.Context(), alone, function.Builtin{Workers: workers})
	if err != nil || want["a.yaml"] != object("new") || want["more/b.yaml"] == "" || want["secret_other.yaml"] == "" {
		t.Fatal(want, err)
	}
	got, status, err := render.Render(t.Context(), nested, function.Builtin{Workers: workers})
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range want {
		if got["sub/"+name] != text {
			t.Errorf("sub/%s is\n%s\nwant\n%s", name, got["sub/"+name], text)
		}
	}
	if path := status.Result.Items[0].Results[0].File.Path; path != "sub/a.yaml" {
		t.Errorf("result path = %s", path)
	}
}

// BenchmarkRender renders packages of Deployments with each function. Pipeline "none" is the baseline: it only reads them.
func BenchmarkRender(b *testing.B) {
	workers := function.NewWorkers(worker.Options{Size: 1})
	defer workers.Close()
	deployment, _, _ := strings.Cut(workload, "---\n")
	for _, step := range []struct{ image, config string }{
		{"none", ""}, {"set-namespace", "{namespace: shop}"}, {"set-labels", "{team: web}"}, {"set-annotations", "{owner: web}"},
		{"set-image", "{name: nginx, newTag: '2'}"}, {"apply-setters", "{replicas: '3'}"}, {"search-replace", "{by-path: 'spec.**.image', put-value: web}"},
		{"starlark", `{source: "for r in ctx.resource_list['items'][1:]: r['spec']['paused'] = True"}`},
	} {
		for _, count := range []int{1000, 10_000} {
			files := content.Files{"Kptfile": kptfileOf("web", "")}
			if step.config != "" {
				files["Kptfile"] += "pipeline:\n  mutators:\n  - image: " + step.image + "\n    configMap: " + step.config + "\n"
			}
			for n := range count {
				files[fmt.Sprintf("web-%d.yaml", n/10)] += "---\n" + strings.Replace(deployment, "name: web", fmt.Sprint("name: web-", n), 1)
			}
			b.Run(fmt.Sprint(step.image, "/", count), func(b *testing.B) {
				for b.Loop() {
					if _, _, err := render.Render(b.Context(), files, function.Builtin{Workers: workers}); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}
