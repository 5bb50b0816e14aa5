package application

import (
	"errors"

	"wheelwright.dev/wheelwright/hub/internal/variants"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Components returns the Components that an Application delivers, in the order of its spec and without their definitions.
func Components(app *corev1alpha1.Application) ([]*corev1alpha1.Component, error) {
	resolved, problems := variants.WithParameters(app)
	var errs []error
	for _, p := range problems {
		errs = append(errs, errors.New(p.Message))
	}
	components := make([]*corev1alpha1.Component, len(resolved.Spec.Components))
	for i, component := range resolved.Spec.Components {
		components[i] = variants.NewComponent(resolved, component, nil)
	}
	return components, errors.Join(errs...)
}

// ComponentName is the name of the Component on the spoke for a component of an Application.
func ComponentName(app *corev1alpha1.Application, component string) string {
	return variants.ComponentName(app, component)
}
