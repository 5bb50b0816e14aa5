package owned

import (
	"unique"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// trim is a cache transform that drops managed fields and interns field names, which decoding allocates for every
// object.
func trim(cached any) (any, error) {
	if object, ok := cached.(*unstructured.Unstructured); ok {
		object.SetManagedFields(nil)
		object.Object = internKeys(object.Object)
	}
	return cached, nil // tombstones pass through unchanged
}

func internKeys(fields map[string]any) map[string]any {
	interned := make(map[string]any, len(fields))
	for name, value := range fields {
		interned[unique.Make(name).Value()] = internNestedKeys(value)
	}
	return interned
}

func internNestedKeys(value any) any {
	switch value := value.(type) {
	case map[string]any:
		return internKeys(value)
	case []any:
		for i := range value {
			value[i] = internNestedKeys(value[i])
		}
	}
	return value
}
