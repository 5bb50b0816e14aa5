package rawmanifests

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/internal/component/builtin"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/render"
)

func TestSkippingCUEChangesNothing(t *testing.T) {
	const (
		config = `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a"},"data":{"_x":"\\(y) <é>","#z":""}}`
		custom = `{"apiVersion":"example.org/v1","kind":"Limit","metadata":{"name":"b","namespace":"other"},"spec":{"n":9007199254740993,"f":0.5,"e":[],"z":null}}`
	)
	wrapper := definition.Definition{Name: "wrapper", APIVersion: "v1", Files: map[string]string{"template.cue": Template}}
	objects, _ := builtin.Find(builtin.Component, Type)
	if cue.PlainRendererOf(objects.Definition) == nil {
		t.Fatal("the built-in type has changed: update builtinOutputs and builtinObjectsHash in shared/cue")
	}
	builtIn := definition.Definition{Name: "built-in", APIVersion: "v1", Files: objects.Files}
	for name, tc := range map[string]struct {
		def     definition.Definition
		objects string
		valid   bool
	}{
		"entries":            {wrapper, `[{"name":"a","value":` + config + `},{"name":"b","value":` + custom + `}]`, true},
		"objects":            {builtIn, `[` + config + `,` + custom + `]`, true},
		"built-in entries":   {builtIn, `[{"name":"a","value":` + config + `}]`, true},
		"same name":          {wrapper, `[{"name":"a","value":` + config + `},{"name":"a","value":` + custom + `}]`, false},
		"same object":        {wrapper, `[{"name":"a","value":` + config + `},{"name":"b","value":` + config + `}]`, false},
		"unknown field":      {wrapper, `[{"name":"a","extra":1,"value":` + config + `}]`, false},
		"numeric label":      {builtIn, `[{"apiVersion":"v1","kind":"Pod","metadata":{"name":"a","labels":{"n":1}}}]`, false},
		"a placeholder only": {wrapper, `{"stored":3}`, false},
	} {
		t.Run(name, func(t *testing.T) {
			properties := []byte(`{"objects":` + tc.objects + `}`)
			compiled, err := render.NewCompiler().Component(tc.def)
			if err != nil {
				t.Fatal(err)
			}
			want, cueErr := render.Render(render.Request{Component: compiled, Properties: properties, Context: cue.Context{Name: "web", Namespace: "shop"}})
			got, err := cue.PlainRendererOf(tc.def)(properties, "shop")
			if (err == nil) != tc.valid || (cueErr == nil) != tc.valid {
				t.Fatalf("without CUE: %v; with CUE: %v", err, cueErr)
			}
			if tc.valid && (want.HasHealth() || !cmp.Equal(want.Objects, got)) {
				t.Errorf("health expression: %v; outputs: %s", want.HasHealth(), cmp.Diff(want.Objects, got))
			}
		})
	}
}

func TestPlaceholderKeepsInlineEntries(t *testing.T) {
	for want, entries := range map[string][]json.RawMessage{`{"objects":[]}`: nil, `{"objects":[{"name":"a"}]}`: {[]byte(`{"name":"a"}`)}} {
		properties, err := Placeholder(2, entries)
		if got, ok := Inline(properties); err != nil || !ok || string(got) != want {
			t.Errorf("got %s, %v, %v, want %s", got, ok, err, want)
		}
		if _, ok := Inline([]byte(want)); ok {
			t.Errorf("%s is taken for a placeholder", want)
		}
	}
}
