package requirements

import (
	"slices"

	"wheelwright.dev/wheelwright/internal/component/rawmanifests"
	"wheelwright.dev/wheelwright/internal/platform/capability"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/directive"
)

// Of returns the capabilities that an agent needs to process a Component.
func Of(spec *corev1alpha1.ComponentSpec) []string {
	required := requiredByTraits(spec.DefinitionSnapshot)
	if spec.Content != nil {
		required = append(required, capability.Chunks)
	}
	if needsHelm(spec.DefinitionSnapshot) {
		required = append(required, capability.Helm)
	}
	required = append(required, requiredByHelmProperties(spec)...)
	if len(spec.IgnoreFields) > 0 && !slices.Contains(required, capability.IgnoreFields) {
		required = append(required, capability.IgnoreFields)
	}
	if spec.DefinitionSnapshot != nil && len(spec.DefinitionSnapshot.Steps) > 0 {
		required = append(required, capability.Steps)
	}
	isTyped := func(trait corev1alpha1.ComponentTrait) bool {
		return directive.HasTypedSource(corev1alpha1.Raw(trait.Properties))
	}
	if directive.HasTypedSource(corev1alpha1.Raw(spec.Properties)) || slices.ContainsFunc(spec.Traits, isTyped) {
		required = append(required, capability.TypedSources)
	}
	if spec.DefinitionSnapshot != nil && spec.DefinitionSnapshot.Files["template.cue"] == rawmanifests.HooksTemplate {
		required = append(required, capability.JobManifests)
	}
	if len(spec.Secrets) > 0 {
		required = append(required, capability.Secrets)
	}
	if spec.DeletionProtection {
		required = append(required, capability.DeletionProtection)
	}
	if len(spec.HealthRules) > 0 {
		required = append(required, capability.HealthRules)
	}
	return required
}
