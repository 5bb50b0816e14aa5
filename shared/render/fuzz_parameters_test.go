package render

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"wheelwright.dev/wheelwright/test/fuzzing"
)

// FuzzParameters passes arbitrary properties to definitions of both shapes that use every schema feature.
func FuzzParameters(f *testing.F) {
	var components []*Component
	seeds(f, func(text string) {
		component, err := NewCompiler().Component(newDefinition("web", text))
		if err != nil {
			f.Fatal(err)
		}
		components = append(components, component)
	}, "testdata/parameters/*.cue")
	seeds(f, func(text string) {
		for i := range components {
			f.Add(uint8(i), []byte(text))
		}
	}, "testdata/parameters/*.json")
	f.Fuzz(func(t *testing.T, which uint8, properties []byte) {
		fuzzing.Within(t, func() {
			component := components[int(which)%len(components)]
			req := Request{Type: "web", Component: component, Properties: properties, Context: fuzzContext()}
			rendering := fuzzed{Request: req, input: []string{string(properties)}}.check(t)
			err := component.CheckParameters(properties)
			if err != nil {
				fuzzing.Refused(t, err, string(properties))
			}
			if checked := Check(req); textOf(checked) != textOf(err) {
				t.Errorf("the hub and the spoke do not agree:\n%v\n%v", checked, err)
			}
			if rendering == nil {
				return
			}
			if err != nil {
				t.Errorf("rendered with properties that are refused: %v", err)
			}
			checkEcho(t, properties, rendering)
			checkUnknown(t, req)
		})
	})
}

// checkUnknown adds an undeclared parameter. A KEP definition must reject it, and a KubeVela v1 definition must warn.
func checkUnknown(t *testing.T, req Request) {
	t.Helper()
	properties := map[string]json.RawMessage{}
	if trimmed := bytes.TrimSpace(req.Properties); len(trimmed) > 0 {
		if err := json.Unmarshal(trimmed, &properties); err != nil {
			t.Fatal(err)
		}
	}
	if properties == nil {
		properties = map[string]json.RawMessage{}
	}
	properties["undeclaredParameter"] = json.RawMessage("1")
	req.Properties = []byte(encode(t, properties))
	if req.Component.kep == nil {
		if unknown := strings.Join(req.Component.Unknown(req.Properties), " "); !strings.Contains(unknown, `"undeclaredParameter"`) {
			t.Errorf("an unknown parameter is not named: %s", unknown)
		}
		return
	}
	if _, err := Render(req); err == nil || !strings.Contains(err.Error(), `unknown parameter "undeclaredParameter"`) {
		t.Errorf("an unknown parameter is not refused: %v", err)
	}
}
