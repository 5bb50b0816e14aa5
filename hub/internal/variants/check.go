package variants

import (
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/runtime"

	"wheelwright.dev/wheelwright/internal/component/rawmanifests"
	"wheelwright.dev/wheelwright/internal/protocol/chunk"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/evaluate"
)

// Checker runs the cluster-independent validation of a component. It returns the same errors as
// evaluate.Evaluator.Check.
type Checker interface {
	Check(ctx context.Context, work evaluate.Work) error
}

// checkComponent checks a component with the same evaluation that the spokes render with, so that what the hub accepts a
// spoke accepts too.
func checkComponent(ctx context.Context, app *corev1alpha1.Application, component corev1alpha1.ApplicationComponent, defs Definitions, checker Checker) error {
	open := &openProperties{}
	work := evaluate.Work{Type: component.Type, Definition: defs.Components[component.Type]}
	work.Context.Namespace, work.Context.Name = app.Namespace, ComponentName(app, component.Name)
	inline, err := inlineProperties(component, work.Definition)
	if err != nil {
		return err
	}
	if work.Properties, err = open.strip(inline); err != nil {
		return err
	}
	for _, trait := range component.Traits {
		properties, err := open.strip(RawProperties(trait.Properties))
		if err != nil {
			return err
		}
		work.Traits = append(work.Traits, evaluate.Trait{Type: trait.Type, Definition: defs.Traits[trait.Type], Properties: properties})
	}
	err = checker.Check(ctx, work)
	if propertiesErr := (*evaluate.PropertiesError)(nil); errors.As(err, &propertiesErr) {
		return open.withoutOpen(propertiesErr.Err)
	}
	return err
}

// RawProperties returns the JSON of properties, which may be nil.
func RawProperties(properties *runtime.RawExtension) []byte {
	if properties == nil {
		return nil
	}
	return properties.Raw
}

// inlineProperties checks how a component uses stored content, and returns the properties that its definition gets.
func inlineProperties(component corev1alpha1.ApplicationComponent, def definition.Definition) ([]byte, error) {
	properties := RawProperties(component.Properties)
	isStored, hasObjects := false, component.Content != nil && component.Content.Format == corev1alpha1.ContentObjects
	if def.Files["template.cue"] == rawmanifests.Template {
		properties, isStored = rawmanifests.Inline(properties)
	}
	switch {
	case isStored && !hasObjects:
		return nil, errors.New("its objects are stored in chunks, but the field content is missing: update the hub's CRDs, and the client that wrote the Application")
	case hasObjects && (!isStored || len(component.Traits) > 0):
		return nil, errors.New("stored objects are applied unchanged, so the type, properties and traits cannot be edited: change the package instead")
	case component.Content != nil:
		return properties, chunk.CheckSize(component.Content.Size)
	}
	return properties, nil
}
