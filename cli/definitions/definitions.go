package definitions

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/offline"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/definition"
)

// Definition kinds, in apply order. KubeVela uses the same names.
const (
	componentKind = "ComponentDefinition"
	traitKind     = "TraitDefinition"
	stepKind      = "WorkflowStepDefinition"
)

// soleFile is the file name used for a single-file definition. Its own name may contain dots, which the API does not
// allow in file names.
const soleFile = "template.cue"

// Definition is the content of a definition object.
type Definition struct {
	// Kind and Name of the object.
	Kind, Name string
	// Place is the path within the source folder, or empty if it was read from a cluster.
	Place string
	// Content has Phase and AppliesTo only for traits.
	Content corev1alpha1.TraitContent
}

// Read loads the definitions of a folder, sorted by kind and name. If any is invalid, it returns all problems and no
// definitions. It returns an error if the folder is unreadable or has no definitions.
func Read(ctx context.Context, bench *offline.Workbench, dir string) ([]Definition, []cue.Problem, error) {
	entries, problems, err := bench.Load(ctx, dir)
	if err != nil || len(problems) > 0 {
		return nil, problems, err
	}
	if len(entries) == 0 {
		return nil, nil, fmt.Errorf("there are no definitions in %s: expected component/<name>/*.cue, trait/<name>/*.cue or step/<name>/*.cue", dir)
	}
	var defs []Definition
	for _, entry := range entries {
		defs = append(defs, fromEntry(entry))
	}
	slices.SortFunc(defs, compare)
	return defs, nil, nil
}

func fromEntry(entry offline.Entry) Definition {
	content := entry.Snapshot(entry.Name).TraitContent
	if strings.HasSuffix(entry.Place, ".cue") {
		for _, source := range entry.Files {
			content.Files = map[string]string{soleFile: source}
		}
	}
	return Definition{Kind: kindForFolder(entry.Kind), Name: entry.Name, Place: entry.Place, Content: content}
}

// kindForFolder returns the kind of the definitions in a folder.
func kindForFolder(folder string) string {
	switch folder {
	case "component":
		return componentKind
	case "trait":
		return traitKind
	}
	return stepKind
}

// compare orders alphabetically by kind and name.
func compare(a, b Definition) int {
	return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
}

// object returns the object to apply.
func (d Definition) object() client.Object {
	typ := metav1.TypeMeta{APIVersion: corev1alpha1.GroupVersion.String(), Kind: d.Kind}
	meta := metav1.ObjectMeta{Name: d.Name}
	switch d.Kind {
	case componentKind:
		return &corev1alpha1.ComponentDefinition{TypeMeta: typ, ObjectMeta: meta,
			Spec: corev1alpha1.ComponentDefinitionSpec{DefinitionContent: d.Content.DefinitionContent}}
	case traitKind:
		return &corev1alpha1.TraitDefinition{TypeMeta: typ, ObjectMeta: meta,
			Spec: corev1alpha1.TraitDefinitionSpec{TraitContent: d.Content}}
	}
	return &corev1alpha1.WorkflowStepDefinition{TypeMeta: typ, ObjectMeta: meta,
		Spec: corev1alpha1.WorkflowStepDefinitionSpec{DefinitionContent: d.Content.DefinitionContent}}
}

// fromObject converts a live object to a Definition.
func fromObject(object client.Object) Definition {
	def := Definition{Name: object.GetName()}
	switch object := object.(type) {
	case *corev1alpha1.ComponentDefinition:
		def.Kind, def.Content.DefinitionContent = componentKind, object.Spec.DefinitionContent
	case *corev1alpha1.TraitDefinition:
		def.Kind, def.Content = traitKind, object.Spec.TraitContent
	case *corev1alpha1.WorkflowStepDefinition:
		def.Kind, def.Content.DefinitionContent = stepKind, object.Spec.DefinitionContent
	}
	def.Content.APIVersion = cmp.Or(def.Content.APIVersion, definition.DefaultAPIVersion)
	return def
}

// equal reports whether two definitions have the same content, ignoring the order of appliesTo.
func (d Definition) equal(other Definition) bool {
	return len(differingParts(d, other)) == 0
}
