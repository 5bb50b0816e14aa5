package variants

import (
	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// ProtectedAnnotation marks a work that was written with deletion protection at some time. Without such works, former revisions need not be
// built twice.
const ProtectedAnnotation = "core.wheelwright.dev/deletion-protection"

// IsProtected reports whether an Application has deletion protection.
func IsProtected(app *corev1alpha1.Application) bool {
	return ptr.Deref(app.Spec.DeletionProtection, false)
}

// Objects returns the components as rollout objects. Components that are missing from built have no content.
func Objects(app *corev1alpha1.Application, built map[string]*dispatch.Content) []rollout.Object {
	objects := make([]rollout.Object, 0, len(app.Spec.Components))
	for _, component := range app.Spec.Components {
		object := rollout.Object{Name: component.Name, Content: built[component.Name]}
		if IsProtected(app) {
			object.Annotations = map[string]string{ProtectedAnnotation: "true"}
		}
		for _, dependency := range component.DependsOn {
			object.DependsOn = append(object.DependsOn, dependency.Name)
		}
		objects = append(objects, object)
	}
	return objects
}
