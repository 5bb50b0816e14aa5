package apply

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// checkFree rejects an object that is terminating, or that belongs to another Component and is not being taken over.
func (a *Applier) checkFree(ctx context.Context, owner object.Owner, desired Object, live *unstructured.Unstructured) error {
	if live == nil {
		return nil
	}
	if other, owned := object.OwnerOf(live.GetLabels()); owned && other.UID != owner.UID && (!takesOver(desired, live) || a.guard.Board.Leaves(ctx, owner)) {
		exists, err := a.exists(ctx, other)
		if err != nil {
			return err
		}
		if exists {
			return &OwnedError{Owner: other, Live: live}
		}
	}
	if live.GetDeletionTimestamp() != nil {
		return &TerminatingError{Finalizers: live.GetFinalizers(), Live: live}
	}
	return nil
}

// takesOver reports whether desired may take an object from the Component that owns it. An object that was already
// taken over is not taken again, or two such Components would fight forever. This is recorded on the object, so it
// survives a restart.
func takesOver(desired Object, live *unstructured.Unstructured) bool {
	return desired.Policy.Ownership == corev1alpha1.OwnershipTakeOver &&
		live.GetAnnotations()[corev1alpha1.OwnershipAnnotation] != corev1alpha1.OwnershipTakeOver
}

// checkComponent rejects a child Component that exists but is not in the watch. It belongs to a user or the hub and,
// unlike other objects, is never adopted. The child that was last applied still belongs to owner, even if its labels
// have changed.
func (a *Applier) checkComponent(ctx context.Context, owner object.Owner, desired Object, last applied) error {
	existing := &metav1.PartialObjectMetadata{}
	existing.SetGroupVersionKind(desired.Output.Object.GroupVersionKind())
	err := a.spokeReader.Get(ctx, client.ObjectKey{Namespace: desired.Key.Namespace, Name: desired.Key.Name}, existing)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("looking for a Component of that name: %w", err)
	}
	if existing.Labels[corev1alpha1.ComponentUIDLabel] != string(owner.UID) && existing.UID != last.uid {
		return &TakenError{}
	}
	return nil
}

// exists reports whether the owning Component still exists. A deleted Component owns nothing.
func (a *Applier) exists(ctx context.Context, owner object.Owner) (bool, error) {
	component := &corev1alpha1.Component{}
	err := a.spokeClient.Get(ctx, client.ObjectKey{Namespace: owner.Namespace, Name: owner.Name}, component)
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("reading the owner, Component %s/%s: %w", owner.Namespace, owner.Name, err)
	}
	return component.UID == owner.UID, nil
}
