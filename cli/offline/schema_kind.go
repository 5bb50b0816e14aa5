package offline

import (
	"slices"

	cuelang "cuelang.org/go/cue"
)

// jsonTypes maps CUE kinds to JSON Schema types, in conventional order.
func jsonTypes() []jsonType {
	return []jsonType{
		{cuelang.NullKind, "null"}, {cuelang.BoolKind, "boolean"}, {cuelang.NumberKind, "number"}, {cuelang.FloatKind, "number"},
		{cuelang.IntKind, "integer"}, {cuelang.StringKind, "string"}, {cuelang.BytesKind, "string"},
		{cuelang.StructKind, "object"}, {cuelang.ListKind, "array"},
	}
}

type jsonType struct {
	kind cuelang.Kind
	name string
}

// typeOf returns the JSON Schema type of kind: nil for any, a string for a single type, and otherwise a list.
func typeOf(kind cuelang.Kind) any {
	if kind == cuelang.TopKind {
		return nil
	}
	var names []string
	for _, known := range jsonTypes() {
		if kind&known.kind == known.kind {
			if !slices.Contains(names, known.name) { // bytes are strings too
				names = append(names, known.name)
			}
			kind &^= known.kind
		}
	}
	switch len(names) {
	case 0:
		return nil
	case 1:
		return names[0]
	}
	return names
}
