package release

import (
	"cmp"

	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// SuffixAnnotation on a Space is appended to the names of its package's Applications, so that the variants of one base can share a
// namespace of the hub. The hub sets it on the variants that it creates.
const SuffixAnnotation = "change.wheelwright.dev/application-suffix"

// addSuffix renames the Applications of the package and updates the dependencies between them.
func (b *builder) addSuffix() {
	suffix, renamed := b.space.Annotations[SuffixAnnotation], sets.New[string]()
	for _, app := range b.result.Applications {
		if app.Annotations[manifestset.NameFromSpaceAnnotation] != "true" {
			renamed.Insert(app.Name)
			app.Name += suffix
		}
	}
	for _, app := range b.result.Applications {
		for i, entry := range app.Spec.DependsOn {
			if renamed.Has(entry.Name) && entry.Kind != corev1alpha1.DependencySpace && cmp.Or(entry.Namespace, Namespace(b.space)) == Namespace(b.space) {
				app.Spec.DependsOn[i].Name += suffix
			}
		}
	}
}
