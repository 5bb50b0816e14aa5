package rawmanifests

import (
	"encoding/json"

	"wheelwright.dev/wheelwright/shared/cue"
)

// Type is the name of the definition with Template.
const Type = "kubernetes-objects"

// Template is the definition that the hub wraps the manifests of a package in.
const Template = cue.ObjectsTemplate

// Entry is an object with the name of its output.
type Entry struct {
	Name  string         `json:"name"`
	Value map[string]any `json:"value"`
}

// list is the form of Template's properties, and of stored content in the format Objects.
type list[T any] struct {
	Objects T `json:"objects"`
}

// Encode joins encoded entries into properties of Template, or into content to store.
func Encode(entries []json.RawMessage) []byte {
	encoded := []byte(`{"objects":[`) // json.Marshal would scan megabytes that are known to be valid
	for i, entry := range entries {
		if i > 0 {
			encoded = append(encoded, ',')
		}
		encoded = append(encoded, entry...)
	}
	return append(encoded, "]}"...)
}

// placeholder replaces the list in the properties of a component whose objects are stored. It does not fit Template on purpose: if an
// outdated client or CRD drops the reference to the content, the component is refused. An empty list would prune everything.
type placeholder struct {
	Stored int               `json:"stored"`
	Inline []json.RawMessage `json:"inline,omitempty"`
}

// Placeholder returns the properties of a component with a number of stored objects, and entries that stay inline.
func Placeholder(stored int, inline []json.RawMessage) ([]byte, error) {
	return json.Marshal(list[placeholder]{placeholder{stored, inline}})
}

// Inline turns the result of Placeholder into properties of Template. It returns other properties unchanged, and false.
func Inline(properties []byte) ([]byte, bool) {
	var decoded list[placeholder]
	if json.Unmarshal(properties, &decoded) != nil || decoded.Objects.Stored == 0 {
		return properties, false
	}
	return Encode(decoded.Objects.Inline), true
}

// Split reads the result of Encode or of Placeholder. It returns the number of stored objects, and the entries that are inline.
func Split(properties []byte) (stored int, inline []json.RawMessage, err error) {
	var decoded list[placeholder]
	if json.Unmarshal(properties, &decoded) == nil && decoded.Objects.Stored > 0 {
		return decoded.Objects.Stored, decoded.Objects.Inline, nil
	}
	inline, err = cue.ListedObjects[json.RawMessage](properties)
	return 0, inline, err
}
