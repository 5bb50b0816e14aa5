// Package rawmanifests encodes and reads components that consist of unchanged Kubernetes objects. They need no CUE evaluation.
package rawmanifests

import (
	"encoding/json"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation"
	strictjson "sigs.k8s.io/json"

	"wheelwright.dev/wheelwright/shared/cue"
)

// Type is the name of the definition with Template.
const Type = "kubernetes-objects"

// Template is the definition that the hub wraps the manifests of a package in. It must not change: its bytes are part of what is
// delivered.
const Template = `// Kubernetes objects, as they are in a package.
parameters: objects: [...{name: string, value: {...}}]
outputs: parameters.objects
`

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

// Outputs returns what Template renders from the result of Encode, for a component in a namespace.
func Outputs(encoded []byte, namespace string) ([]cue.Output, error) {
	entries, err := decode[Entry](encoded)
	if err != nil {
		return nil, err
	}
	return outputsOf(entries, namespace)
}

func decode[T any](encoded []byte) ([]T, error) {
	var decoded list[[]T]
	unknown, err := strictjson.UnmarshalStrict(encoded, &decoded, strictjson.DisallowUnknownFields)
	if err == nil && decoded.Objects == nil {
		err = errors.New("objects must be a list")
	}
	return decoded.Objects, errors.Join(append(unknown, err)...)
}

func outputsOf(entries []Entry, namespace string) (outputs []cue.Output, err error) {
	outputs, names, identities := make([]cue.Output, len(entries)), sets.New[string](), sets.New[string]()
	for i, entry := range entries {
		if entry.Name == "" || names.Has(entry.Name) || len(validation.IsValidLabelValue(entry.Name)) > 0 {
			return nil, fmt.Errorf("output name %q must be unique, and valid as a label value", entry.Name)
		}
		if outputs[i], err = cue.PlainOutput(entry.Name, entry.Value); err != nil {
			return nil, fmt.Errorf("output %s: %w", entry.Name, err)
		}
		identity := cue.Identity(outputs[i].Object, namespace)
		if identities.Has(identity) {
			return nil, fmt.Errorf("%s is there twice: remove one", identity)
		}
		names.Insert(entry.Name)
		identities.Insert(identity)
	}
	return outputs, nil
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
	inline, err = decode[json.RawMessage](properties)
	return 0, inline, err
}
