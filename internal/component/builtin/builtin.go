// Package builtin embeds the component and trait definitions that the hub, the agent and wheel provide without
// installation. Callers use Find or Get as the last fallback, so that a user's definition of the same name wins.
package builtin

import (
	"embed"
	"io/fs"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
)

// Kinds of definitions.
const (
	Component = "component"
	Trait     = "trait"
	// Former holds component definitions from an earlier release. Their files must never change: standalone Components
	// keep them until they are edited, because a different definition would rerun their workflow.
	Former = "former"
)

//go:embed definitions
var files embed.FS

// includes are the files of definitions/include that each definition gets a copy of. Definitions cannot import each other.
var includes = map[string][]string{
	"webservice": {"pod.cue", "deployment.cue"},
	"worker":     {"pod.cue", "deployment.cue"},
	"cron-task":  {"pod.cue"},
	"scaler":     {"workload.cue"},
	"autoscaler": {"workload.cue"},
}

// Names lists the definitions of a kind in alphabetical order.
func Names(kind string) []string {
	entries, _ := files.ReadDir(path.Join("definitions", kind)) // other kinds have no folder
	names := make([]string, len(entries))
	for i, entry := range entries {
		names[i] = entry.Name()
	}
	return names
}

// Find returns a definition, and whether it exists.
func Find(kind, name string) (definition.Trait, bool) {
	if !slices.Contains(Names(kind), name) {
		return definition.Trait{}, false
	}
	found, err := definition.TraitFromDirectory(files, path.Join("definitions", kind, name))
	if err != nil {
		return definition.Trait{}, false
	}
	for _, include := range includes[name] {
		source, err := fs.ReadFile(files, path.Join("definitions/include", include))
		if err != nil {
			return definition.Trait{}, false
		}
		found.Files[include] = string(source)
	}
	return found, true
}

// Get fills a ComponentDefinition or TraitDefinition as a client would, and reports whether the definition exists.
func Get(name string, into runtime.Object) bool {
	switch object := into.(type) {
	case *corev1alpha1.ComponentDefinition:
		if found, ok := Find(Component, name); ok {
			object.Name, object.Spec.DefinitionContent = name, found.Content()
			return true
		}
	case *corev1alpha1.TraitDefinition:
		if found, ok := Find(Trait, name); ok {
			object.Name, object.Spec.TraitContent = name, found.Snapshot(name).TraitContent
			return true
		}
	}
	return false
}

// Summary returns the comment on the first line of a definition's template.cue, or empty.
func Summary(def definition.Definition) string {
	line, _, _ := strings.Cut(def.Files["template.cue"], "\n")
	if comment, ok := strings.CutPrefix(line, "//"); ok {
		return strings.TrimSpace(comment)
	}
	return ""
}
