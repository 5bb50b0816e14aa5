package definition

import (
	"maps"
	"slices"
	"strings"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// DefaultAPIVersion is the default API line of a definition.
const DefaultAPIVersion = "v1"

// testSuffix marks a definition's test files, which are not rendered.
const testSuffix = "_test.cue"

// Definition is a component definition, wherever it was read from.
type Definition struct {
	// Name of the definition, as shown in error positions.
	Name string
	// APIVersion is the definition's own API line, such as v1.
	APIVersion string
	// Version is informational only.
	Version string
	// Files holds the CUE files by name.
	Files map[string]string
}

// FromObject reads the definition that a ComponentDefinition holds.
func FromObject(object *corev1alpha1.ComponentDefinition) Definition {
	return fromContent(object.Name, object.Spec.DefinitionContent)
}

// FromOwn reads a definition that is inlined in an Application.
func FromOwn(own corev1alpha1.OwnDefinition) Definition {
	return fromContent(own.Name, own.DefinitionContent)
}

// FromStepObject reads the definition that a WorkflowStepDefinition holds.
func FromStepObject(object *corev1alpha1.WorkflowStepDefinition) Definition {
	return fromContent(object.Name, object.Spec.DefinitionContent)
}

// FromSnapshot reads the definition that the hub sent along with a Component.
func FromSnapshot(snapshot *corev1alpha1.DefinitionSnapshot) Definition {
	return fromContent(snapshot.Name, snapshot.DefinitionContent)
}

// Snapshot returns a deep copy of d for the hub to send with a Component.
func (d Definition) Snapshot() *corev1alpha1.DefinitionSnapshot {
	return &corev1alpha1.DefinitionSnapshot{Name: d.Name, DefinitionContent: d.Content()}
}

// ComponentSnapshot is like Snapshot, for the definition of a nested component type.
func (d Definition) ComponentSnapshot(typ string) corev1alpha1.ComponentSnapshot {
	return corev1alpha1.ComponentSnapshot{Type: typ, Name: d.Name, DefinitionContent: d.Content()}
}

// Content returns a deep copy of d without its name, as stored in API objects.
func (d Definition) Content() corev1alpha1.DefinitionContent {
	return corev1alpha1.DefinitionContent{Files: maps.Clone(d.Files), APIVersion: d.APIVersion, Version: d.Version}
}

// FileNames lists the files in a stable order.
func (d Definition) FileNames() []string {
	return slices.Sorted(maps.Keys(d.Files))
}

func fromContent(name string, content corev1alpha1.DefinitionContent) Definition {
	files := make(map[string]string, len(content.Files))
	for file, source := range content.Files {
		if !strings.HasSuffix(file, testSuffix) {
			files[file] = source
		}
	}
	line := content.APIVersion
	if line == "" {
		line = DefaultAPIVersion
	}
	return Definition{Name: name, APIVersion: line, Version: content.Version, Files: files}
}
