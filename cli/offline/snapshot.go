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

// snapshot finds the definitions that a Component carries.
type snapshot struct {
	*corev1alpha1.DefinitionSnapshot
}

func (s snapshot) component(string) (definition.Definition, error) {
	return definition.FromSnapshot(s.DefinitionSnapshot), nil
}

func (s snapshot) trait(typ string) (definition.Trait, error) {
	for _, one := range s.Traits {
		if one.Type == typ {
			return definition.FromTraitSnapshot(one), nil
		}
	}
	return definition.Trait{}, fmt.Errorf("the Component carries no definition of trait %s", typ)
}

// Compare renders a Component with the definitions that it carries, before and after, and gives the difference of the objects line by line.
// The file has values for the context, as that of Render; its name may be empty. Where the Component cannot be rendered without its
// cluster, the difference is that of the definitions, and the error says why.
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
	was, wrong := yaml.Marshal(before.Spec.DefinitionSnapshot)
	if wrong != nil {
		return nil, wrong
	}
	is, wrong := yaml.Marshal(after.Spec.DefinitionSnapshot)
	if wrong != nil {
		return nil, wrong
	}
	return Difference(strings.Split(string(was), "\n"), strings.Split(string(is), "\n")), err
}

// stepsOf is the source of the workflow steps that a Component carries, which renders no objects.
func stepsOf(component *corev1alpha1.Component) string {
	var text strings.Builder
	for _, step := range component.Spec.DefinitionSnapshot.Steps {
		for _, file := range slices.Sorted(maps.Keys(step.Files)) {
			fmt.Fprintf(&text, "\n--- # WorkflowStepDefinition %s, %s\n%s", step.Name, file, step.Files[file])
		}
	}
	return text.String()
}

// objectsOf is the YAML of what a Component renders.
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
