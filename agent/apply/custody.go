package apply

import (
	"context"
	"errors"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/internal/custody"
	"wheelwright.dev/wheelwright/agent/internal/inuse"
	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Guarded is like As, but guard checks all deletions and adoptions.
func (a *Applier) Guarded(guard custody.Guard) *Applier {
	guarded := a.As(guard.Actor)
	guarded.guard = guard
	return guarded
}

// Prune is like Remove, for objects that are no longer rendered. It keeps objects that old pods of the current
// workloads still use.
func (a *Applier) Prune(ctx context.Context, owner object.Owner, resources []corev1alpha1.TrackedResource, current []State) Removal {
	manifests := make([]*unstructured.Unstructured, len(current))
	for i, state := range current {
		manifests[i] = state.Output.Object
	}
	pruning := *a
	pruning.users = inuse.NewFinder(manifests, a.guard.Agent, a.guard.Actor)
	return pruning.Remove(ctx, owner, resources)
}

// forDeletion returns a copy of the Applier whose guard knows which objects are deleted together.
func (a *Applier) forDeletion(owner object.Owner, resources []corev1alpha1.TrackedResource) *Applier {
	next := *a
	next.guard.Owner, next.guard.Going = owner, sets.New[object.Key]()
	for _, resource := range resources {
		if resource.Retain {
			next.guard.Retaining = append(next.guard.Retaining, object.KeyOfTracked(resource))
		} else {
			next.guard.Going.Insert(object.KeyOfTracked(resource))
		}
	}
	return &next
}

// deleteUnwanted deletes an object if the guard allows it, and releases one that must stay. It reports whether owner is done with it.
func (a *Applier) deleteUnwanted(ctx context.Context, resource corev1alpha1.TrackedResource, live *metav1.PartialObjectMetadata) (bool, error) {
	key, retained := object.KeyOfTracked(resource), (*custody.RetainedError)(nil)
	err := a.guard.Check(ctx, key, live, resource.After || resource.Step != "")
	if err == nil && live.DeletionTimestamp == nil {
		err = a.users.Check(ctx, key)
	}
	switch {
	case err == nil:
		return false, a.deleteObserved(ctx, live)
	case !errors.As(err, &retained):
		return false, err
	}
	if _, err = a.patchMetadata(ctx, live, metadataPatch{removeOwner: true, retainedFrom: a.guard.Owner.Name}); err == nil {
		a.guard.Board.Report(a.guard.Owner, key, retained)
	}
	return true, err
}

// adopt transfers an object that its current owner has released to owner, and returns it. It relabels before applying,
// so that the current owner is unblocked even if the apply is rejected. If the object is not released, the error is
// owned.
func (a *Applier) adopt(ctx context.Context, owner object.Owner, desired Object, owned *OwnedError) (*unstructured.Unstructured, error) {
	isShared := len(object.Sharers(owned.Live.GetAnnotations())) > 0 // it passes to its sharers
	if isShared || owned.Live.GetDeletionTimestamp() != nil || !a.guard.Board.MayAdopt(ctx, owner, owned.Owner, desired.Key, owned.Live) {
		return nil, owned
	}
	adopted, err := a.patchMetadata(ctx, owned.Live, metadataPatch{owner: &owner})
	if apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		return nil, owned // the watch is about to show the change
	}
	if err != nil {
		return nil, fmt.Errorf("adopting it from Component %s: %w", owned.Owner.Name, err)
	}
	return adopted.(*unstructured.Unstructured), nil
}

// patchFreeingPorts applies an object, and makes room for a Service whose predecessor has its node port.
func (a *Applier) patchFreeingPorts(ctx context.Context, desired Object) (*unstructured.Unstructured, error) {
	response, applyErr := a.patch(ctx, desired, client.ForceOwnership)
	if !apierrors.IsInvalid(applyErr) || !strings.Contains(applyErr.Error(), "port is already allocated") {
		return response, applyErr
	}
	freed, err := a.guard.FreeNodePorts(ctx, desired.Output.Object)
	if err != nil {
		return nil, fmt.Errorf("%w: %v", applyErr, err)
	}
	if !freed {
		return nil, applyErr
	}
	return a.patch(ctx, desired, client.ForceOwnership)
}

// clearRetained removes the mark of a retained object that is wanted again.
func (a *Applier) clearRetained(ctx context.Context, response *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	if response.GetLabels()[custody.RetainedLabel] == "" {
		return response, nil
	}
	cleared, err := a.patchMetadata(ctx, response, metadataPatch{sharers: object.Sharers(response.GetAnnotations())})
	if err != nil {
		return nil, fmt.Errorf("removing its label %s: %w", custody.RetainedLabel, err)
	}
	return cleared.(*unstructured.Unstructured), nil
}

// awaitsSuccessor reports whether an object is only held for another Component, or for pods that use it. Such an object
// does not block later deletions.
func awaitsSuccessor(err error) bool { return errors.As(err, new(*custody.WaitError)) }
