package cue

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/shared/patch"
)

// Types of outputs (KEP-2.1).
const (
	// OutputTypeResource is the type of an output whose value is a Kubernetes object, and the default.
	OutputTypeResource = "resource"
	// OutputTypeComponent is the type of an output whose value describes a nested Component.
	OutputTypeComponent = "component"
)

// Output is one entry of a definition's outputs.
type Output struct {
	// Name is unique among the outputs and valid as a label value.
	Name string
	// Declared is the name under which the definition declared it, which need not be unique.
	Declared string
	// From is the type of the trait that rendered it, or "" for the component's own.
	From string
	// Trait is the 1-based index of that trait, since types can repeat, or 0 for the component's own outputs.
	Trait int
	// Replaced is set if a later output is the same object. KubeVela applies both, so the later one wins.
	Replaced bool
	// Type is OutputTypeResource or OutputTypeComponent.
	Type string
	// Object is the rendered object or nested Component, or nil while the output waits. Its namespace may be empty,
	// because this package does not know which kinds are namespaced.
	Object *unstructured.Unstructured
	// StatusPaths are the values of the live object that health and exports read. Without any, they see its whole status.
	StatusPaths []StatusPath
	// Waits lists the values of other outputs that are not available yet. If there are any, the output is not rendered.
	Waits []Reference
}

// Identity returns a key that identifies an object within a component. namespace is the default namespace.
func Identity(object *unstructured.Unstructured, namespace string) string {
	return strings.Join([]string{object.GroupVersionKind().GroupKind().String(), cmp.Or(object.GetNamespace(), namespace), object.GetName()}, " ")
}

// OpenOutput is an output that traits can still be applied to.
type OpenOutput struct {
	Output
	// Content is the current object. Its defaults can still be overridden.
	Content patch.Object
}

// StatusPath names a value in a live object, for context.status.<output>.<name>.
type StatusPath struct {
	// Name of the value.
	Name string
	// Path as written in the definition, such as .status.readyReplicas or .status.loadBalancer.ingress[0].ip.
	Path string
}

// segmentPattern matches one path segment: .field, [3], ['any key'] or ["any key"].
var segmentPattern = regexp.MustCompile(`^(?:\.([A-Za-z0-9_$/-]+)|\[([0-9]+)\]|\['([^']+)'\]|\["([^"]+)"\])`)

// ParseStatusPath parses a path. The error shows the expected syntax.
func ParseStatusPath(name, path string) (StatusPath, error) {
	_, err := segmentsOf(path)
	return StatusPath{Name: name, Path: path}, err
}

// segmentsOf splits a path into string keys and int indexes.
func segmentsOf(path string) (segments []any, err error) {
	rest := path
	if rest != "" && rest[0] != '.' && rest[0] != '[' {
		rest = "." + rest
	}
	for rest != "" {
		match := segmentPattern.FindStringSubmatch(rest)
		if match == nil {
			return nil, fmt.Errorf("path %q cannot be read at %q: write it as .status.readyReplicas, .status.ingress[0].ip or .metadata.labels['a.b/c']", path, rest)
		}
		rest = rest[len(match[0]):]
		if match[2] == "" {
			segments = append(segments, match[1]+match[3]+match[4])
			continue
		}
		index, err := strconv.Atoi(match[2])
		if err != nil {
			return nil, fmt.Errorf("path %q has an index that is too large: %s", path, match[2])
		}
		segments = append(segments, index)
	}
	if len(segments) == 0 {
		return nil, fmt.Errorf("path %q is empty: write it as .status.readyReplicas", path)
	}
	return segments, nil
}

// Find returns the value at the path, and whether it exists. A null value exists.
func (p StatusPath) Find(object map[string]any) (any, bool) {
	segments, err := segmentsOf(p.Path)
	if err != nil {
		return nil, false
	}
	return find(object, segments)
}

func find(value any, segments []any) (any, bool) {
	for _, segment := range segments {
		switch segment := segment.(type) {
		case string:
			fields, ok := value.(map[string]any)
			if !ok {
				return nil, false
			}
			if value, ok = fields[segment]; !ok {
				return nil, false
			}
		case int:
			items, ok := value.([]any)
			if !ok || segment >= len(items) {
				return nil, false
			}
			value = items[segment]
		}
	}
	return value, true
}
