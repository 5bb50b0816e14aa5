package vald

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	utiljson "k8s.io/apimachinery/pkg/util/json"
)

// layer holds the parts of a ValdRelease that a template, a ValdOperatorRelease or an overlay may set.
type layer struct{ labels, annotations, spec object }

// mergedWith returns l with overlay merged on top.
func (l layer) mergedWith(overlay layer) layer {
	return layer{merge(l.labels, overlay.labels), merge(l.annotations, overlay.annotations), merge(l.spec, overlay.spec)}
}

// parseLayer parses the JSON of a full or partial ValdRelease. Null and missing sections are empty. It also returns
// unknown top-level keys.
func parseLayer(content []byte) (parsed layer, unknownKeys []string, err error) {
	var value any
	if err := utiljson.Unmarshal(content, &value); err != nil {
		return layer{}, nil, fmt.Errorf("it cannot be read: %w", err)
	}
	root, isMap := value.(object)
	if value != nil && !isMap {
		return layer{}, nil, errors.New("it must be a map, as a ValdRelease is")
	}
	for _, key := range slices.Sorted(maps.Keys(root)) {
		if !slices.Contains([]string{"apiVersion", "kind", "metadata", "spec", "status"}, key) {
			unknownKeys = append(unknownKeys, key)
		}
	}
	if parsed.spec, err = mapAt(root, "spec"); err != nil {
		return layer{}, nil, err
	}
	metadata, err := mapAt(root, "metadata")
	if err != nil {
		return layer{}, nil, err
	}
	if parsed.labels, err = stringMapAt(metadata, "labels"); err != nil {
		return layer{}, nil, err
	}
	parsed.annotations, err = stringMapAt(metadata, "annotations")
	return parsed, unknownKeys, err
}

func mapAt(parent object, key string) (object, error) {
	value := parent[key]
	found, isMap := value.(object)
	if value != nil && !isMap {
		return nil, fmt.Errorf("its %s must be a map", key)
	}
	return found, nil
}

// stringMapAt returns the map at key, whose values must be strings or null.
func stringMapAt(parent object, key string) (object, error) {
	found, err := mapAt(parent, key)
	for name, value := range found {
		if _, isString := value.(string); value != nil && !isString {
			return nil, fmt.Errorf("its %s must be strings, but %q is not: put it in quotes", key, name)
		}
	}
	return found, err
}
