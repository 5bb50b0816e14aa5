package override

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
)

// valuesProperty holds a chart's values. Helm merges them over the chart's defaults, and needs a null to remove one.
const valuesProperty = "values"

const keepNullMarker = "// +wheelwright:keep-null-values"

// KeepsNullValues reports whether a definition asks for the nulls that overrides set below the property values. Definitions are locked, so
// this does not change what an accepted revision delivers.
func KeepsNullValues(def definition.Definition) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(def.Files)), func(source string) bool { return strings.Contains(source, keepNullMarker) })
}

// NullValues returns the paths of the nulls that overrides set below a component's property values.
func NullValues(overrides []corev1alpha1.Override, component string) [][]string {
	var paths [][]string
	var walk func(path []string, fields map[string]any)
	walk = func(path []string, fields map[string]any) {
		for _, key := range slices.Sorted(maps.Keys(fields)) {
			switch child := fields[key].(type) {
			case nil:
				paths = append(paths, append(slices.Clip(path), key))
			case map[string]any:
				walk(append(slices.Clip(path), key), child)
			}
		}
	}
	for _, override := range overrides {
		for _, change := range override.Components {
			var properties map[string]any
			if change.Name == component && json.Unmarshal(corev1alpha1.Raw(change.Properties), &properties) == nil {
				values, _ := properties[valuesProperty].(map[string]any)
				walk(nil, values)
			}
		}
	}
	return paths
}
