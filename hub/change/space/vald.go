package space

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/release"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// admitVald refuses a ValdOperatorRelease if it would exceed the permissions of the Space's author. The author can create Applications in
// the target namespace, and these can deliver anything unless the hub restricts them to a ServiceAccount.
func (r *Reconciler) admitVald(ctx context.Context, space *changev1alpha1.Space) error {
	if !r.restrictsApplications || space.AllowsVald() {
		return nil
	}
	namespace := &metav1.PartialObjectMetadata{}
	namespace.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Namespace"))
	if err := r.hubClient.Get(ctx, client.ObjectKey{Name: release.Namespace(space)}, namespace); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("reading namespace %s: %w", release.Namespace(space), err)
	}
	if namespace.Labels[corev1alpha1.AgentRightsLabel] == "true" {
		return nil
	}
	return &refusal{fmt.Errorf("the package has a ValdOperatorRelease: a user who can create those in namespace %s must annotate Space %s with %s=true",
		release.Namespace(space), space.Name, changev1alpha1.AllowValdAnnotation)}
}
