package v1alpha1

import "k8s.io/apimachinery/pkg/runtime"

// Raw returns the JSON of a schemaless field, or nil if it is not set.
func Raw(field *runtime.RawExtension) []byte {
	if field == nil {
		return nil
	}
	return field.Raw
}
