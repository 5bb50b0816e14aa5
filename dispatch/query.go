package dispatch

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// NewQuery returns an Observation that queries a cluster's agent. Pack adds the revision.
func NewQuery(namespace, name string, spec corev1alpha1.ObservationSpec) (*Content, error) {
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&spec)
	if err != nil {
		return nil, fmt.Errorf("encoding Observation %s/%s: %w", namespace, name, err)
	}
	delete(fields, "revision")
	content, err := NewSignedContent(&unstructured.Unstructured{Object: map[string]any{
		"apiVersion": corev1alpha1.GroupVersion.String(), "kind": "Observation",
		"metadata": map[string]any{"namespace": namespace, "name": name}, "spec": fields,
	}}, corev1alpha1.GroupVersion.WithResource("observations"))
	if err != nil {
		return nil, err
	}
	content.question = spec.Question
	return content, nil
}
