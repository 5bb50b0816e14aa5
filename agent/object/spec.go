package object

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/exact"
)

// SpecHash returns a hash of a Component spec that is independent of key order.
func SpecHash(spec corev1alpha1.ComponentSpec) string {
	encoded, err := json.Marshal(spec)
	if err != nil {
		return "" // invalid embedded JSON, which no stored spec has
	}
	var value any
	_ = exact.Decode(encoded, &value) // just encoded, so it is valid
	ordered, _ := json.Marshal(value)
	sum := sha256.Sum256(ordered)
	return hashVersion + hex.EncodeToString(sum[:16])
}

// SpecHashOf returns the SpecHash of a desired or live Component, or "" for any other kind.
func SpecHashOf(component *unstructured.Unstructured) string {
	kind := component.GroupVersionKind()
	if kind.Group != corev1alpha1.GroupVersion.Group || kind.Kind != "Component" {
		return ""
	}
	content, _, _ := unstructured.NestedMap(component.Object, "spec")
	spec := corev1alpha1.ComponentSpec{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(content, &spec); err != nil {
		return "" // the API server would reject it
	}
	return SpecHash(spec)
}
