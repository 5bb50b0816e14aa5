package vald

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/dispatch"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// Signer re-signs works with their existing content. Package ocm implements it.
type Signer interface {
	Resign(ctx context.Context, owner dispatch.Owner, contentOf func(*unstructured.Unstructured) (*dispatch.Content, error)) error
}

// resign re-signs the releases that clusters keep, so that they do not block a key rotation. A cluster keeps its
// release while the spec is invalid, before the rollout reaches it, and after it leaves the spec.
//
// Earlier specs are not stored, so the ValdRelease comes from its work. That is safe because only its Observation is
// signed, a read-only query for whether the ValdRelease is deployed.
func (r *Reconciler) resign(ctx context.Context, vor *valdv1.ValdOperatorRelease) error {
	if r.signer == nil {
		return nil
	}
	return r.signer.Resign(ctx, ownerOf(vor), func(object *unstructured.Unstructured) (*dispatch.Content, error) {
		if object.GroupVersionKind() != valdv1.GroupVersion.WithKind("ValdRelease") || object.GetNamespace() != vor.Namespace {
			return nil, fmt.Errorf("it carries no ValdRelease of namespace %s: correct the spec, so that the hub writes it again", vor.Namespace)
		}
		return dispatch.NewObservedContent(object, releaseResource, vor.Namespace)
	})
}
