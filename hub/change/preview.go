package change

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/change/internal/hubtarget"
	"wheelwright.dev/wheelwright/hub/internal/stages"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// PreviewVariants returns the variants that the hub would create or update for the stages of a base, given the Spaces of its namespace.
// problems explain why a stage gets none, and notes describe pending steps.
func PreviewVariants(base *changev1alpha1.Space, spaces []changev1alpha1.Space) (written []*changev1alpha1.Space, problems, notes []string) {
	return stages.Preview(base, spaces)
}

// PreviewApply returns the object as a Space with target.hub would apply it, or the reason for skipping it. live may be
// nil.
func PreviewApply(space client.ObjectKey, live, declared *unstructured.Unstructured) (next *unstructured.Unstructured, obstacle string) {
	return hubtarget.PreviewApply(space, live, declared)
}

// PreviewRemovals names the objects that a Space with target.hub has applied and no longer declares, if it keeps them or needs a
// confirmation. It deletes the others immediately.
func PreviewRemovals(
	ctx context.Context, hubReader client.Reader, space *changev1alpha1.Space, applied, declared []*unstructured.Unstructured,
) (kept, unconfirmed []string, err error) {
	return hubtarget.PreviewRemovals(ctx, hubReader, space, applied, declared)
}
