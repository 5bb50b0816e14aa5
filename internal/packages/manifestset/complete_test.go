package manifestset

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/syncorder"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func TestKustomizeChartHooks(t *testing.T) {
	job := func(name, hook string, weight int) string {
		return fmt.Sprintf("---\n{apiVersion: batch/v1, kind: Job, metadata: {name: %s, annotations: {helm.sh/hook: '%s', helm.sh/hook-weight: '%d'}}}\n", name, hook, weight)
	}
	const chart = "namePrefix: p-\nhelmGlobals: {chartHome: ../charts}\nhelmCharts: [{name: web, skipTests: %t}]\n"
	dir := write(t, content.Files{
		"charts/web/Chart.yaml": chartYAML, "charts/web/templates/a.yaml": object("settings"),
		"charts/web/templates/hooks.yaml": job("a", "pre-install, pre-upgrade", 2) + job("b", "pre-upgrade", 1) + job("c", "post-install", 0) + job("smoke", "test", 0),
		"hooks/kustomization.yaml":        fmt.Sprintf(chart, true),
		"tests/kustomization.yaml":        fmt.Sprintf(chart, false),
		"plain/kustomization.yaml":        fmt.Sprintf(chart, true) + "resources: [own.yaml]", "plain/own.yaml": job("own", "pre-install", 0),
	})
	for location, want := range map[string]string{
		"hooks": "presync p-b p-a objects p-settings postsync p-c",
		"tests": "p-smoke: the annotation helm.sh/hook: test needs a Helm release",
		"plain": "p-own: the annotation helm.sh/hook: pre-install works only in a chart",
	} {
		folder, err := ReadFolder(t.Context(), filepath.Join(dir, location), "web")
		testkit.Must(t, err)
		set, err := Of(t.Context(), folder.Files)
		testkit.Must(t, err)
		steps, err := syncorder.Steps(set.Objects)
		var got []string
		for _, step := range steps {
			got = append(got, step.Name(), names(&Set{Objects: step.Objects}))
		}
		if text := fmt.Sprint(strings.Join(got, " "), " ", err); !strings.Contains(text, want) {
			t.Errorf("%s: got %s, want %s", location, text, want)
		}
	}
}
