package render

import (
	"encoding/json"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/test/fuzzing"
)

// fuzzed is a fuzzer-generated request and its raw inputs.
type fuzzed struct {
	Request
	input []string
}

// check renders twice, evaluates health and verifies the invariants. It returns nil if the request was rejected.
func (f fuzzed) check(t *testing.T) *Rendering {
	t.Helper()
	before := f.snapshot(t)
	first, err := Render(f.Request)
	second, again := Render(f.Request)
	if textOf(err) != textOf(again) {
		t.Errorf("rendering is not deterministic:\n%v\n%v", textOf(err), textOf(again))
	}
	if err != nil {
		fuzzing.Refused(t, err, f.input...)
	}
	if after := f.snapshot(t); after != before {
		t.Errorf("rendering changed its input:\nbefore %s\nafter  %s", before, after)
	}
	if err != nil || again != nil {
		return nil
	}
	if firstJSON, secondJSON := encode(t, first.Objects), encode(t, second.Objects); firstJSON != secondJSON {
		t.Errorf("rendering is not deterministic:\n%s\n%s", firstJSON, secondJSON)
	}
	checkObjects(t, first.Objects)
	f.checkHealth(t, first)
	return first
}

// checkHealth evaluates health first without live objects, and then with a status on each rendered object.
func (f fuzzed) checkHealth(t *testing.T, rendering *Rendering) {
	t.Helper()
	status := map[string]any{"readyReplicas": 1, "replicas": 1, "succeeded": 1}
	live := f.Context
	f.checkHealthWith(t, rendering, live)
	live.Outputs, live.Status = map[string]map[string]any{}, map[string]map[string]any{}
	for _, object := range rendering.Objects {
		content := object.Object.DeepCopy().Object
		content["status"] = status
		live.Outputs[object.Name], live.Status[object.Name] = content, status
	}
	f.checkHealthWith(t, rendering, live)
}

func (f fuzzed) checkHealthWith(t *testing.T, rendering *Rendering, live cue.Context) {
	t.Helper()
	before := encode(t, live)
	health, err := rendering.Judge(live)
	again, errAgain := rendering.Judge(live)
	if err != nil {
		fuzzing.Refused(t, err, f.input...)
	}
	if textOf(err) != textOf(errAgain) || encodeHealth(t, health) != encodeHealth(t, again) {
		t.Errorf("health is not deterministic:\n%+v, %v\n%+v, %v", health, err, again, errAgain)
	}
	if !health.Healthy && health.Exports != nil {
		t.Errorf("an unhealthy component has exports: %v", health.Exports)
	}
	if health.ExportsError != nil {
		fuzzing.Refused(t, health.ExportsError, f.input...)
	}
	if _, err := rendering.JudgeTraits(live); err != nil {
		fuzzing.Refused(t, err, f.input...)
	}
	if added, err := rendering.After(live); err != nil {
		fuzzing.Refused(t, err, f.input...)
	} else {
		checkObjects(t, append(append([]cue.Output{}, rendering.Objects...), added...))
	}
	if after := encode(t, live); after != before {
		t.Errorf("health evaluation modified the context:\nbefore %s\nafter  %s", before, after)
	}
}

// snapshot encodes the parts of the request that rendering must not modify.
func (f fuzzed) snapshot(t *testing.T) string {
	t.Helper()
	inputs := []any{f.Context, string(f.Properties)}
	for _, trait := range f.Traits {
		inputs = append(inputs, trait.Type, string(trait.Properties))
	}
	return encode(t, inputs)
}

// checkObjects checks the requirements of the API server and the tracker.
func checkObjects(t *testing.T, objects []cue.Output) {
	t.Helper()
	names, identities := map[string]bool{}, map[string]int{}
	for i, object := range objects {
		if names[object.Name] {
			t.Errorf("two outputs have the name %q", object.Name)
		}
		names[object.Name] = true
		if errs := validation.IsValidLabelValue(object.Name); len(errs) > 0 || object.Name == "" {
			t.Errorf("output name %q is not a valid label: %v", object.Name, errs)
		}
		content := object.Object
		if content.GetKind() == "" || content.GetName() == "" {
			t.Errorf("output %q lacks a kind or a name: %v", object.Name, content.Object)
		}
		identity := cue.Identity(content, fuzzContext().Namespace)
		if before, ok := identities[identity]; ok && !objects[before].Replaced {
			t.Errorf("outputs %q and %q are the same object", objects[before].Name, object.Name)
		}
		identities[identity] = i
	}
}

func textOf(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

func encode(t *testing.T, value any) string {
	t.Helper()
	encoded, err := json.Marshal(value)
	if err != nil {
		t.Errorf("encoding JSON: %v", err)
	}
	return string(encoded)
}

func encodeHealth(t *testing.T, health cue.Judgement) string {
	t.Helper()
	errs := textOf(health.ExportsError)
	health.ExportsError = nil
	return encode(t, health) + errs
}

// newDefinition returns a definition with one file, or two if source contains a --- line.
func newDefinition(name, source string) definition.Definition {
	return definition.Definition{Name: name, Files: filesOf(source)}
}
