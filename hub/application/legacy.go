package application

import (
	"slices"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// setDeprecatedFields serves two fields under the names that they had in the first release.
func setDeprecatedFields(status *corev1alpha1.ApplicationStatus) {
	status.Offenders, status.Counts.Owed = status.UnhealthyComponents, status.Counts.Retained
}

// withLegacyComponents completes the locks of the first release, which named no components and held for all of them. Otherwise an upgrade
// of the hub would roll out every definition that was edited since it was locked.
func (l locks) withLegacyComponents(app *corev1alpha1.Application) locks {
	complete := func(all []corev1alpha1.DefinitionLock) []corev1alpha1.DefinitionLock {
		all = slices.Clone(all)
		for i := range all {
			if len(all[i].Components) == 0 {
				for _, component := range app.Spec.Components {
					all[i].Components = append(all[i].Components, component.Name)
				}
			}
		}
		return all
	}
	return locks{complete(l.components), complete(l.traits), l.steps, l.healthRules}
}
