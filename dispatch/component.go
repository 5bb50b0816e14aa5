package dispatch

import (
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/gzipped"
)

// Component returns the signed content as a Component, as its agent would read it.
func (c *Content) Component() (*corev1alpha1.Component, error) {
	const maxSpec = 8 << 20 // matches the agent's limit
	component := &corev1alpha1.Component{}
	spec, err := gzipped.Decode(c.signed, maxSpec)
	if err == nil {
		err = runtime.DefaultUnstructuredConverter.FromUnstructured(c.object.Object, component)
	}
	if err == nil {
		component.Spec = corev1alpha1.ComponentSpec{}
		err = json.Unmarshal(spec, &component.Spec)
	}
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", c.Describe(), err)
	}
	return component, nil
}
