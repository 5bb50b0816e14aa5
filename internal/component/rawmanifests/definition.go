package rawmanifests

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/internal/component/builtin"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

// Renderer returns the same outputs as a definition would, or an error if only CUE can tell.
type Renderer func(properties []byte, namespace string) ([]cue.Output, error)

var builtinFiles = sync.OnceValue(func() map[string]string {
	found, _ := builtin.Find(builtin.Component, "kubernetes-objects")
	return found.Files
})

// RendererOf recognizes Template and the built-in type kubernetes-objects by their source. It returns nil for other definitions.
func RendererOf(def definition.Definition) Renderer {
	switch {
	case len(def.Files) == 1 && def.Files["template.cue"] == Template:
		return Outputs
	case maps.Equal(def.Files, builtinFiles()):
		return builtinOutputs
	}
	return nil
}

func builtinOutputs(properties []byte, namespace string) ([]cue.Output, error) {
	objects, err := decode[map[string]any](properties)
	if err != nil {
		return nil, err
	}
	entries := make([]Entry, len(objects))
	for i, fields := range objects {
		object := unstructured.Unstructured{Object: fields}
		kind := object.GroupVersionKind()
		if kind.Kind == "" {
			return Outputs(properties, namespace)
		}
		if _, isList := fields["items"]; isList {
			return nil, errors.New("a List needs the definition")
		}
		sum := sha256.Sum256([]byte(strings.Join([]string{kind.Group, kind.Kind, object.GetNamespace(), object.GetName()}, " ")))
		entries[i] = Entry{Name: fmt.Sprintf("%.40s-%x", strings.ToLower(kind.Kind), sum[:8]), Value: fields}
	}
	return outputsOf(entries, namespace)
}
