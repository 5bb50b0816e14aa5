package ignore

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// Paths are the JSON pointers of an object's ignored fields.
type Paths []string

// Preserve returns a copy of desired in which the ignored fields are as in live. It returns desired itself if there are no paths or
// live is nil. Omitting the fields would not work: an apply removes or resets a field that its manager owned and no longer sends.
func (p Paths) Preserve(desired, live *unstructured.Unstructured) *unstructured.Unstructured {
	if len(p) == 0 || live == nil {
		return desired
	}
	result := desired.DeepCopy()
	isSecret := desired.GetAPIVersion() == "v1" && desired.GetKind() == "Secret"
	for _, pointer := range p {
		path := split(pointer)
		if isSecret && (path[0] == "data" || path[0] == "stringData") { // the API server moves stringData to data
			path[0] = "stringData"
			preserveKeys(result.Object, live.Object, path)
			path[0] = "data"
		}
		preserveKeys(result.Object, live.Object, path)
	}
	restoreOwnership(desired.GetLabels(), result, "labels")
	restoreOwnership(desired.GetAnnotations(), result, "annotations")
	return result
}

// restoreOwnership exempts the labels and annotations with which objects are watched and pruned.
func restoreOwnership(desired map[string]string, result *unstructured.Unstructured, field string) {
	for key, value := range desired {
		domain, _, _ := strings.Cut(key, "/")
		if strings.HasSuffix(domain, ".wheelwright.dev") || domain == "component.oam.dev" || domain == "meta.helm.sh" {
			_ = unstructured.SetNestedField(result.Object, value, "metadata", field, key) // both parents are maps, or absent
		}
	}
}

// preserve returns desired, which it may modify, with the live value at path. Nil stands for an absent value.
func preserve(desired, live any, path []string) any {
	if len(path) == 0 {
		return runtime.DeepCopyJSONValue(live)
	}
	desiredItems, isList := desired.([]any)
	liveItems, _ := live.([]any)
	if isList || desired == nil && liveItems != nil {
		if items := preserveItems(desiredItems, liveItems, path); items != nil {
			return items
		}
		return nil
	}
	fields, isMap := desired.(map[string]any)
	if !isMap && desired != nil {
		return desired
	}
	if fields == nil {
		fields = map[string]any{}
	}
	wasEmpty := len(fields) == 0
	liveFields, _ := live.(map[string]any)
	preserveKeys(fields, liveFields, path)
	if len(fields) == 0 && (desired == nil || live == nil && !wasEmpty) {
		return nil
	}
	return fields
}

func preserveKeys(desired, live map[string]any, path []string) {
	keys := path[:1]
	if path[0] == wildcard {
		keys = slices.AppendSeq(slices.Collect(maps.Keys(desired)), maps.Keys(live))
	}
	for _, key := range keys {
		if value := preserve(desired[key], live[key], path[1:]); value != nil {
			desired[key] = value
		} else {
			delete(desired, key)
		}
	}
}

// preserveItems pairs items by name if they have one, because others may insert items. An item that is not live yet is created as rendered.
func preserveItems(desired, live []any, path []string) []any {
	selector, rest := path[0], path[1:]
	if selector == wildcard && len(rest) == 0 {
		return runtime.DeepCopyJSONValue(live).([]any)
	}
	for i, item := range desired {
		name, counterpart := nameOf(item), i
		if selector != wildcard && selector != name && selector != strconv.Itoa(i) {
			continue
		}
		if name != "" && (i >= len(live) || nameOf(live[i]) != name) {
			counterpart = indexOf(live, name)
		}
		if counterpart >= 0 && counterpart < len(live) {
			desired[i] = preserve(item, live[counterpart], rest)
		}
	}
	if i := indexOf(live, selector); i >= 0 && len(rest) == 0 && indexOf(desired, selector) < 0 {
		desired = slices.Insert(desired, min(i, len(desired)), runtime.DeepCopyJSONValue(live[i]))
	}
	return desired
}

func indexOf(items []any, name string) int {
	return slices.IndexFunc(items, func(item any) bool { return nameOf(item) == name })
}

func nameOf(item any) string {
	fields, _ := item.(map[string]any)
	name, _ := fields["name"].(string)
	return name
}
