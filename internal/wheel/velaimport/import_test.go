package velaimport

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/platform/yamlstream"
)

const (
	web = `{name: web, type: app, properties: {image: a, port: 9007199254740993}, traits: [{type: scale, properties: {count: 1}}, {type: route}]}`
	db  = `{name: db, type: sql}`
	// The same, converted.
	webOut = `{name: web, fullName: web, type: app, properties: {image: a, port: 9007199254740993}, traits: [{type: scale, properties: {count: 1}}, {type: route}]}`
	dbOut  = `{name: db, fullName: db, type: sql}`
	eu     = `{name: eu, type: topology, properties: {clusters: [eu-1, eu-2]}}`
)

// convertSpec returns the result for the Application.
func convertSpec(t *testing.T, spec string) Result {
	t.Helper()
	return convertAll(t, spec)[0]
}

func convertAll(t *testing.T, spec string) []Result {
	t.Helper()
	input, err := yamlstream.Read(strings.NewReader(`
apiVersion: core.oam.dev/v1alpha1
kind: Policy
metadata: {namespace: shop, name: shared}
type: topology
properties: {clusters: [us]}
---
apiVersion: core.oam.dev/v1alpha1
kind: Workflow
metadata: {namespace: shop, name: release}
steps: [{name: go, type: deploy, properties: {policies: [shared]}}]
---
apiVersion: core.oam.dev/v1beta1
kind: Application
metadata: {namespace: shop, name: store}
spec: {` + spec + "}\n"))
	if err != nil {
		t.Fatal(err)
	}
	results := Convert(input, "hub")
	if len(results) == 0 || results[0].Object != "Application shop/store" {
		t.Fatalf("got %+v", results)
	}
	return results
}

func TestConvert(t *testing.T) {
	for name, tc := range map[string]struct{ spec, want, gap string }{
		"no policies": {`components: [` + web + `]`, `shop/store: {components: [` + webOut + `], placement: {clusters: [hub]}}`, ""},
		"a name with a dot": {`components: [{name: a.b, type: sql}, {name: c, type: sql, dependsOn: [a.b]}]`,
			`shop/store: {components: [{name: a-b, fullName: a.b, type: sql}, {name: c, fullName: c, type: sql, dependsOn: [{name: a-b}]}], placement: {clusters: [hub]}}`, ""},
		"a name from vela adopt": {`components: [{name: db.StatefulSet.db, type: k8s-objects}]`,
			`shop/store: {components: [{name: db-statefulset-db, fullName: db-statefulset-db, type: k8s-objects}], placement: {clusters: [hub]}}`, ""},
		"a selector in another namespace": {`components: [` + db + `], policies: [{name: t, type: topology, properties: {clusterLabelSelector: {}, namespace: prod}}]`,
			`prod/store: {components: [` + dbOut + `], placement: {clusterSelector: {}}}`, ""},
		"shared objects": {`components: [` + db + `], workflow: {ref: release}`, `shop/store: {components: [` + dbOut + `], placement: {clusters: [us]}}`, ""},
		"overrides by pattern and by type": {
			`components: [` + web + `, ` + db + `], policies: [` + eu + `, {name: o, type: override, properties: {components: [
				{name: "w*", properties: {image: b}, traits: [{type: scale, properties: {count: 0}}, {type: route, disable: true}]},
				{type: sql, traits: [{type: backup}]}]}}]`,
			`shop/store: {components: [` + webOut + `, ` + dbOut + `], placement: {clusters: [eu-1, eu-2]}, overrides: [{clusters: [eu-1, eu-2], components: [
				{name: web, properties: {image: b}, traits: [{type: route, disabled: true}, {type: scale, properties: {count: 0}}]},
				{name: db, traits: [{type: backup}]}]}]}`, ""},
		"components that only some clusters get": {
			`components: [` + db + `], policies: [
				{name: a, type: topology, properties: {clusterLabelSelector: {env: prod, region: eu}}},
				{name: b, type: topology, properties: {clusterLabelSelector: {env: prod, region: us}}},
				{name: o, type: override, properties: {components: [{name: cache, type: redis}], selector: [cache]}}],
			workflow: {steps: [{name: a, type: deploy, properties: {policies: [a]}}, {name: b, type: deploy, properties: {policies: [b, o]}}]}`,
			`shop/store: {paused: true, components: [` + dbOut + `, {name: cache, fullName: cache, type: redis}],
				placement: {clusterSelector: {matchLabels: {env: prod}, matchExpressions: [{key: region, operator: In, values: [eu, us]}]}},
				overrides: [{clusterSelector: {matchLabels: {env: prod, region: eu}}, components: [{name: cache, disabled: true}]},
					{clusterSelector: {matchLabels: {env: prod, region: us}}, components: [{name: db, disabled: true}]}]}`, "the order of its 2 deploy steps"},
		"a later deploy replaces the overrides of an earlier one": {
			`components: [` + db + `], policies: [` + eu + `, {name: one, type: topology, properties: {clusters: [eu-1]}},
				{name: o, type: override, properties: {components: [{properties: {size: 2}}]}}],
			workflow: {steps: [{name: a, type: deploy, properties: {policies: [eu, o]}}, {name: b, type: deploy, properties: {policies: [one]}}]}`,
			`shop/store: {paused: true, components: [` + dbOut + `], placement: {clusters: [eu-1, eu-2]},
				overrides: [{clusters: [eu-2], components: [{name: db, properties: {size: 2}}]}]}`, "deploy steps"},
		"names and a selector": {`components: [` + db + `], policies: [` + eu + `, {name: t, type: topology, properties: {clusterLabelSelector: {a: b}}}]`,
			"shop/store: {paused: true, components: [" + dbOut + "], placement: {clusters: [eu-1, eu-2]}}\n" +
				"shop/store-2: {paused: true, components: [" + dbOut + "], placement: {clusterSelector: {matchLabels: {a: b}}}}", "also Application store-2"},
		"the order of steps": {`components: [{name: a, type: t}, {name: b, type: t}, {name: c, type: t}, {name: d, type: t}], workflow: {steps: [
				{name: a, type: apply-component, properties: {component: a}},
				{name: g, type: step-group, subSteps: [
					{name: b, type: apply-component, properties: {component: b}}, {name: c, type: apply-component, properties: {component: c}}]},
				{name: rest, type: apply-remaining}]}`,
			`shop/store: {placement: {clusters: [hub]}, components: [{name: a, fullName: a, type: t},
				{name: b, fullName: b, type: t, dependsOn: [{name: a}]}, {name: c, fullName: c, type: t, dependsOn: [{name: a}]},
				{name: d, fullName: d, type: t, dependsOn: [{name: b}, {name: c}]}]}`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			result := convertSpec(t, tc.spec)
			if gaps := strings.Join(result.Gaps, "\n"); result.Err != nil || (gaps == "") != (tc.gap == "") || !strings.Contains(gaps, tc.gap) {
				t.Fatalf("got %v with the gaps %q, want %q", result.Err, gaps, tc.gap)
			}
			specs := map[string]any{}
			for _, app := range result.Applications {
				specs[app.Namespace+"/"+app.Name] = app.Spec
			}
			got, err := yaml.Marshal(specs)
			if err != nil {
				t.Fatal(err)
			}
			want, err := yaml.JSONToYAML([]byte(tc.want)) // which reads any YAML, and normalizes it
			if diff := cmp.Diff(string(want), string(got)); err != nil || diff != "" {
				t.Errorf("%v (-want +got):\n%s", err, diff)
			}
		})
	}
}

func TestGapsAreReported(t *testing.T) {
	const components = `components: [` + db + `], `
	for spec, want := range map[string]string{
		components + `policies: [{name: p, type: garbage-collect}]`:                                           "gc-strategy: retain",
		components + `policies: [{name: p, type: topology, properties: {cluster: a}}]`:                        `policy "p": unknown field "cluster"`,
		components + `workflow: {steps: [{name: s, type: deploy, properties: {auto: false}}]}`:                "use an approval",
		components + `workflow: {steps: [{name: s, type: deploy, if: always}]}`:                               `step "s": if`,
		components + `workflow: {steps: [{name: s, type: deploy, timeout: 1m}]}`:                              "progressDeadlineSeconds",
		components + `workflow: {steps: [{name: s, type: step-group, subSteps: [{name: w, type: webhook}]}]}`: "in a WorkflowRun",
		`components: [{name: a, type: t, externalRevision: v1}]`:                                              `unknown field "spec.components[0].externalRevision"`,
		`components: [{name: a, type: t, inputs: [{from: b}]}]`:                                               "fromDependency",
		`components: [{name: A_b, type: t}]`:                                                                  "which is a-b here",
		components + `workflow: {steps: [{name: a, type: apply-remaining}, {name: s, type: deploy}]}`:         "the order of its deploy step",
		components + `policies: [{name: o, type: override, properties: {components: [{dependsOn: [a]}]}}]`:    "in the override",
		`components: [{name: a, type: t@v2}]`:                                                                 "revision v2 of definition t",
		`components: [{name: a, type: ref-objects}]`:                                                          "kubernetes-objects",
		`components: [{name: a, type: t, dependsOn: [b]}]`:                                                    `its dependency on "b"`,
	} {
		result := convertSpec(t, spec)
		if result.Err != nil || len(result.Gaps) != 1 || !strings.Contains(result.Gaps[0], want) || !result.Applications[0].Spec.Paused {
			t.Errorf("%s: got %+v, want a paused Application and the gap %q", spec, result, want)
		}
	}
}

func TestUnusedPartsAreReported(t *testing.T) {
	const release = `workflow: {ref: release}`
	for spec, want := range map[string]string{
		release:                              "",
		release + `, policies: [` + eu + `]`: `Application shop/store: policy "eu" is left out: no deploy step uses it`,
		`policies: [` + eu + `, {name: o, type: override, properties: {selector: [db]}}]`: `Application shop/store: component "web" is left out: no step deploys it
Policy shop/shared: no converted Application refers to it
Workflow shop/release: no converted Application refers to it`,
	} {
		var notes []string
		for _, result := range convertAll(t, `components: [`+web+`, `+db+`], `+spec) {
			for _, note := range result.Notes {
				notes = append(notes, result.Object+": "+note)
			}
		}
		if got := strings.Join(notes, "\n"); got != want {
			t.Errorf("%s: got the notes %q, want %q", spec, got, want)
		}
	}
}

func TestInvalidApplications(t *testing.T) {
	for spec, want := range map[string]string{
		``:                                     "it has no components",
		`components: a`:                        "spec.components",
		`components: [` + db + `, ` + db + `]`: `two components are named "db"`,
		`components: [{name: _, type: t}]`:     "lower-case",
		`components: [{name: a.b, type: t}, {name: a-b, type: t}]`:                                                    `both would be named "a-b"`,
		`components: [{name: no, type: t}]`:                                                                           "put it in quotes",
		`components: [` + db + `], policies: [{name: t, type: topology, properties: {clusters: []}}]`:                 "deploys no component",
		`components: [{name: a}]`:                                                                                     `type "" is not the name of a definition`,
		`components: [{name: a, type: t, properties: [1]}]`:                                                           "properties must be a map",
		`components: [` + db + `], workflow: {ref: elsewhere}`:                                                        "Workflow shop/elsewhere, which is not in the input",
		`components: [` + db + `], workflow: {steps: [{name: s, type: apply-component, properties: {component: x}}]}`: `no component "x"`,
		`components: [` + db + `], policies: [{name: o, type: override, properties: {components: [{name: "("}]}}]`:    "not a valid pattern",
	} {
		if result := convertSpec(t, spec); result.Err == nil || !strings.Contains(result.Err.Error(), want) || len(result.Applications) > 0 {
			t.Errorf("%s: got %+v, want the error %q", spec, result, want)
		}
	}
}

func TestPauseLabel(t *testing.T) {
	for value, want := range map[string]bool{"true": true, "false": false} {
		input, err := yamlstream.Read(strings.NewReader(`
apiVersion: core.oam.dev/v1beta1
kind: Application
metadata: {name: store, labels: {controller.core.oam.dev/pause: "` + value + `"}}
spec: {components: [` + db + `]}`))
		if err != nil {
			t.Fatal(err)
		}
		got := Convert(input, "hub")[0]
		if len(got.Applications) != 1 || len(got.Gaps) > 0 || got.Applications[0].Spec.Paused != want || strings.Contains(strings.Join(got.Notes, " "), pauseLabel) != want {
			t.Errorf("%s: got %+v", value, got)
		}
	}
}
