package release

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"wheelwright.dev/wheelwright/hub/application"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/component/rawmanifests"
	"wheelwright.dev/wheelwright/internal/component/retain"
	"wheelwright.dev/wheelwright/internal/packages/syncorder"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// manifestsType is the component type for plain objects. It has no health expression, so each object is assessed by its
// kind.
const manifestsType = rawmanifests.Type

// revisionAnnotation on a hook Job identifies what the package delivers. It is part of the properties, so each revision runs the workflow once.
const revisionAnnotation = "change.wheelwright.dev/hook-revision"

func manifestsName(space *changev1alpha1.Space) string { return space.Name + "-manifests" }

// wrap builds an Application from plain objects, so that they are delivered, assessed and removed like everything else.
// Each step becomes a component.
func (b *builder) wrap(name string, steps []syncorder.Step) (*corev1alpha1.Application, error) {
	app := b.newApplication(name, "", "", nil)
	app.Spec.Components, app.Spec.Definitions = nil, &corev1alpha1.OwnDefinitions{}
	entries := make([][]json.RawMessage, len(steps))
	for i, step := range steps {
		var err error
		if entries[i], err = b.entriesOf(step); err != nil {
			return nil, err
		}
		addStep(app, step.Position, rawmanifests.Encode(entries[i]))
	}
	if fits, err := application.FitsInline(app); fits || err != nil {
		return app, err
	}
	for i, step := range steps {
		if step.Jobs { // a workflow reads only properties
			continue
		}
		if err := b.storeObjects(app, &app.Spec.Components[i], entries[i]); err != nil {
			return nil, err
		}
	}
	return app, nil
}

// addStep adds a component that depends on all earlier ones, and its definition.
func addStep(app *corev1alpha1.Application, step syncorder.Position, properties []byte) {
	component, template := corev1alpha1.ApplicationComponent{Name: step.Name(), Type: manifestsType, Properties: &runtime.RawExtension{Raw: properties}}, rawmanifests.Template
	if step.Jobs {
		component.Type, template = rawmanifests.HooksType, rawmanifests.HooksTemplate
	}
	if full := app.Name + "-" + component.Name; len(full) > 63 {
		component.FullName = fmt.Sprintf("%s-%.4x", strings.TrimRight(full[:54], "-."), sha256.Sum256([]byte(full)))
	}
	for _, earlier := range app.Spec.Components {
		component.DependsOn = append(component.DependsOn, corev1alpha1.Dependency{Name: earlier.Name})
	}
	app.Spec.Components = append(app.Spec.Components, component)
	if own := &app.Spec.Definitions.Components; !slices.ContainsFunc(*own, func(def corev1alpha1.OwnDefinition) bool { return def.Name == component.Type }) {
		definition := corev1alpha1.OwnDefinition{Name: component.Type}
		definition.Files = map[string]string{"template.cue": template}
		*own = append(*own, definition)
	}
}

// entriesOf encodes the objects of a step.
func (b *builder) entriesOf(step syncorder.Step) ([]json.RawMessage, error) {
	entries, taken := make([]json.RawMessage, len(step.Objects)), map[string]int{}
	for i, resource := range step.Objects {
		fields, err := resource.Map()
		if err != nil {
			return nil, fmt.Errorf("%s: %w", resource.Place(), err)
		}
		trimMetadata(fields)
		name, object := outputName(resource), &unstructured.Unstructured{Object: fields}
		switch {
		case step.Jobs:
			name = stepName(resource, taken)
			err = annotate(object, revisionAnnotation, b.digest)
		case b.ordered && retain.Is(object): // older agents know only this annotation
			err = annotate(object, corev1alpha1.GCStrategyAnnotation, corev1alpha1.GCRetain)
		}
		if err == nil {
			entries[i], err = json.Marshal(rawmanifests.Entry{Name: name, Value: fields})
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", resource.Place(), err)
		}
	}
	return entries, nil
}

// annotate sets an annotation. It preserves annotations whose values are directives rather than strings.
func annotate(object *unstructured.Unstructured, name, value string) error {
	return unstructured.SetNestedField(object.Object, value, "metadata", "annotations", name)
}

// stepName derives a unique workflow step name from a Job's name. Jobs in different namespaces can share a name.
func stepName(job *content.Resource, taken map[string]int) string {
	name := strings.Trim(cmp.Or(job.GetName(), job.GeneratedName()), "-.")
	if taken[name]++; taken[name] > 1 {
		return fmt.Sprintf("%s-%d", name, taken[name])
	}
	return name
}

// outputName returns a name that is stable for the object's identity, and valid as a label value.
func outputName(resource *content.Resource) string {
	sum := sha256.Sum256([]byte(resource.Identity()))
	kind := strings.ToLower(resource.GetKind())
	return fmt.Sprintf("%s-%x", kind[:min(len(kind), 40)], sum[:8])
}
