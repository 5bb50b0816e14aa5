package offline

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/internal/packages/mask"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
)

// snapshot is a definitionSource backed by a Component's definition snapshot.
type snapshot struct {
	*corev1alpha1.DefinitionSnapshot
}

func (s snapshot) component(string) (definition.Definition, error) {
	return definition.FromSnapshot(s.DefinitionSnapshot), nil
}

func (s snapshot) trait(typ string) (definition.Trait, error) {
	for _, trait := range s.Traits {
		if trait.Type == typ {
			return definition.FromTraitSnapshot(trait), nil
		}
	}
	return definition.Trait{}, fmt.Errorf("the Component carries no definition of trait %s", typ)
}

// Compare renders two Components from their definition snapshots, and returns a line diff of the objects. file
// optionally has context values, as for Render. If rendering needs the cluster, it returns a diff of the definitions
// along with the error.
func (b *Workbench) Compare(ctx context.Context, before, after *corev1alpha1.Component, file string) ([]string, error) {
	values, err := readMap(ctx, file)
	if err != nil {
		return nil, err
	}
	first, err := b.objectsOf(ctx, before, values)
	if err == nil {
		var second string
		if second, err = b.objectsOf(ctx, after, values); err == nil {
			first, second = mask.Texts(first+"\n", second+"\n")
			first, second = strings.TrimSuffix(first, "\n"), strings.TrimSuffix(second, "\n")
			if !reflect.DeepEqual(before.Spec.DefinitionSnapshot.Steps, after.Spec.DefinitionSnapshot.Steps) {
				first, second = first+stepsOf(before), second+stepsOf(after)
			}
			return Difference(strings.Split(first, "\n"), strings.Split(second, "\n")), nil
		}
	}
	oldYAML, marshalErr := yaml.Marshal(before.Spec.DefinitionSnapshot)
	if marshalErr != nil {
		return nil, marshalErr
	}
	newYAML, marshalErr := yaml.Marshal(after.Spec.DefinitionSnapshot)
	if marshalErr != nil {
		return nil, marshalErr
	}
	return Difference(strings.Split(string(oldYAML), "\n"), strings.Split(string(newYAML), "\n")), err
}

// stepsOf returns the source of a Component's step definitions, which the rendered objects do not reflect.
func stepsOf(component *corev1alpha1.Component) string {
	var text strings.Builder
	for _, step := range component.Spec.DefinitionSnapshot.Steps {
		for _, file := range slices.Sorted(maps.Keys(step.Files)) {
			fmt.Fprintf(&text, "\n--- # WorkflowStepDefinition %s, %s\n%s", step.Name, file, step.Files[file])
		}
	}
	return text.String()
}

// objectsOf returns the rendered objects as YAML.
func (b *Workbench) objectsOf(ctx context.Context, component *corev1alpha1.Component, values map[string]any) (string, error) {
	work, err := newWork(snapshot{component.Spec.DefinitionSnapshot}, component, "", values)
	if err != nil {
		return "", err
	}
	rendering, err := b.evaluator.Render(ctx, work)
	if err != nil {
		return "", err
	}
	var text strings.Builder
	for _, object := range rendering.Objects {
		content, err := yaml.Marshal(object.Object.Object)
		if err != nil {
			return "", err
		}
		fmt.Fprintf(&text, "---\n%s", content)
	}
	return strings.TrimSuffix(text.String(), "\n"), nil
}
