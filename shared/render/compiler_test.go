package render

import (
	"testing"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

func TestShapeCacheKey(t *testing.T) {
	compiler := NewCompiler()
	for range 2 {
		for _, tc := range []struct {
			source  string
			isTrait bool
			want    cue.Shape
		}{{"patch: a: 1", false, cue.KEP}, {"patch: a: 1", true, cue.V1}, {"output: a: 1", false, cue.V1}} {
			def := definition.Definition{Name: "same", Files: map[string]string{"template.cue": tc.source}}
			if got, forms, err := compiler.shapeOf(def, tc.isTrait); err != nil || got != tc.want || (forms == nil) != (got == cue.KEP) {
				t.Errorf("%+v: got shape %v with %d forms, %v", tc, got, len(forms), err)
			}
		}
	}
}
