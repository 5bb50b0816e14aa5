package vald

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"wheelwright.dev/wheelwright/dispatch"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

// Signer signs works again with the content that they have. Package ocm implements it.
type Signer interface {
	Resign(ctx context.Context, owner dispatch.Owner, contentOf func(*unstructured.Unstructured) (*dispatch.Content, error)) error
}

// resign signs again what clusters keep because the spec is invalid, the rollout has not reached them, or they have left the spec, so that a key
// rotation does not wait for it. Earlier specs are not stored, so the ValdRelease comes from its work. That is safe because only its Observation is
// signed, which asks whether that ValdRelease is deployed and changes nothing.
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
