package apply

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// maxAttempts bounds the retries on conflict for one object.
const maxAttempts = 5

// Removal is the progress of removing tracked objects.
type Removal struct {
	// Gone lists the objects that no longer exist or do not belong to the owner.
	Gone []corev1alpha1.TrackedResource
	// Left lists the remaining objects, each with its cause: a *TerminatingError, an API error, or an earlier deletion
	// that is pending.
	Left Failures
}

// Remove removes the tracked resources of owner in reverse apply order. They are deleted unless they are retained or
// shared. Objects of the same rank and wave are removed concurrently; the next batch starts once they are gone or their
// deletion was denied. An object whose labels do not name owner is left alone and counts as gone.
func (a *Applier) Remove(ctx context.Context, owner object.Owner, resources []corev1alpha1.TrackedResource) Removal {
	var removal Removal
	a = a.forDeletion(owner, resources)
	resources = slices.Clone(resources)
	slices.Reverse(resources)
	for _, batch := range groupAdjacent(resources, batchKeyOf) {
		if removal.Left.blocksRemoval() {
			for _, resource := range batch {
				removal.Left = append(removal.Left, Failure{Key: object.KeyOfTracked(resource), Err: errNotYet})
			}
			continue
		}
		a.removeBatch(ctx, owner, batch, &removal)
	}
	return removal
}

// removeBatch removes independent resources concurrently, and records the results in removal.
func (a *Applier) removeBatch(ctx context.Context, owner object.Owner, resources []corev1alpha1.TrackedResource, removal *Removal) {
	failures := make([]error, len(resources))
	parallelize(len(resources), func(i int) { failures[i] = a.removeObject(ctx, owner, resources[i]) })
	for i, resource := range resources {
		key := object.KeyOfTracked(resource)
		if failures[i] != nil {
			removal.Left = append(removal.Left, Failure{Key: key, Err: failures[i]})
			continue
		}
		a.memory.drop(owner.UID, key)
		removal.Gone = append(removal.Gone, resource)
	}
}

// batchKey identifies the objects that are removed together.
type batchKey struct {
	rank int
	wave int32
}

func batchKeyOf(resource corev1alpha1.TrackedResource) batchKey {
	return batchKey{rank: object.Rank(resource.Group, resource.Kind), wave: resource.Wave}
}

// errNotYet marks an object that waits for an earlier batch.
var errNotYet = fmt.Errorf("is deleted after those")

// removeObject passes a shared object to its next sharer, orphans a retained object, and otherwise deletes it if the
// guard allows. It returns a *TerminatingError if the object lingers, for example because of finalizers.
func (a *Applier) removeObject(ctx context.Context, owner object.Owner, resource corev1alpha1.TrackedResource) error {
	return a.retryRemoval(ctx, resource, func(live *metav1.PartialObjectMetadata) (bool, error) {
		if !object.IsOwnedBy(live.Labels, owner) {
			return true, a.unshare(ctx, owner, live)
		}
		if handed, err := a.handOver(ctx, owner, live); handed || err != nil {
			return true, err
		}
		if resource.Retain {
			_, err := a.patchMetadata(ctx, live, metadataPatch{removeOwner: true})
			return true, err
		}
		return a.deleteUnwanted(ctx, resource, live)
	})
}

// deleteOwned deletes an object if it belongs to owner. It returns the same errors as removeObject.
func (a *Applier) deleteOwned(ctx context.Context, owner object.Owner, resource corev1alpha1.TrackedResource) error {
	return a.retryRemoval(ctx, resource, func(live *metav1.PartialObjectMetadata) (bool, error) {
		if !object.IsOwnedBy(live.Labels, owner) {
			return true, nil
		}
		if err := a.forDeletion(owner, nil).guard.CheckCascade(ctx, object.KeyOfTracked(resource), live); err != nil {
			return false, err
		}
		return false, a.deleteObserved(ctx, live)
	})
}

// retryRemoval reads an object and calls try, retrying on conflict, until try is done or the object is gone or
// terminating.
func (a *Applier) retryRemoval(
	ctx context.Context, resource corev1alpha1.TrackedResource, try func(*metav1.PartialObjectMetadata) (bool, error),
) error {
	for range maxAttempts {
		live, err := a.read(ctx, resource)
		if err != nil {
			return &UnreadableError{Err: err}
		}
		if live == nil {
			return nil
		}
		done, err := try(live)
		switch {
		case apierrors.IsNotFound(err) || err == nil && done:
			return nil
		case err == nil && live.DeletionTimestamp != nil:
			return &TerminatingError{Finalizers: live.Finalizers}
		case awaitsSuccessor(err):
			return err
		case err != nil && !apierrors.IsConflict(err):
			return fmt.Errorf("cannot be deleted: %w", err)
		}
	}
	return fmt.Errorf("it was modified concurrently during all %d attempts to delete it", maxAttempts)
}

// deleteObserved deletes exactly the object that was read, unless it is already terminating.
func (a *Applier) deleteObserved(ctx context.Context, live *metav1.PartialObjectMetadata) error {
	if live.DeletionTimestamp != nil {
		return nil
	}
	// The resource version guarantees that the ownership labels have not changed since the read.
	return a.writer.Delete(ctx, live.DeepCopy(),
		client.Preconditions{UID: &live.UID, ResourceVersion: &live.ResourceVersion},
		client.PropagationPolicy(metav1.DeletePropagationBackground))
}

// read bypasses the cache, because an object that is missing there may only have lost its labels. It returns nil if the
// object or its kind does not exist. The version that the object was applied with may no longer be served.
func (a *Applier) read(ctx context.Context, resource corev1alpha1.TrackedResource) (*metav1.PartialObjectMetadata, error) {
	live, err := a.readWithMapper(ctx, a.spokeClient.RESTMapper(), resource)
	if !isUnserved(err) {
		return live, err
	}
	mapper, err := a.discover()
	if err != nil {
		return nil, err
	}
	live, err = a.readWithMapper(ctx, mapper, resource)
	if meta.IsNoMatchError(err) {
		return nil, nil
	}
	return live, err
}

func (a *Applier) readWithMapper(ctx context.Context, mapper meta.RESTMapper, resource corev1alpha1.TrackedResource) (*metav1.PartialObjectMetadata, error) {
	mapping, err := mapper.RESTMapping(object.KindOfTracked(resource).GroupKind())
	if err != nil {
		return nil, err
	}
	live := &metav1.PartialObjectMetadata{}
	live.SetGroupVersionKind(mapping.GroupVersionKind)
	err = a.spokeReader.Get(ctx, client.ObjectKey{Namespace: resource.Namespace, Name: resource.Name}, live)
	if apierrors.IsNotFound(err) && !isUnserved(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return live, nil
}

// isUnserved reports whether a kind or version is not served. The API server then returns a 404 without a Status.
func isUnserved(err error) bool {
	return meta.IsNoMatchError(err) || apierrors.IsNotFound(err) && apierrors.HasStatusCause(err, metav1.CauseTypeUnexpectedServerResponse)
}
