package cue

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation"
	strictjson "sigs.k8s.io/json"

	"wheelwright.dev/wheelwright/shared/definition"
)

// ObjectsTemplate is the definition that the hub wraps the manifests of a package in. It must not change: its bytes are part of what is
// delivered.
const ObjectsTemplate = `// Kubernetes objects, as they are in a package.
parameters: objects: [...{name: string, value: {...}}]
outputs: parameters.objects
`

// builtinObjectsHash is the SHA-256 of the source of the built-in type kubernetes-objects, which builtinOutputs reproduces.
const builtinObjectsHash = "ed18c5c0d74af8f68b597ebaa75d3ee0c6291643f50e73daf26cd1e846d4be99"

// namedObject is an entry in the properties of ObjectsTemplate.
type namedObject struct {
	Name  string         `json:"name"`
	Value map[string]any `json:"value"`
}

// PlainRenderer renders a definition's outputs without CUE. It returns an error if the input needs CUE.
type PlainRenderer func(properties []byte, namespace string) ([]Output, error)

// PlainRendererOf recognizes ObjectsTemplate and the built-in type kubernetes-objects by their source. It returns nil for other definitions.
func PlainRendererOf(def definition.Definition) PlainRenderer {
	switch source := def.Files["template.cue"]; {
	case len(def.Files) != 1:
		return nil
	case source == ObjectsTemplate:
		return PlainOutputs
	case fmt.Sprintf("%x", sha256.Sum256([]byte(source))) == builtinObjectsHash:
		return builtinOutputs
	}
	return nil
}

func builtinOutputs(properties []byte, namespace string) ([]Output, error) {
	objects, err := ListedObjects[map[string]any](properties)
	if err != nil {
		return nil, err
	}
	entries := make([]namedObject, len(objects))
	for i, fields := range objects {
		object := unstructured.Unstructured{Object: fields}
		kind := object.GroupVersionKind()
		if kind.Kind == "" {
			return PlainOutputs(properties, namespace)
		}
		if _, isList := fields["items"]; isList {
			return nil, errors.New("a List needs the definition")
		}
		sum := sha256.Sum256([]byte(strings.Join([]string{kind.Group, kind.Kind, object.GetNamespace(), object.GetName()}, " ")))
		entries[i] = namedObject{Name: fmt.Sprintf("%.40s-%x", strings.ToLower(kind.Kind), sum[:8]), Value: fields}
	}
	return namedOutputs(entries, namespace)
}

// PlainOutputs returns what ObjectsTemplate renders from its properties, for a component in a namespace.
func PlainOutputs(encoded []byte, namespace string) ([]Output, error) {
	entries, err := ListedObjects[namedObject](encoded)
	if err != nil {
		return nil, err
	}
	return namedOutputs(entries, namespace)
}

// ListedObjects decodes properties whose only field is the list objects.
func ListedObjects[T any](encoded []byte) ([]T, error) {
	var decoded struct {
		Objects []T `json:"objects"`
	}
	unknown, err := strictjson.UnmarshalStrict(encoded, &decoded, strictjson.DisallowUnknownFields)
	if err == nil && decoded.Objects == nil {
		err = errors.New("objects must be a list")
	}
	return decoded.Objects, errors.Join(append(unknown, err)...)
}

func namedOutputs(entries []namedObject, namespace string) (outputs []Output, err error) {
	outputs, names, identities := make([]Output, len(entries)), sets.New[string](), sets.New[string]()
	for i, entry := range entries {
		if entry.Name == "" || names.Has(entry.Name) || len(validation.IsValidLabelValue(entry.Name)) > 0 {
			return nil, fmt.Errorf("output name %q must be unique, and valid as a label value", entry.Name)
		}
		if outputs[i], err = PlainOutput(entry.Name, entry.Value); err != nil {
			return nil, fmt.Errorf("output %s: %w", entry.Name, err)
		}
		identity := Identity(outputs[i].Object, namespace)
		if identities.Has(identity) {
			return nil, fmt.Errorf("%s is listed twice: remove one", identity)
		}
		names.Insert(entry.Name)
		identities.Insert(identity)
	}
	return outputs, nil
}
