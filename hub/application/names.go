package application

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

// componentName is the name of the Component on the spoke for a component of an Application.
func componentName(app *corev1alpha1.Application, component string) string {
	fullName := ""
	if at := slices.IndexFunc(app.Spec.Components, func(one corev1alpha1.ApplicationComponent) bool { return one.Name == component }); at >= 0 {
		fullName = app.Spec.Components[at].FullName
	}
	return cmp.Or(fullName, app.Name+"-"+component)
}

// shortName is what the spoke calls a component, as in context.componentName. It follows from the Component's name, so that a rename
// which keeps fullName changes nothing that is delivered.
func shortName(app *corev1alpha1.Application, component string) string {
	return strings.TrimPrefix(componentName(app, component), app.Name+"-")
}

// withShortNames returns a component whose fromDependency directives use short names.
func withShortNames(app *corev1alpha1.Application, component corev1alpha1.ApplicationComponent) corev1alpha1.ApplicationComponent {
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

// takenFrom returns the components whose exports a component reads.
func takenFrom(component corev1alpha1.ApplicationComponent) []string {
	names := directive.Dependencies(rawProperties(component.Properties))
	for _, trait := range component.Traits {
		names = append(names, directive.Dependencies(rawProperties(trait.Properties))...)
	}
	return names
}

// readsUnprefixed returns the components whose exports a component reads, and whose fullName lacks the name of the Application. The
// agent finds these through dependsOn.
func readsUnprefixed(app *corev1alpha1.Application, component corev1alpha1.ApplicationComponent) []string {
	if !slices.ContainsFunc(app.Spec.Components, func(one corev1alpha1.ApplicationComponent) bool { return one.FullName != "" }) {
		return nil
	}
	return slices.DeleteFunc(takenFrom(component), func(name string) bool { return shortName(app, name) != componentName(app, name) })
}

// checkNames refuses components that the spoke could not tell apart, or could not find.
func checkNames(app *corev1alpha1.Application) []problem {
	var problems []problem
	taken := map[string]string{}
	for _, component := range app.Spec.Components {
		short := shortName(app, component.Name)
		if other, isTaken := taken[short]; isTaken {
			problems = append(problems, problem{condition.ReasonInvalidProperties, fmt.Sprintf(
				"components %q and %q would both be called %q on the clusters: change the fullName of one", other, component.Name, short)})
		}
		taken[short] = component.Name
		for _, name := range readsUnprefixed(app, component) {
			if !slices.Contains(component.DependsOn, corev1alpha1.Dependency{Name: name}) {
				problems = append(problems, problem{condition.ReasonUnknownDependency, fmt.Sprintf(
					"component %q reads exports of %q, whose fullName does not start with %q: add it to dependsOn", component.Name, name, app.Name+"-")})
			}
		}
	}
	return problems
}

// renamed returns the locks with the new names of the components that kept their Component.
func (l locks) renamed(before, after *corev1alpha1.Application) locks {
	names := map[string]string{}
	for _, component := range after.Spec.Components {
		names[componentName(after, component.Name)] = component.Name
	}
	rename := func(all []corev1alpha1.DefinitionLock) []corev1alpha1.DefinitionLock {
		all = slices.Clone(all)
		for i, lock := range all {
			all[i].Components = nil
			for _, name := range lock.Components {
				if name = names[componentName(before, name)]; name != "" {
					all[i].Components = append(all[i].Components, name)
				}
			}
		}
		return all
	}
	return locks{rename(l.components), rename(l.traits), rename(l.steps), rename(l.healthRules)}
}
