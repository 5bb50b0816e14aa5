package directive

import (
	"encoding/json"
	"slices"
	"strings"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/exact"
)

// ComponentOf returns the name of the Component that a fromDependency directive of component refers to. In an
// Application, the name is prefixed with the Application's name, unless dependsOn lists it verbatim, which fullName
// allows.
func ComponentOf(component *corev1alpha1.Component, name string) string {
	app := component.Labels[corev1alpha1.ApplicationLabel]
	if app == "" || !strings.HasPrefix(name, app+"-") && slices.Contains(component.Spec.DependsOn, corev1alpha1.Dependency{Name: name}) {
		return name
	}
	return app + "-" + name
}

// RenameDependencies renames the components in fromDependency directives. Invalid or unaffected properties are returned
// byte for byte.
func RenameDependencies(properties []byte, names map[string]string) []byte {
	var value any
	if !Has(properties) || exact.Decode(properties, &value) != nil || !rename(value, names) {
		return properties
	}
	renamed, _ := json.Marshal(value) // it was just decoded
	return renamed
}

func rename(value any, names map[string]string) (changed bool) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			changed = rename(item, names) || changed
		}
	case map[string]any:
		for _, field := range value {
			changed = rename(field, names) || changed
		}
		d, _, err := parse(value, false)
		name := names[d.name]
		if err != nil || d.from != fromDependency || name == "" {
			return changed
		}
		if long, isLong := value[fromDependency].(map[string]any); isLong {
			long["component"] = name
		} else if strings.Contains(name, ".") { // the short form ends the name at the first dot
			value[fromDependency] = map[string]any{"component": name, "path": d.path}
		} else {
			value[fromDependency] = name + "." + d.path
		}
		return true
	}
	return changed
}
