package steptype

import (
	"strings"
	"testing"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

func withSource(source string) definition.Definition {
	return definition.Definition{Name: "d", Files: map[string]string{"template.cue": source}}
}

func TestUsed(t *testing.T) {
	for source, want := range map[string]string{
		`workflow: create: [{type: "b"}, {type: "dispatch"}, if context.paramsChanged {{type: "v2/a"}}]`: "b v2/a",
		`workflow: delete: [{type: "step-group", subSteps: [{type: "a"}, {"type": "a"}]}]`:               "a",
		"_backup: {type: \"a\"}\nworkflow: create: [_backup]":                                            "a",
		`workflow: create: [{type: *"a" | ("b")}]`:                                                       "a b",
		`workflow: create: [{type: "a", properties: type: "b"}], outputs: [{type: "component"}]`:         "a",
		`workflow: create: [{type: parameters.step}, {type: "a-" + "b"}, {type: "No Name"}]`:             "",
		`_x: type: "a", outputs: [{value: data: a: context.workflow.a}]`:                                 "",
		`workflow: create: [{type: "a"}`:                                                                 "",
	} {
		if got := strings.Join(Used(withSource(source)), " "); got != want {
			t.Errorf("%s: got %q, want %q", source, got, want)
		}
	}
}

func TestCheckImports(t *testing.T) {
	for source, want := range map[string]string{
		"import (\n\"strings\"\n\"vela/kube\"\n)\na: kube.#Apply\nb: strings.ToUpper(\"b\")": "",
		"import \"vela/op\"\na: op.#Steps & {b: op.#Load}":                                   "d/template.cue:2:20: op.#Load is not supported",
		"import o \"vela/op\"\na: o.#ReadConfig":                                             "o.#ReadConfig is not supported",
		"import \"vela/multicluster\"\na: multicluster.#Deploy":                              `it imports "vela/multicluster"`,
		"import \"example.com/x\"\na: x.y":                                                   `it imports "example.com/x"`,
	} {
		forms, err := cue.ReadForms(withSource(source))
		if err != nil {
			t.Fatal(err)
		}
		got := CheckImports(forms)
		if want == "" && len(got) > 0 || want != "" && (len(got) != 1 || !strings.Contains(got[0].String(), want)) {
			t.Errorf("%s: got %v, want %q", source, got, want)
		}
	}
}

func TestHashSuffixCoversOnlyUsedSteps(t *testing.T) {
	suffix := func(typ, source string) string {
		snapshot := withSource(`workflow: create: [{type: "a"}]`).Snapshot()
		snapshot.Steps = []corev1alpha1.StepSnapshot{{Type: typ, DefinitionContent: withSource(source).Content()}}
		return HashSuffix(snapshot)
	}
	if first, second, other := suffix("a", "v: 1"), suffix("a", "v: 2"), suffix("b", "v: 1"); first == "" || first == second || other != "" || HashSuffix(nil) != "" {
		t.Errorf("got %q and %q for two versions, and %q for another step", first, second, other)
	}
}
