package override

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func applyAll(t *testing.T, components, overrides string) (string, error) {
	t.Helper()
	var spec corev1alpha1.ApplicationSpec
	if err := yaml.UnmarshalStrict([]byte("components: "+components+"\noverrides: "+overrides), &spec); err != nil {
		t.Fatal(err)
	}
	before, _ := yaml.Marshal(spec)
	set, err := New(spec.Components, spec.Overrides)
	if err != nil {
		return "", err
	}
	applied, err := set.Apply(set.Matching("a", map[string]string{"env": "prod"}))
	if after, _ := yaml.Marshal(spec); string(after) != string(before) {
		t.Errorf("the spec was modified:\n%s", after)
	}
	got, _ := yaml.Marshal(applied)
	return string(got), err
}

func TestApply(t *testing.T) {
	web := func(rest string) string { return "[{name: web, type: t, " + rest + "}]" }
	on := func(changes ...string) string {
		return "[{components: [{name: web, " + strings.Join(changes, "}]}, {components: [{name: web, ") + "}]}]"
	}
	const service, config = "{name: s, value: {kind: Service, metadata: {name: web}}}", "{name: c, value: {kind: ConfigMap, metadata: {name: web}"
	objects := func(list string) string {
		return "[{name: web, type: kubernetes-objects, properties: {objects: " + list + "}}]"
	}
	for name, tc := range map[string]struct{ base, overrides, want string }{
		"maps merge, null removes, lists replace": {
			web("properties: {a: {b: 1, c: 2}, l: [1, 2], big: 9007199254740993}"), on("properties: {a: {b: null, d: {e: null}}, l: [3]}"),
			web("properties: {a: {c: 2, d: {}}, l: [3], big: 9007199254740993}"),
		},
		"a patch reaches one list entry, after the merge": {
			web("properties: {}"), on("properties: {l: [1, 2]}, patch: [{op: replace, path: /l/1, value: 0}, {op: add, path: /l/-, value: false}]"),
			web("properties: {l: [1, 0, false]}"),
		},
		"a directive is one value": {
			web("properties: {a: {fromCluster: {label: x}}, b: {fromSource: c.d}, c: {k: v}}"),
			on("properties: {a: {fromCluster: {claim: z}}, b: {k: v}, c: {fromSource: c.d}}"),
			web("properties: {a: {fromCluster: {claim: z}}, b: {k: v}, c: {fromSource: c.d}}"),
		},
		"later entries win": {web(""), on("disabled: true, properties: {a: 1, b: 1}", "disabled: false, properties: {a: 2}"), web("properties: {a: 2, b: 1}")},
		"only matching entries apply": {
			web(""), `[{clusters: [b], components: [{name: web, disabled: true}]}, {clusterSelector: {matchLabels: {env: dev}}, components: [{name: web, disabled: true}]},
				{clusterSelector: {matchLabels: {env: prod}}, components: [{name: web, properties: {a: 1}}]}]`, web("properties: {a: 1}"),
		},
		"traits by type and position": {
			web("traits: [{type: x, properties: {a: 1}}, {type: z}, {type: x, properties: {a: 2}}]"),
			on("traits: [{type: x}, {type: x, properties: {b: 3}}, {type: z, disabled: true}, {type: new}]"),
			web("traits: [{type: x, properties: {a: 1}}, {type: x, properties: {a: 2, b: 3}}, {type: new}]"),
		},
		"plain objects": {
			objects("[" + service + ", " + config + "}}]"), "[{objects: [{kind: Service, name: web, disabled: true}, {kind: ConfigMap, name: web, merge: {data: {a: b}}}]}]",
			objects("[" + config + ", data: {a: b}}}]"),
		},
		"plain objects beside stored ones": {
			objects("{stored: 5, inline: [" + service + "]}"), "[{objects: [{kind: Service, name: web, disabled: true}]}]", objects("{stored: 5}"),
		},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := applyAll(t, tc.base, strings.ReplaceAll(tc.overrides, "\t", " "))
			if want, _ := applyAll(t, tc.want, "[]"); err != nil || got != want {
				t.Errorf("got %v\n%s\nwant\n%s", err, got, want)
			}
		})
	}
}

func TestApplyErrors(t *testing.T) {
	doubling := strings.Repeat("{op: copy, from: /l, path: /l/-}, ", 20)
	for overrides, want := range map[string]string{
		"{components: [{name: web, patch: [{op: replace, path: /l/5, value: 1}]}]}":                  "patch[0] (replace /l/5)",
		"{components: [{name: web, patch: [{op: add, path: /a}]}]}":                                  "take a value",
		"{components: [{name: web, patch: [{op: test, path: /l/0, value: other}]}]}":                 "patch[0] (test /l/0)",
		"{components: [{name: web, patch: [" + doubling + "]}]}":                                     "more than",
		"{objects: [{kind: Service, name: web}]}":                                                    "no plain object Service web",
		"{clusterSelector: {matchExpressions: [{key: a, operator: Is}]}, components: [{name: web}]}": "overrides[0].clusterSelector",
	} {
		base := "[{name: web, type: t, properties: {l: [" + strings.Repeat("x", 200_000) + "]}}]"
		if _, err := applyAll(t, base, "["+overrides+"]"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %.200v, want %s", overrides, err, want)
		}
	}
}
