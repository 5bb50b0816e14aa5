package agent

import (
	"unique"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/agent/internal/jobrun"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// trim is a cache transform that drops unused fields and interns definition files: thousands of Components carry
// snapshots of a few definitions.
func trim(cached any) (any, error) {
	object, err := meta.Accessor(cached)
	if err != nil {
		return cached, nil // a tombstone, which the cache handles itself
	}
	object.SetManagedFields(nil)
	if partial, ok := cached.(*metav1.PartialObjectMetadata); ok {
		// ConfigMaps and Secrets are only watched for changes, and an annotation may hold a Secret's full content.
		owner, isJob := partial.Annotations[jobrun.OwnerAnnotation]
		if partial.Annotations = nil; isJob {
			partial.Annotations = map[string]string{jobrun.OwnerAnnotation: owner}
		}
		if partial.Kind != "Node" { // labels identify node pools
			object.SetLabels(nil)
		}
	}
	if component, ok := cached.(*corev1alpha1.Component); ok && component.Spec.DefinitionSnapshot != nil {
		intern(component.Spec.DefinitionSnapshot.Files)
		for _, trait := range component.Spec.DefinitionSnapshot.Traits {
			intern(trait.Files)
		}
		for _, child := range component.Spec.DefinitionSnapshot.Components {
			intern(child.Files)
		}
		for _, step := range component.Spec.DefinitionSnapshot.Steps {
			intern(step.Files)
		}
	}
	return cached, nil
}

func intern(files map[string]string) {
	for name, source := range files {
		files[name] = unique.Make(source).Value()
	}
}
