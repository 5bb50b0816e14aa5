package deploy

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// planVald allows the Space to release the ValdOperatorReleases of the files, if they have any. The API server checks the permission.
func (d *Deployment) planVald(ctx context.Context, space *v1alpha1.Space) {
	if d.Git != nil || space.Spec.Target == nil || space.AllowsVald() {
		return
	}
	isVald := func(object *content.Resource) bool {
		return object.Group() == valdv1.GroupVersion.Group && object.GetKind() == "ValdOperatorRelease"
	}
	// The hub reports files that cannot be built, when they are proposed.
	if set, err := manifestset.Of(ctx, d.Files); err == nil && slices.ContainsFunc(set.Objects, isVald) {
		metav1.SetMetaDataAnnotation(&space.ObjectMeta, v1alpha1.AllowValdAnnotation, "true")
	}
}
