package render

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	jsonpatch "github.com/evanphx/json-patch/v5"

	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/test/fuzzing"
)

// FuzzPatchStrategies generates objects and patches that cover all strategies.
func FuzzPatchStrategies(f *testing.F) {
	for _, seed := range []string{"", "\x00", "0123456789abcdefghijklmnopqrstuvwxyz", "\x02\x04\x00\x01\x03\x02\x01\x00\x07\x06\x05\x04\x03\x02\x01\x00\x0b\x0a\x09\x08\x07\x06\x05\x04"} {
		for which := range uint8(3) {
			f.Add(which, []byte(seed), []byte(seed))
			f.Add(which, []byte(seed), []byte("3210"+seed))
		}
	}
	f.Fuzz(func(t *testing.T, which uint8, base, patch []byte) {
		if len(base) > 200 || len(patch) > 200 {
			return // longer inputs add no new cases
		}
		fuzzing.Within(t, func() {
			switch which % 3 {
			case 0:
				gen := (&generator{choices: patch, comments: fuzzComments})
				field := gen.pick([]string{"patch", "patchOutputs: side", "patch"})
				applyPatch(t, (&generator{choices: base}).object(3), gen.pick(fuzzComments)+"\n"+field+": {value: "+gen.object(3)+"}")
			case 1:
				checkMergePatch(t, base, patch)
			case 2:
				checkPatchKey(t, base, patch)
			}
		})
	})
}

// applyPatch applies a trait to a component with two equal values. It returns the first as JSON, or "" on error.
func applyPatch(t *testing.T, object, trait string) string {
	t.Helper()
	source := "parameter: {...}\noutput: {apiVersion: \"v1\", kind: \"Main\", value: " + object + "}\n" +
		"outputs: side: {apiVersion: \"v1\", kind: \"Side\", value: " + object + "}"
	compiler := NewCompiler()
	component, err := compiler.Component(newDefinition("web", source))
	if err != nil {
		fuzzing.Refused(t, err, source)
		return ""
	}
	compiled, err := compiler.Trait(definition.Trait{Definition: newDefinition("change", "parameter: {...}\n"+trait)})
	if err != nil {
		fuzzing.Refused(t, err, trait)
		return ""
	}
	req := Request{Type: "web", Component: component, Context: fuzzContext(), Traits: []AppliedTrait{{Type: "change", Definition: compiled}}}
	rendering := fuzzed{Request: req, input: []string{source, trait}}.check(t)
	if rendering == nil {
		return ""
	}
	return encode(t, rendering.Objects[0].Object.Object["value"])
}

// checkMergePatch compares a JSON merge patch with a reference library.
func checkMergePatch(t *testing.T, base, patch []byte) {
	t.Helper()
	object := (&generator{choices: base, plain: true}).object(3)
	change := (&generator{choices: patch, plain: true}).object(3)
	got := applyPatch(t, object, "// +patchStrategy=jsonMergePatch\npatch: {value: "+change+"}")
	if got == "" {
		return
	}
	want, err := jsonpatch.MergePatch([]byte(cueToJSON(t, object)), []byte(cueToJSON(t, change)))
	if err != nil {
		t.Fatal(err)
	}
	// KubeVela's engine keeps a null for a field that does not exist.
	if !same(withoutNulls(decode(t, string(want))), withoutNulls(decode(t, got))) {
		t.Errorf("a JSON merge patch of %s by %s:\nwant %s\ngot  %s", object, change, want, got)
	}
}

func withoutNulls(value any) any {
	fields, ok := value.(map[string]any)
	if !ok {
		return value
	}
	kept := map[string]any{}
	for key, field := range fields {
		if field != nil {
			kept[key] = withoutNulls(field)
		}
	}
	return kept
}

// checkPatchKey merges two lists by name. Existing items must keep their order, and new items are appended.
func checkPatchKey(t *testing.T, base, patch []byte) {
	t.Helper()
	before, change := namesFrom(base), namesFrom(patch)
	got := applyPatch(t, "{list: "+listOf(before, "a")+"}", "patch: value: {\n// +patchKey=name\nlist: "+listOf(change, "b")+"\n}")
	want := slices.Clone(before)
	for _, name := range change {
		if !slices.Contains(want, name) {
			want = append(want, name)
		}
	}
	if got == "" {
		t.Errorf("items %q cannot be patched by %q", before, change)
		return
	}
	var names []string
	list, _ := decode(t, got).(map[string]any)["list"].([]any)
	for _, item := range list {
		fields := item.(map[string]any)
		name := fields["name"].(string)
		names = append(names, name)
		if (fields["a"] != nil) != slices.Contains(before, name) || (fields["b"] != nil) != slices.Contains(change, name) {
			t.Errorf("%q was merged incorrectly: %v", name, fields)
		}
	}
	if !slices.Equal(names, want) {
		t.Errorf("items %q patched by %q: want %q, got %q", before, change, want, names)
	}
}

func namesFrom(choices []byte) []string {
	var names []string
	for _, choice := range choices[:min(len(choices), 6)] {
		if name := "n" + strconv.Itoa(int(choice)%8); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

func listOf(names []string, field string) string {
	var items []string
	for _, name := range names {
		items = append(items, fmt.Sprintf("{name: %q, %s: 1}", name, field))
	}
	return "[" + strings.Join(items, ", ") + "]"
}

// cueToJSON converts plain generated CUE to JSON by rendering it.
func cueToJSON(t *testing.T, object string) string {
	t.Helper()
	component, err := NewCompiler().Component(newDefinition("web", "output: {apiVersion: \"v1\", kind: \"A\", value: "+object+"}"))
	if err != nil {
		t.Fatal(err)
	}
	rendering, err := Render(Request{Type: "web", Component: component, Context: fuzzContext()})
	if err != nil {
		t.Fatal(err)
	}
	return encode(t, rendering.Objects[0].Object.Object["value"])
}
