package release

import (
	"fmt"
	"slices"

	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/hub/internal/override"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// isOverridden reports whether an override of the Space changes the object of an encoded rawmanifests.Entry.
func (b *builder) isOverridden(entry []byte) bool {
	return slices.ContainsFunc(ptr.Deref(b.space.Spec.Overrides, nil), func(spec corev1alpha1.Override) bool {
		return slices.ContainsFunc(spec.Objects, func(change corev1alpha1.ObjectOverride) bool { return override.Selects(change, entry) })
	})
}

// addOverrides adds to each Application the part of the Space's overrides that applies to it.
func (b *builder) addOverrides() error {
	for i, spec := range ptr.Deref(b.space.Spec.Overrides, nil) {
		if err := b.checkOverride(spec); err != nil {
			return fmt.Errorf("in Space %s, spec.overrides[%d]: %w", b.space.Name, i, err)
		}
		for _, app := range b.result.Applications {
			part := spec.DeepCopy()
			part.Components = slices.DeleteFunc(part.Components, func(change corev1alpha1.ComponentOverride) bool { return !hasComponent(app, change.Name) })
			part.Objects = slices.DeleteFunc(part.Objects, func(change corev1alpha1.ObjectOverride) bool { return !hasObject(app, change) })
			if len(part.Components)+len(part.Objects) > 0 {
				app.Spec.Overrides = append(app.Spec.Overrides, *part)
			}
		}
	}
	return nil
}

func (b *builder) checkOverride(spec corev1alpha1.Override) error {
	for _, change := range spec.Components {
		if !slices.ContainsFunc(b.result.Applications, func(app *corev1alpha1.Application) bool { return hasComponent(app, change.Name) }) {
			return fmt.Errorf("the package has no component %q: correct the name, or remove the entry", change.Name)
		}
	}
	for _, change := range spec.Objects {
		if !slices.ContainsFunc(b.result.Applications, func(app *corev1alpha1.Application) bool { return hasObject(app, change) }) {
			return fmt.Errorf("the package has no plain object %s: correct the name, or remove the entry; the objects of a chart are changed through its values or its property patches",
				override.Describe(change))
		}
	}
	return nil
}

func hasComponent(app *corev1alpha1.Application, name string) bool {
	return slices.ContainsFunc(app.Spec.Components, func(component corev1alpha1.ApplicationComponent) bool { return component.Name == name })
}

func hasObject(app *corev1alpha1.Application, change corev1alpha1.ObjectOverride) bool {
	return slices.ContainsFunc(app.Spec.Components, func(component corev1alpha1.ApplicationComponent) bool { return override.HasObject(component, change) })
}
