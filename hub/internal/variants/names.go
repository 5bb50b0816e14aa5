package variants

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/directive"
)

// ComponentName returns the name of the Component on the spoke for a component of an Application.
func ComponentName(app *corev1alpha1.Application, component string) string {
	fullName := ""
	if at := slices.IndexFunc(app.Spec.Components, func(c corev1alpha1.ApplicationComponent) bool { return c.Name == component }); at >= 0 {
		fullName = app.Spec.Components[at].FullName
	}
	return cmp.Or(fullName, app.Name+"-"+component)
}

// shortName returns a component's name on the spoke, as in context.componentName. It is derived from the Component's
// name, so that a rename that keeps fullName changes nothing that is delivered.
func shortName(app *corev1alpha1.Application, component string) string {
	return strings.TrimPrefix(ComponentName(app, component), app.Name+"-")
}

// WithShortNames returns a component whose fromDependency directives use short names.
func WithShortNames(app *corev1alpha1.Application, component corev1alpha1.ApplicationComponent) corev1alpha1.ApplicationComponent {
	renamed := map[string]string{}
	for _, other := range app.Spec.Components {
		if other.FullName != "" && shortName(app, other.Name) != other.Name {
			renamed[other.Name] = shortName(app, other.Name)
		}
	}
	rename := func(properties *runtime.RawExtension) *runtime.RawExtension {
		if properties == nil || len(renamed) == 0 {
			return properties
		}
		return &runtime.RawExtension{Raw: directive.RenameDependencies(properties.Raw, renamed)}
	}
	component.Properties, component.Traits = rename(component.Properties), slices.Clone(component.Traits)
	for i := range component.Traits {
		component.Traits[i].Properties = rename(component.Traits[i].Properties)
	}
	return component
}

// exportSources returns the components whose exports a component reads.
func exportSources(component corev1alpha1.ApplicationComponent) []string {
	names := directive.Dependencies(RawProperties(component.Properties))
	for _, trait := range component.Traits {
		names = append(names, directive.Dependencies(RawProperties(trait.Properties))...)
	}
	return names
}

// readsUnprefixed returns the components whose exports a component reads, and whose fullName lacks the name of the Application. The
// agent finds these through dependsOn.
func readsUnprefixed(app *corev1alpha1.Application, component corev1alpha1.ApplicationComponent) []string {
	if !slices.ContainsFunc(app.Spec.Components, func(c corev1alpha1.ApplicationComponent) bool { return c.FullName != "" }) {
		return nil
	}
	return slices.DeleteFunc(exportSources(component), func(name string) bool { return shortName(app, name) != ComponentName(app, name) })
}

// CheckNames refuses components that the spoke could not tell apart, or could not find.
func CheckNames(app *corev1alpha1.Application) []Problem {
	var problems []Problem
	taken := map[string]string{}
	for _, component := range app.Spec.Components {
		short := shortName(app, component.Name)
		if other, isTaken := taken[short]; isTaken {
			problems = append(problems, Problem{condition.ReasonInvalidProperties, fmt.Sprintf(
				"components %q and %q would both be called %q on the clusters: change the fullName of one", other, component.Name, short)})
		}
		taken[short] = component.Name
		for _, name := range readsUnprefixed(app, component) {
			if !slices.Contains(component.DependsOn, corev1alpha1.Dependency{Name: name}) {
				problems = append(problems, Problem{condition.ReasonUnknownDependency, fmt.Sprintf(
					"component %q reads exports of %q, whose fullName does not start with %q: add it to dependsOn", component.Name, name, app.Name+"-")})
			}
		}
	}
	return problems
}
