package apply

import (
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/agent/object"
)

// isUpToDate reports whether an apply would be a no-op, without relying on a remembered apply: live belongs to owner,
// has the hash of desired, and still has all its values. The hash alone would miss drift, and the values alone would
// miss a field that is no longer rendered. A Component's spec must match exactly. Equivalent values in different
// notations count as different, which costs one apply.
func isUpToDate(owner object.Owner, desired Object, live *unstructured.Unstructured) bool {
	return live != nil &&
		object.IsOwnedBy(live.GetLabels(), owner) &&
		appliedHash(live) == desired.Hash &&
		contains(live.Object, desired.Output.Object.Object, false) &&
		object.SpecHashOf(live) == object.SpecHashOf(desired.Output.Object)
}

// contains reports whether live includes all of desired. Unless exact is set, maps may have extra keys from other
// writers or defaulting.
func contains(live, desired any, exact bool) bool {
	switch desired := desired.(type) {
	case map[string]any:
		actual, ok := live.(map[string]any)
		if !ok || exact && len(actual) != len(desired) {
			return false
		}
		for key, value := range desired {
			if got, ok := actual[key]; !ok || !contains(got, value, exact || isSelector(key)) {
				return false
			}
		}
		return true
	case []any:
		actual, ok := live.([]any)
		if !ok || len(actual) != len(desired) {
			return false
		}
		for i := range desired {
			if !contains(actual[i], desired[i], exact) {
				return false
			}
		}
		return true
	}
	return sameScalar(live, desired)
}

// isSelector reports whether a field is a selector. Selectors are atomic, so an added entry is drift too.
func isSelector(key string) bool {
	return strings.HasSuffix(key, "elector") || key == "matchLabels"
}

// sameScalar compares scalars. Numbers are compared by value, regardless of their decoded type.
func sameScalar(a, b any) bool {
	switch a := a.(type) {
	case int64:
		if b, ok := b.(float64); ok {
			return float64(a) == b
		}
	case float64:
		if b, ok := b.(int64); ok {
			return a == float64(b)
		}
	case map[string]any, []any:
		return false // not comparable
	}
	return a == b
}
