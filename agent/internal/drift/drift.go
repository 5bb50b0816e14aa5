package drift

import (
	"encoding/base64"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"
)

// Restore returns a copy of live with the values that desired sets. Fields that desired omits or leaves empty keep their live value,
// because charts use empty values for fields that the API server or a controller fills in.
func Restore(desired, live *unstructured.Unstructured) *unstructured.Unstructured {
	fields := content(desired.DeepCopy())
	restored := live.DeepCopy()
	if desired.GetAPIVersion() != "v1" || desired.GetKind() != "Secret" {
		overlay(fields, restored.Object)
		return restored
	}
	plain, _ := fields["stringData"].(map[string]any)
	delete(fields, "stringData")
	for key, value := range plain {
		text, _ := value.(string)
		plain[key] = base64.StdEncoding.EncodeToString([]byte(text))
	}
	overlay(fields, restored.Object)
	if len(plain) > 0 {
		overlay(map[string]any{"data": plain}, restored.Object)
	}
	return restored
}

// content returns the fields of an object that a manifest controls.
func content(object *unstructured.Unstructured) map[string]any {
	fields := maps.Clone(object.Object)
	metadata, _ := fields["metadata"].(map[string]any)
	fields["metadata"] = map[string]any{"labels": metadata["labels"], "annotations": metadata["annotations"]}
	delete(fields, "status")
	return fields
}

// overlay modifies live, and returns the result.
func overlay(desired, live any) any {
	if live != nil && isEmpty(desired) {
		return live
	}
	switch desired := desired.(type) {
	case map[string]any:
		fields, ok := live.(map[string]any)
		if !ok {
			fields = map[string]any{}
		}
		for key, value := range desired {
			if isLabelSelector(key, value) {
				fields[key] = value // an added entry changes what it selects
			} else if value != nil {
				fields[key] = overlay(value, fields[key])
			}
		}
		return fields
	case []any:
		items, _ := live.([]any)
		restored := make([]any, len(desired))
		for i, item := range desired {
			restored[i] = overlay(item, counterpart(desired, items, i))
		}
		return restored
	}
	return desired
}

// counterpart returns the live item that corresponds to desired[i], or nil.
func counterpart(desired, live []any, i int) any {
	if _, isMap := desired[i].(map[string]any); !isMap {
		return nil // in a list, an empty string is a value, as in apiGroups
	}
	name := nameOf(desired[i])
	if len(desired) == len(live) && nameOf(live[i]) == name {
		return live[i]
	}
	if j := slices.IndexFunc(live, func(item any) bool { return name != "" && nameOf(item) == name }); j >= 0 {
		return runtime.DeepCopyJSONValue(live[j]) // names need not be unique
	}
	return nil
}

func nameOf(item any) string {
	fields, _ := item.(map[string]any)
	name, _ := fields["name"].(string)
	return name
}

func isEmpty(value any) bool {
	switch value := value.(type) {
	case map[string]any:
		return len(value) == 0
	case []any:
		return len(value) == 0
	}
	return value == nil || value == ""
}

func isLabelSelector(key string, value any) bool {
	return !isEmpty(value) && (key == "selector" || key == "nodeSelector" || key == "matchLabels")
}

// Equivalent reports whether the API server is known to store two objects identically. For built-in kinds, it ignores notation,
// omitted zero values and unknown fields.
func Equivalent(a, b *unstructured.Unstructured) bool {
	if Field(a, b) == "" {
		return true
	}
	first, err := scheme.Scheme.New(a.GroupVersionKind())
	if err != nil {
		return false
	}
	second, converter := first.DeepCopyObject(), runtime.DefaultUnstructuredConverter
	return converter.FromUnstructured(a.Object, first) == nil && converter.FromUnstructured(b.Object, second) == nil &&
		equality.Semantic.DeepEqual(first, second)
}

// Field returns the JSON pointer of the first field in which two objects differ, or "". Status and system metadata do not count.
func Field(a, b *unstructured.Unstructured) string { return difference("", content(a), content(b)) }

var escape = strings.NewReplacer("~", "~0", "/", "~1")

func difference(path string, a, b any) string {
	if reflect.DeepEqual(a, b) {
		return ""
	}
	switch a := a.(type) {
	case map[string]any:
		other, _ := b.(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(a)) {
			if found := difference(path+"/"+escape.Replace(key), a[key], other[key]); found != "" {
				return found
			}
		}
	case []any:
		if other, _ := b.([]any); len(a) == len(other) {
			for i := range a {
				if found := difference(path+"/"+strconv.Itoa(i), a[i], other[i]); found != "" {
					return found
				}
			}
		}
	}
	return path
}
