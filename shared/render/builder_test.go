package render

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/exact"
)

// testTrait is a trait's CUE source and optional properties.
type testTrait struct {
	typ        string
	source     string
	properties string
}

// request compiles a component and its traits, with the context that KubeVela v1 definitions need.
func request(t testing.TB, source, properties string, traits ...testTrait) Request {
	t.Helper()
	compiler := NewCompiler()
	component, err := compiler.Component(definition.Definition{Name: "web", Files: map[string]string{"template.cue": source}})
	if err != nil {
		t.Fatalf("compiling the component: %v", err)
	}
	req := Request{
		Type: "web", Component: component, Properties: jsonOrNil(properties),
		Context: cue.Context{Name: "shop-web", Namespace: "shop", AppName: "shop"}.With(map[string]any{"revision": "r1"}),
	}
	for _, trait := range traits {
		if trait.typ == "" {
			trait.typ = "change"
		}
		compiled, err := compiler.Trait(definition.Trait{Definition: definition.Definition{
			Name: trait.typ, Files: map[string]string{"template.cue": trait.source}}})
		if err != nil {
			t.Fatalf("compiling trait %s: %v", trait.typ, err)
		}
		req.Traits = append(req.Traits, AppliedTrait{Type: trait.typ, Definition: compiled, Properties: jsonOrNil(trait.properties)})
	}
	return req
}

func jsonOrNil(text string) []byte {
	if text == "" {
		return nil
	}
	return []byte(text)
}

// wantObject compares one object of the rendering with JSON.
func wantObject(t testing.TB, rendering *Rendering, output, want string) {
	t.Helper()
	for _, object := range rendering.Objects {
		if object.Name != output {
			continue
		}
		got, err := json.Marshal(object.Object.Object)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(decode(t, want), decode(t, string(got))); diff != "" {
			t.Errorf("output %s (-want +got):\n%s", output, diff)
		}
		return
	}
	t.Errorf("there is no output %s", output)
}

func decode(t testing.TB, text string) any {
	t.Helper()
	var value any
	if err := exact.Decode([]byte(text), &value); err != nil {
		t.Fatalf("decoding %s: %v", text, err)
	}
	return value
}

// wantError checks that err is a *cue.Error that contains all parts.
func wantError(t testing.TB, err error, parts ...string) {
	t.Helper()
	if err == nil {
		t.Errorf("rendered, want an error containing %q", parts)
		return
	}
	if cueErr := (*cue.Error)(nil); !errors.As(err, &cueErr) {
		t.Errorf("got %T, want a *cue.Error: %v", err, err)
	}
	for _, part := range parts {
		if !strings.Contains(err.Error(), part) {
			t.Errorf("the error does not contain %q: %v", part, err)
		}
	}
}
