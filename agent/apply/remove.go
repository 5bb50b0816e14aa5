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

// removeTries bounds how often the removal of one object is tried again because somebody else wrote to it meanwhile.
const removeTries = 5

// Removal is how far the removal of recorded objects has come.
type Removal struct {
	// Gone are those that are not on the cluster any more, or not owner's, or not any more.
	Gone []corev1alpha1.TrackedResource
	// Left are those that are still there, each with what it waits for: a *TerminatingError, a failure of the API server, or that
	// others go first.
	Left Failures
}

// Remove lets go of recorded resources of owner, those that were applied last first: they are deleted, unless they are
// retained or shared. Objects of one rank and wave go together, and the next ones once they are really gone, or are left because
// a right is missing. An object whose labels do not name owner, or not any more, is left alone and counts as gone.
func (a *Applier) Remove(ctx context.Context, owner object.Owner, resources []corev1alpha1.TrackedResource) Removal {
	var removal Removal
	a = a.deleting(owner, resources)
	resources = slices.Clone(resources)
	slices.Reverse(resources)
	for _, equals := range adjacent(resources, placeOf) {
		if removal.Left.hold() {
			for _, resource := range equals {
				removal.Left = append(removal.Left, Failure{Key: object.KeyOfTracked(resource), Err: errNotYet})
			}
			continue
		}
		a.removeTogether(ctx, owner, equals, &removal)
	}
	return removal
}

// removeTogether lets go of resources that need nothing of each other, and notes what became of each.
func (a *Applier) removeTogether(ctx context.Context, owner object.Owner, resources []corev1alpha1.TrackedResource, removal *Removal) {
	failures := make([]error, len(resources))
	together(len(resources), func(i int) { failures[i] = a.letGo(ctx, owner, resources[i]) })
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

// place is that of an object in the order of removing. Objects of one place go together.
type place struct {
	rank int
	wave int32
}

func placeOf(resource corev1alpha1.TrackedResource) place {
	return place{rank: object.Rank(resource.Group, resource.Kind), wave: resource.Wave}
}

// errNotYet is why an object is not deleted that others still need.
var errNotYet = fmt.Errorf("is deleted after those")

// letGo ends what owner has of one object: to its other sharers it goes over, one that is retained becomes nobody's, and any
// other is deleted if the guard allows it. The error is a *TerminatingError for an object that is not gone at once, as one with finalizers.
func (a *Applier) letGo(ctx context.Context, owner object.Owner, resource corev1alpha1.TrackedResource) error {
	return a.end(ctx, resource, func(live *metav1.PartialObjectMetadata) (bool, error) {
		if !object.IsOwnedBy(live.Labels, owner) {
			return true, a.leave(ctx, owner, live)
		}
		if handed, err := a.handOver(ctx, owner, live); handed || err != nil {
			return true, err
		}
		if resource.Retain {
			_, err := a.patchMetadata(ctx, live, metadata{removeOwner: true})
			return true, err
		}
		return a.deleteUnwanted(ctx, resource, live)
	})
}

// deleteOwned deletes one object, if it is owner's, and fails as letGo does.
func (a *Applier) deleteOwned(ctx context.Context, owner object.Owner, resource corev1alpha1.TrackedResource) error {
	return a.end(ctx, resource, func(live *metav1.PartialObjectMetadata) (bool, error) {
		if !object.IsOwnedBy(live.Labels, owner) {
			return true, nil
		}
		if err := a.deleting(owner, nil).guard.CheckCascade(ctx, object.KeyOfTracked(resource), live); err != nil {
			return false, err
		}
		return false, a.deleteSeen(ctx, live)
	})
}

// end reads an object and has try do something about it, again where somebody else wrote to it meanwhile, until try is done, or
// the object is gone or going.
func (a *Applier) end(
	ctx context.Context, resource corev1alpha1.TrackedResource, try func(*metav1.PartialObjectMetadata) (bool, error),
) error {
	for range removeTries {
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
	return fmt.Errorf("others changed it during each of the %d tries to delete it", removeTries)
}

// deleteSeen deletes the object that was read, unless that was done before.
func (a *Applier) deleteSeen(ctx context.Context, live *metav1.PartialObjectMetadata) error {
	if live.DeletionTimestamp != nil {
		return nil
	}
	// The resource version makes sure that the labels that were read are those of the object that is deleted.
	return a.writer.Delete(ctx, live.DeepCopy(),
		client.Preconditions{UID: &live.UID, ResourceVersion: &live.ResourceVersion},
		client.PropagationPolicy(metav1.DeletePropagationBackground))
}

// read reads past every cache, since what is not in the cache may only have lost its labels. It gives nil when the object,
// or its whole kind, is not there. The kind may not be served any more at the version that the object was applied with.
func (a *Applier) read(ctx context.Context, resource corev1alpha1.TrackedResource) (*metav1.PartialObjectMetadata, error) {
	live, err := a.readBy(ctx, a.spokeClient.RESTMapper(), resource)
	if !isUnserved(err) {
		return live, err
	}
	mapper, err := a.discover()
	if err != nil {
		return nil, err
	}
	live, err = a.readBy(ctx, mapper, resource)
	if meta.IsNoMatchError(err) {
		return nil, nil
	}
	return live, err
}

func (a *Applier) readBy(ctx context.Context, mapper meta.RESTMapper, resource corev1alpha1.TrackedResource) (*metav1.PartialObjectMetadata, error) {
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

// isUnserved tells that a kind is not served, or not at the version that was asked for. The API server answers that with 404 too, but not
// with a Status.
func isUnserved(err error) bool {
	return meta.IsNoMatchError(err) || apierrors.IsNotFound(err) && apierrors.HasStatusCause(err, metav1.CauseTypeUnexpectedServerResponse)
}
