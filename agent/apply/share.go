package apply

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/internal/custody"
	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// maxSharers bounds the size of the shared-by annotation.
const maxSharers = 64

// share adds owner to the sharers of another Component's object, which must be marked as shared too. The other's
// rendering stays.
func (a *Applier) share(ctx context.Context, owner object.Owner, desired Object, owned *OwnedError) (State, error) {
	live := owned.Live
	for range maxAttempts {
		other, _ := object.OwnerOf(live.GetLabels())
		if other != owned.Owner || live.GetAnnotations()[corev1alpha1.OwnershipAnnotation] != corev1alpha1.OwnershipShared {
			return State{}, &OwnedError{Owner: owned.Owner, Live: owned.Live}
		}
		if live.GetDeletionTimestamp() != nil {
			return State{}, &TerminatingError{Finalizers: live.GetFinalizers(), Live: live}
		}
		sharers := object.Sharers(live.GetAnnotations())
		if slices.Contains(sharers, owner) {
			return State{Output: desired.Output, Live: live, Settled: true}, nil
		}
		if len(sharers) >= maxSharers {
			return State{}, fmt.Errorf("is already shared by %d Components, the maximum: give it another name", len(sharers))
		}
		// A stale cache may not show that owner has already joined. The resource version prevents a second write.
		joined, err := a.patchMetadata(ctx, live, metadataPatch{sharers: append(sharers, owner)})
		if err == nil {
			return State{Output: desired.Output, Live: joined.(*unstructured.Unstructured), Settled: true}, nil
		}
		if !apierrors.IsConflict(err) {
			return State{}, fmt.Errorf("joining its sharers: %w", err)
		}
		live = &unstructured.Unstructured{}
		live.SetGroupVersionKind(desired.Output.Object.GroupVersionKind())
		if err := a.spokeReader.Get(ctx, client.ObjectKey{Namespace: desired.Key.Namespace, Name: desired.Key.Name}, live); err != nil {
			return State{}, fmt.Errorf("reading it to share it: %w", err)
		}
	}
	return State{}, fmt.Errorf("it was modified concurrently during all %d attempts to share it", maxAttempts)
}

// handOver transfers an object to its next existing sharer, which then applies its own rendering. It returns false if
// there is none.
func (a *Applier) handOver(ctx context.Context, owner object.Owner, live *metav1.PartialObjectMetadata) (bool, error) {
	sharers := without(object.Sharers(live.Annotations), owner)
	for i, next := range sharers {
		exists, err := a.exists(ctx, next)
		if err != nil {
			return false, err
		}
		if exists {
			_, err = a.patchMetadata(ctx, live, metadataPatch{owner: &next, sharers: sharers[i+1:]})
			return true, err
		}
	}
	return false, nil
}

// unshare removes owner from the sharers of another Component's object.
func (a *Applier) unshare(ctx context.Context, owner object.Owner, live *metav1.PartialObjectMetadata) error {
	sharers := object.Sharers(live.Annotations)
	if !slices.Contains(sharers, owner) {
		return nil
	}
	_, err := a.patchMetadata(ctx, live, metadataPatch{sharers: without(sharers, owner)})
	return err
}

func without(sharers []object.Owner, owner object.Owner) []object.Owner {
	return slices.DeleteFunc(slices.Clone(sharers), func(sharer object.Owner) bool { return sharer.UID == owner.UID })
}

// metadataPatch describes the changes of patchMetadata.
type metadataPatch struct {
	// owner, if any, becomes the owner.
	owner *object.Owner
	// removeOwner removes all ownership labels and annotations.
	removeOwner bool
	// retainedFrom names the Component that would have deleted the object.
	retainedFrom string
	sharers      []object.Owner
}

// patchMetadata patches an object with optimistic locking: it conflicts if the object has changed since it was
// observed.
func (a *Applier) patchMetadata(ctx context.Context, observed client.Object, next metadataPatch) (client.Object, error) {
	labels, annotations := map[string]any{custody.RetainedLabel: nil}, map[string]any{corev1alpha1.SharedByAnnotation: nil}
	if next.retainedFrom != "" {
		labels[custody.RetainedLabel] = next.retainedFrom
	}
	if len(next.sharers) > 0 {
		annotations[corev1alpha1.SharedByAnnotation] = object.SharersText(next.sharers)
	}
	if next.owner != nil {
		labels[corev1alpha1.ComponentUIDLabel] = next.owner.UID
		labels[corev1alpha1.ComponentNameLabel] = next.owner.Name
		labels[corev1alpha1.ComponentNamespaceLabel] = next.owner.Namespace
	}
	if next.removeOwner {
		annotations[corev1alpha1.AppliedHashAnnotation] = nil
		for _, label := range []string{corev1alpha1.ComponentUIDLabel, corev1alpha1.ComponentNameLabel,
			corev1alpha1.ComponentNamespaceLabel, corev1alpha1.OutputLabel, corev1alpha1.StepLabel, appliedHashLabel} {
			labels[label] = nil
		}
	}
	body, err := json.Marshal(map[string]any{"metadata": map[string]any{
		"uid": observed.GetUID(), "resourceVersion": observed.GetResourceVersion(), "labels": labels, "annotations": annotations,
	}})
	if err != nil {
		return nil, err
	}
	written := observed.DeepCopyObject().(client.Object)
	return written, a.writer.Patch(ctx, written, client.RawPatch(types.MergePatchType, body), client.FieldOwner(FieldManager))
}
