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

// Guarded is As for a Component whose deletions and adoptions are checked by guard.
func (a *Applier) Guarded(guard custody.Guard) *Applier {
	guarded := a.As(guard.Actor)
	guarded.guard = guard
	return guarded
}

// Prune is Remove for the leftovers of a Component that now has the current objects. It keeps those that old pods still use.
func (a *Applier) Prune(ctx context.Context, owner object.Owner, resources []corev1alpha1.TrackedResource, current []State) Removal {
	manifests := make([]*unstructured.Unstructured, len(current))
	for i, state := range current {
		manifests[i] = state.Output.Object
	}
	pruning := *a
	pruning.users = inuse.NewFinder(manifests, a.guard.Agent, a.guard.Actor)
	return pruning.Remove(ctx, owner, resources)
}

// deleting returns the same Applier, with a guard that knows which objects go together.
func (a *Applier) deleting(owner object.Owner, resources []corev1alpha1.TrackedResource) *Applier {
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
	key, why := object.KeyOfTracked(resource), (*custody.RetainedError)(nil)
	err := a.guard.Check(ctx, key, live, resource.After || resource.Step != "")
	if err == nil && live.DeletionTimestamp == nil {
		err = a.users.Check(ctx, key)
	}
	switch {
	case err == nil:
		return false, a.deleteSeen(ctx, live)
	case !errors.As(err, &why):
		return false, err
	}
	if _, err = a.patchMetadata(ctx, live, metadata{removeOwner: true, retainedFrom: a.guard.Owner.Name}); err == nil {
		a.guard.Board.Report(a.guard.Owner, key, why)
	}
	return true, err
}

// adopt makes owner the owner of an object that its present one has released, and returns it. Relabeling comes before applying, so that
// the present owner is free even if the apply is rejected. The error is the given one if the object is not released.
func (a *Applier) adopt(ctx context.Context, owner object.Owner, wanted Object, owned *OwnedError) (*unstructured.Unstructured, error) {
	isShared := len(object.Sharers(owned.Live.GetAnnotations())) > 0 // it passes to its sharers
	if isShared || owned.Live.GetDeletionTimestamp() != nil || !a.guard.Board.MayAdopt(ctx, owner, owned.Owner, wanted.Key, owned.Live) {
		return nil, owned
	}
	adopted, err := a.patchMetadata(ctx, owned.Live, metadata{owner: &owner})
	if apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		return nil, owned // the watch is about to show the change
	}
	if err != nil {
		return nil, fmt.Errorf("adopting it from Component %s: %w", owned.Owner.Name, err)
	}
	return adopted.(*unstructured.Unstructured), nil
}

// patchFreeingPorts applies an object, and makes room for a Service whose predecessor has its node port.
func (a *Applier) patchFreeingPorts(ctx context.Context, wanted Object) (*unstructured.Unstructured, error) {
	answer, refused := a.patch(ctx, wanted, client.ForceOwnership)
	if !apierrors.IsInvalid(refused) || !strings.Contains(refused.Error(), "port is already allocated") {
		return answer, refused
	}
	freed, err := a.guard.FreeNodePorts(ctx, wanted.Output.Object)
	if err != nil {
		return nil, fmt.Errorf("%w: %v", refused, err)
	}
	if !freed {
		return nil, refused
	}
	return a.patch(ctx, wanted, client.ForceOwnership)
}

// clearRetained removes the mark of a retained object that is wanted again.
func (a *Applier) clearRetained(ctx context.Context, answer *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	if answer.GetLabels()[custody.RetainedLabel] == "" {
		return answer, nil
	}
	cleared, err := a.patchMetadata(ctx, answer, metadata{sharers: object.Sharers(answer.GetAnnotations())})
	if err != nil {
		return nil, fmt.Errorf("removing its label %s: %w", custody.RetainedLabel, err)
	}
	return cleared.(*unstructured.Unstructured), nil
}

// awaitsSuccessor reports whether an object is only held for another Component, or for the pods that use it. It needs nothing of the objects that go after it.
func awaitsSuccessor(err error) bool { return errors.As(err, new(*custody.WaitError)) }
