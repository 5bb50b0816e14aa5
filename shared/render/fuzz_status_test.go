package render

import (
	"encoding/json"
	"testing"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/test/fuzzing"
)

// FuzzStatus evaluates arbitrary health, message and export expressions of both shapes against arbitrary live objects.
func FuzzStatus(f *testing.F) {
	for _, live := range []string{`{}`, `{"ready":2}`, `{"status":{"ready":2,"conditions":[{"type":"Ready","status":"True"}]}}`, `[]`, `{"ready":1e999}`} {
		seeds(f, func(text string) { f.Add(text, live) }, "testdata/status/*.cue")
	}
	f.Fuzz(func(t *testing.T, expressions, live string) {
		fuzzing.Within(t, func() {
			for _, source := range []string{shop + secondFile + expressions, v1WithHealth(t, expressions)} {
				component, err := NewCompiler().Component(newDefinition("web", source))
				if err != nil {
					fuzzing.Refused(t, err, expressions)
					continue
				}
				req := fuzzed{Request: Request{Type: "web", Component: component, Properties: []byte(`{"image":"a"}`), Context: fuzzContext()},
					input: []string{expressions, live}}
				if rendering := req.check(t); rendering != nil {
					req.checkHealthWith(t, rendering, liveContext(rendering, live))
				}
			}
		})
	})
}

// v1WithHealth returns a KubeVela v1 component with text as both healthPolicy and customStatus.
func v1WithHealth(t *testing.T, text string) string {
	quoted := encode(t, text)
	return pod + "\nstatus: {healthPolicy: " + quoted + ", customStatus: " + quoted + "}\n"
}

// liveContext uses live as every output's object and status.
func liveContext(rendering *Rendering, live string) cue.Context {
	context := fuzzContext()
	context.Outputs, context.Status = map[string]map[string]any{}, map[string]map[string]any{}
	for _, object := range rendering.Objects {
		var decoded map[string]any
		if json.Unmarshal([]byte(live), &decoded) == nil && decoded != nil {
			context.Outputs[object.Name], context.Status[object.Name] = decoded, decoded
		}
	}
	return context
}
