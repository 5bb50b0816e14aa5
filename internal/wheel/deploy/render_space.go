package deploy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// RenderSpace emits what a Space that follows git delivers from a checkout of its repository.
func (r *Renderer) RenderSpace(ctx context.Context, checkout string, space *changev1alpha1.Space) error {
	git, overrides := space.Spec.Git, ptr.Deref(space.Spec.Overrides, nil)
	switch {
	case git == nil || space.Spec.Target == nil || space.TargetsHub():
		return errors.New("it needs spec.git, and clusters in spec.target: render a stage with --path, and the hub's objects with --hub")
	case slices.ContainsFunc(overrides, func(override corev1alpha1.Override) bool { return len(override.Objects) > 0 }):
		return errors.New("it has overrides of objects, which only the hub applies: use wheel diff")
	}
	source := Source{
		Path: filepath.Join(checkout, filepath.Clean("/"+git.Directory)), Parts: []manifestset.Part{manifestset.PartOf(space)},
		root: checkout, helm: git.Helm, build: git.Build,
	}
	folder, err := source.Read(ctx, space.Name)
	if err != nil {
		return err
	}
	renderer := *r
	renderer.Part, renderer.overrides, renderer.Options.Namespace = source.Parts[0], overrides, cmp.Or(space.Spec.TargetNamespace, space.Namespace, r.Options.Namespace)
	return renderer.Render(ctx, space.Name, folder)
}

// addOverrides adds a Space's overrides to the Applications that have their components.
func addOverrides(apps []*corev1alpha1.Application, overrides []corev1alpha1.Override) error {
	for _, override := range overrides {
		for _, change := range override.Components {
			i := slices.IndexFunc(apps, func(app *corev1alpha1.Application) bool {
				return slices.ContainsFunc(app.Spec.Components, func(component corev1alpha1.ApplicationComponent) bool { return component.Name == change.Name })
			})
			if i < 0 {
				return fmt.Errorf("spec.overrides names the component %q, which the package does not have", change.Name)
			}
			override.Components = []corev1alpha1.ComponentOverride{change}
			apps[i].Spec.Overrides = append(apps[i].Spec.Overrides, override)
		}
	}
	return nil
}
