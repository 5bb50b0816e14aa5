package live

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/sign"
)

// WholeSpec returns spec with the properties, traits and definitions from the signed statement, which the visible spec
// omits if they are large. It does not verify the signature, so use the result for display only.
func WholeSpec(spec corev1alpha1.ComponentSpec) corev1alpha1.ComponentSpec {
	if spec.Signed == nil {
		return spec
	}
	signed := corev1alpha1.ComponentSpec{}
	statement, err := sign.Unverified(spec.Signed)
	if err != nil || statement.DecodeSpec(&signed) != nil {
		return spec // the agent reports the error
	}
	spec.Properties, spec.Traits, spec.DefinitionSnapshot = signed.Properties, signed.Traits, signed.DefinitionSnapshot
	spec.Signed = nil
	return spec
}

// ShowWhole applies WholeSpec to an unstructured Component.
func ShowWhole(component *unstructured.Unstructured) error {
	typed := &corev1alpha1.Component{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(component.Object, typed); err != nil {
		return fmt.Errorf("reading the spec of Component %s/%s: %w", component.GetNamespace(), component.GetName(), err)
	}
	if typed.Spec.Signed == nil {
		return nil
	}
	whole := WholeSpec(typed.Spec)
	spec, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&whole)
	if err != nil {
		return fmt.Errorf("encoding the spec of Component %s/%s: %w", component.GetNamespace(), component.GetName(), err)
	}
	component.Object["spec"] = spec
	return nil
}
