package variants

import (
	"bytes"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/directive"
	"wheelwright.dev/wheelwright/shared/exact"
)

// WithParameters returns a copy of the Application with its fromParameter directives resolved. Other directives are
// left in place.
func WithParameters(app *corev1alpha1.Application) (*corev1alpha1.Application, []Problem) {
	parameters := map[string]any{}
	if raw := RawProperties(app.Spec.Parameters); raw != nil {
		if err := exact.Decode(raw, &parameters); err != nil {
			return app, []Problem{{condition.ReasonInvalidProperties, fmt.Sprintf("spec.parameters must be a map: %v", err)}}
		}
	}
	resolved := app.DeepCopy()
	var problems []Problem
	resolve := func(location string, properties **runtime.RawExtension) {
		raw, err := directive.ResolveParameters(RawProperties(*properties), parameters)
		if err != nil {
			problems = append(problems, Problem{condition.ReasonInvalidProperties, fmt.Sprintf("%s: %v", location, err)})
			return
		}
		if *properties != nil && !bytes.Equal(raw, (*properties).Raw) {
			*properties = &runtime.RawExtension{Raw: raw}
		}
	}
	for i := range resolved.Spec.Components {
		component := &resolved.Spec.Components[i]
		resolve(fmt.Sprintf("component %q", component.Name), &component.Properties)
		for j := range component.Traits {
			resolve(fmt.Sprintf("component %q: traits[%d] %s", component.Name, j, component.Traits[j].Type), &component.Traits[j].Properties)
		}
	}
	for i := range resolved.Spec.Overrides {
		eachEdit(&resolved.Spec.Overrides[i], func(merge **runtime.RawExtension, patch []corev1alpha1.PatchOperation) {
			location := fmt.Sprintf("overrides[%d]", i)
			resolve(location, merge)
			for n := range patch {
				if value := patch[n].Value; value != nil { // it need not be a map
					wrapped := &runtime.RawExtension{Raw: fmt.Appendf(nil, `{"value":%s}`, value.Raw)}
					resolve(location, &wrapped)
					value.Raw = wrapped.Raw[len(`{"value":`) : len(wrapped.Raw)-1]
				}
			}
		})
	}
	return resolved, problems
}

// eachEdit visits what an override merges and patches.
func eachEdit(override *corev1alpha1.Override, visit func(merge **runtime.RawExtension, patch []corev1alpha1.PatchOperation)) {
	for i := range override.Components {
		component := &override.Components[i]
		visit(&component.Properties, component.Patch)
		for j := range component.Traits {
			visit(&component.Traits[j].Properties, component.Traits[j].Patch)
		}
	}
	for i := range override.Objects {
		visit(&override.Objects[i].Merge, override.Objects[i].Patch)
	}
}
