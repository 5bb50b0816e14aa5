package work

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/util/retry"
	workv1 "open-cluster-management.io/api/work/v1"

	"wheelwright.dev/wheelwright/fleet/ocm/internal/mergepatch"
)

// spokeClient accesses objects on the managed cluster by ManifestResourceMeta.
type spokeClient struct{ dynamic.Interface }

func (c spokeClient) resourceFor(object workv1.ManifestResourceMeta) dynamic.ResourceInterface {
	return c.Resource(resourceOf(object)).Namespace(object.Namespace)
}

func (c spokeClient) get(ctx context.Context, object workv1.ManifestResourceMeta) (*unstructured.Unstructured, error) {
	return c.resourceFor(object).Get(ctx, object.Name, metav1.GetOptions{})
}

// setOwner patches the owner references of live if they differ from want. The patch replaces the whole list, so it uses
// optimistic locking and retries on conflict.
func (c spokeClient) setOwner(
	ctx context.Context, object workv1.ManifestResourceMeta, live *unstructured.Unstructured, want ownership,
) (*unstructured.Unstructured, error) {
	stale := false
	err := retry.RetryOnConflict(retry.DefaultBackoff, func() (err error) {
		if stale {
			if live, err = c.get(ctx, object); err != nil {
				return err
			}
		}
		stale = true
		references, changed := mergeOwner(live.GetOwnerReferences(), want)
		if !changed {
			return nil
		}
		patch, err := mergepatch.Metadata(live, "ownerReferences", references)
		if err != nil {
			return err
		}
		live, err = c.resourceFor(object).Patch(ctx, object.Name, types.MergePatchType, patch, metav1.PatchOptions{})
		return err
	})
	return live, err
}
