package vald

import "maps"

// object is a JSON object, as used by unstructured.Unstructured.
type object = map[string]any

// merge applies a JSON merge patch (RFC 7386): maps merge by key, null deletes a key, and all other values are
// replaced. It also drops nulls inside lists, which the API server rejects. It modifies neither argument, and the
// result shares memory with both.
func merge(base, patch object) object {
	merged := make(object, len(base)+len(patch))
	maps.Copy(merged, base)
	for key, value := range patch {
		switch value := value.(type) {
		case nil:
			delete(merged, key)
		case object:
			baseValue, _ := merged[key].(object)
			merged[key] = merge(baseValue, value)
		case []any:
			merged[key] = withoutNulls(value)
		default:
			merged[key] = value
		}
	}
	return merged
}

func withoutNulls(list []any) []any {
	kept := make([]any, 0, len(list))
	for _, item := range list {
		switch item := item.(type) {
		case nil:
		case object:
			kept = append(kept, merge(nil, item))
		case []any:
			kept = append(kept, withoutNulls(item))
		default:
			kept = append(kept, item)
		}
	}
	return kept
}
