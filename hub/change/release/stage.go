package release

import (
	"cmp"

	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// SuffixAnnotation on a Space is appended to the names of its package's Applications, so that the variants of one base can share a
// namespace of the hub. The hub sets it on the variants that it creates.
const SuffixAnnotation = "change.wheelwright.dev/application-suffix"

// addSuffix renames the Applications of the package and updates the dependencies between them.
func (b *builder) addSuffix() {
	suffix := b.space.Annotations[SuffixAnnotation]
	for _, app := range b.result.Applications {
		if app.Annotations[manifestset.NameFromSpaceAnnotation] != "true" {
			app.Name += suffix
		}
	}
	for _, app := range b.result.Applications {
		for i, entry := range app.Spec.DependsOn {
			if b.hasApplication(entry.Name+suffix) && entry.Kind != corev1alpha1.DependencySpace && cmp.Or(entry.Namespace, Namespace(b.space)) == Namespace(b.space) {
				app.Spec.DependsOn[i].Name += suffix
			}
		}
	}
}
