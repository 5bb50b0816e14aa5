package helm_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"helm.sh/helm/v3/pkg/action"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/cli/values"
	"helm.sh/helm/v3/pkg/release"
	"helm.sh/helm/v3/pkg/releaseutil"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/agent/helm"
	"wheelwright.dev/wheelwright/agent/helm/reader"
	"wheelwright.dev/wheelwright/agent/workflow"
	"wheelwright.dev/wheelwright/agent/workflow/engine"
	"wheelwright.dev/wheelwright/internal/component/builtin"
	"wheelwright.dev/wheelwright/internal/platform/helmvalues"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// typesTemplate prints each value with its Go type.
const typesTemplate = `{{ define "types" }}
{{- if kindIs "map" . }}({{ range $key, $value := . }}{{ $key }}={{ include "types" $value }} {{ end }})
{{- else if kindIs "slice" . }}[{{ range . }}{{ include "types" . }} {{ end }}]
{{- else }}{{ printf "%T:%v" . . }}{{ end }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata: {name: types}
data:
  values: {{ include "types" .Values | quote }}
  compared: "{{ gt .Values.replicas 1.0 }}"
`

func TestHelmTypeMatchesUpstreamHelm(t *testing.T) {
	t.Parallel()
	file := func(text string) string {
		name := filepath.Join(t.TempDir(), "values.yaml")
		testkit.Must(t, os.WriteFile(name, []byte(text), 0o600))
		return name
	}
	typed := newChart("1.0.0", template("types", typesTemplate))
	typed.Raw[0].Data = []byte("size: small\nreplicas: 1\nlimits: {cpu: 1, memory: 1Gi}\nurl: null\n")
	base := file("replicas: 3\nbig: 10000000\nhuge: 9007199254740993\nhalf: 0.5\nports: [80, {target: 8080}]\nempty: {}\nnone: []\n")
	for name, options := range map[string]values.Options{
		"files": {ValueFiles: []string{base, file("limits: {cpu: null, other: null}\nreplicas: 2.0\n")}},
		"flags": {
			ValueFiles: []string{base}, Values: []string{`big=20240101,huge=9007199254740993,ports[1].target=9,a/b~c.d\.e={1,x},limits.memory=null,zero=0`},
			StringValues: []string{"text=3"}, JSONValues: []string{`json={"n":4,"l":[5]}`}, FileValues: []string{"file=" + base}, LiteralValues: []string{"literal=1,2"},
		},
	} {
		t.Run(name, func(t *testing.T) { compareWithHelm(t, pack(t, typed), options) })
	}
	// CHARTS has a line for each further chart: its directory, and optionally values files and what to pass to --set. Its own values.yaml
	// is passed with -f too, so that all of its numbers are treated as a user's.
	for line := range strings.Lines(os.Getenv("CHARTS")) {
		fields := strings.Fields(line)
		t.Run(filepath.Base(fields[0]), func(t *testing.T) {
			loaded, err := loader.Load(fields[0])
			testkit.Must(t, err)
			options := values.Options{ValueFiles: []string{filepath.Join(fields[0], "values.yaml")}}
			for _, field := range fields[1:] {
				if strings.Contains(field, "=") {
					options.Values = append(options.Values, field)
				} else {
					options.ValueFiles = append(options.ValueFiles, field)
				}
			}
			compareWithHelm(t, pack(t, loaded), options)
		})
	}
}

// compareWithHelm checks that the agent's release, and the preview of wheel render and wheel diff, have the objects of Helm's own install.
func compareWithHelm(t *testing.T, archive []byte, options values.Options) {
	s := newSpoke(t)
	merged, err := options.MergeValues(nil)
	testkit.Must(t, err)
	encoded, err := json.Marshal(map[string]any{
		"chart": "./chart", "values": merged, "integerValues": append([]string{}, helmvalues.Integers(merged)...), "disableHooks": true,
	})
	testkit.Must(t, err)
	change := engine.Change{ID: "create", Kind: workflow.Create, Component: s.component, Chart: func(context.Context) ([]byte, error) { return archive, nil }}
	testkit.Must(t, utiljson.Unmarshal(encoded, &change.Context.Parameters))
	def, _ := builtin.Find(builtin.Component, "helm")
	change.Definition = def.Definition

	config, err := helm.Configuration(t.Context(), spokeConfig, s.component.Namespace)
	testkit.Must(t, err)
	install := action.NewInstall(config)
	install.ReleaseName, install.Namespace, install.DryRunOption, install.DisableOpenAPIValidation = "db", s.component.Namespace, "server", true
	loaded, err := reader.Chart{Archive: archive}.Load()
	testkit.Must(t, err)
	byHelm, err := install.Run(loaded, merged)
	testkit.Must(t, err)
	want := documentsOf(t, byHelm)

	if run := newShippedSteps(t, s).run(s, change).Run; run.Phase != workflow.PhaseSucceeded {
		t.Fatal(run.Message)
	}
	if diff := cmp.Diff(want, documentsOf(t, s.history("db")[0])); diff != "" {
		t.Errorf("the agent differs from Helm:\n%s", diff)
	}

	steps, _, err := engine.Preview(t.Context(), engine.Workers{Processes: processes}, change)
	testkit.Must(t, err)
	encoded, err = json.Marshal(steps[0].Properties)
	testkit.Must(t, err)
	var properties map[string]any
	testkit.Must(t, utiljson.Unmarshal(encoded, &properties))
	planned, err := helm.PlanRelease(s.component, properties)
	testkit.Must(t, err)
	version, err := discovery.NewDiscoveryClientForConfigOrDie(spokeConfig).ServerVersion()
	testkit.Must(t, err)
	preview, err := reader.Workers{Processes: processes}.Preview(t.Context(), t.Name(), reader.Chart{Archive: archive},
		reader.Trial{Release: "db", Namespace: s.component.Namespace, Values: planned.Values}, reader.Assumptions{KubeVersion: version.GitVersion})
	testkit.Must(t, err)
	var previewed []string
	for _, document := range preview.Documents {
		if document.Template != "" {
			previewed = append(previewed, string(document.JSON))
		}
	}
	if slices.Sort(previewed); cmp.Diff(want, previewed) != "" {
		t.Errorf("the preview differs from Helm:\n%s", cmp.Diff(want, previewed))
	}
	t.Logf("compared %d objects", len(want))
}

// documentsOf returns the objects and hooks of a release as sorted JSON.
func documentsOf(t *testing.T, record *release.Release) (documents []string) {
	manifest := record.Manifest
	for _, hook := range record.Hooks {
		manifest += "\n---\n" + hook.Manifest
	}
	for _, document := range releaseutil.SplitManifests(manifest) {
		encoded, err := yaml.YAMLToJSON([]byte(document + "\n"))
		if testkit.Must(t, err); string(encoded) != "null" {
			documents = append(documents, string(encoded))
		}
	}
	slices.Sort(documents)
	return documents
}

// An older agent has no context.capabilities, and rejects step parameters that it does not know.
func TestHelmTypeSupportsOlderAgents(t *testing.T) {
	properties := func(kind, parameters string) string {
		def, _ := builtin.Find(kind, "helm")
		element, err := engine.Workers{Processes: processes}.Element(t.Context(), engine.Query{
			Definition: def.Definition, Block: "create", Scope: engine.Scope{
				"context": fmt.Appendf(nil, `{"parameters":%s}`, parameters), "parameters": []byte(parameters), "parameter": []byte(parameters),
			},
		})
		testkit.Must(t, err)
		return fmt.Sprintf("%s", element.Steps[0].Properties)
	}
	got := properties(builtin.Component, `{"chart":"./chart","values":{"n":1},"integerValues":["/n"]}`)
	if want := properties(builtin.Former, `{"chart":"./chart","values":{"n":1}}`); got != want {
		t.Errorf("the step has the properties %s, want %s", got, want)
	}
}
