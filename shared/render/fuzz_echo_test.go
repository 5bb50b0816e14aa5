package render

import (
	"encoding/json"
	"math/big"
	"testing"

	"wheelwright.dev/wheelwright/shared/cue"
)

// checkEcho checks that the echo parameter reaches the object without losing keys, items or representable digits.
func checkEcho(t *testing.T, properties []byte, rendering *Rendering) {
	t.Helper()
	var input struct {
		Echo json.RawMessage `json:"echo"`
	}
	if json.Unmarshal(cue.OrEmpty(properties), &input) != nil || input.Echo == nil {
		return
	}
	spec, _ := rendering.Objects[0].Object.Object["spec"].(map[string]any)
	want, got := decode(t, string(input.Echo)), decode(t, encode(t, spec["echo"]))
	if !same(want, got) {
		t.Errorf("properties changed during rendering:\nwant %s\ngot  %s", input.Echo, encode(t, got))
	}
}

// same compares decoded JSON, numbers by their value.
func same(want, got any) bool {
	switch want := want.(type) {
	case map[string]any:
		fields, ok := got.(map[string]any)
		if !ok || len(fields) != len(want) {
			return false
		}
		for key := range want {
			if field, ok := fields[key]; !ok || !same(want[key], field) {
				return false
			}
		}
		return true
	case []any:
		items, ok := got.([]any)
		if !ok || len(items) != len(want) {
			return false
		}
		for i := range want {
			if !same(want[i], items[i]) {
				return false
			}
		}
		return true
	case json.Number:
		number, ok := got.(json.Number)
		return ok && sameNumber(want, number)
	}
	return want == got
}

// sameNumber compares integers exactly, and other numbers as float64.
func sameNumber(want, got json.Number) bool {
	if wantInt, ok := new(big.Int).SetString(want.String(), 10); ok {
		gotInt, isInt := new(big.Int).SetString(got.String(), 10)
		return isInt && wantInt.Cmp(gotInt) == 0
	}
	wantFloat, err := want.Float64()
	gotFloat, gotErr := got.Float64()
	return err == nil && gotErr == nil && wantFloat == gotFloat
}
