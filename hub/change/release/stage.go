package release

import (
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// SuffixAnnotation on a Space is appended to the names of its package's Applications, so that the variants of one base can share a
// namespace of the hub. The hub sets it on the variants that it creates.
const SuffixAnnotation = "change.wheelwright.dev/application-suffix"

// addSuffix renames an Application of the package.
func (b *builder) addSuffix(app *corev1alpha1.Application) {
	app.Name += b.space.Annotations[SuffixAnnotation]
}
