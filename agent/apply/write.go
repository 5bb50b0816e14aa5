package apply

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// write applies the object. If an immutable field changed, it recreates the object if the policy allows.
func (a *Applier) write(ctx context.Context, owner object.Owner, desired Object, before *unstructured.Unstructured) (State, error) {
	response, err := a.create(ctx, desired, before)
	if errors.Is(err, errExists) {
		if desired, err = a.takeFromTools(ctx, owner, desired, before); err != nil {
			return State{}, err
		}
		response, err = a.patchFreeingPorts(ctx, desired)
	}
	if immutableErr := asImmutableError(err); immutableErr != nil {
		if !desired.Policy.Recreate {
			return State{}, immutableErr
		}
		response, err = a.recreate(ctx, owner, desired)
	}
	response, err = a.removeContested(ctx, desired, isOwned(before, owner), response, err)
	if err == nil {
		response, err = a.restoreSpec(ctx, desired, response)
	}
	if err == nil {
		response, err = a.clearRetained(ctx, response)
	}
	if err != nil {
		return State{}, err
	}
	a.memory.put(owner.UID, desired, response)
	changed := before == nil || before.GetResourceVersion() != response.GetResourceVersion()
	return State{Output: desired.Output, Live: response, Settled: true, Written: changed}, nil
}

// send performs one server-side apply and returns the response. A forced apply takes fields from other managers:
// Wheelwright owns what it renders.
func (a *Applier) send(ctx context.Context, desired Object, option client.PatchOption) (*unstructured.Unstructured, error) {
	response := desired.Output.Object.DeepCopy()
	if desired.keepsAnnotations {
		response.SetLabels(labels.Merge(response.GetLabels(), labels.Set{appliedHashLabel: desired.Hash}))
	} else {
		response.SetAnnotations(labels.Merge(response.GetAnnotations(), labels.Set{corev1alpha1.AppliedHashAnnotation: desired.Hash}))
	}
	if desired.mustBeNew {
		response.SetResourceVersion(noVersion)
	}
	err := a.writer.Patch(ctx, response, client.Apply, client.FieldOwner(FieldManager), option)
	if err != nil {
		return nil, fmt.Errorf("applying: %w", err)
	}
	return response, nil
}

// restoreSpec removes fields that other writers added to the spec of a child Component. An apply would leave them, and
// a child does nothing while its spec differs from the rendered one.
func (a *Applier) restoreSpec(ctx context.Context, desired Object, response *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	if object.SpecHashOf(response) == object.SpecHashOf(desired.Output.Object) {
		return response, nil
	}
	body, err := json.Marshal([]map[string]any{
		{"op": "test", "path": "/metadata/uid", "value": response.GetUID()},
		{"op": "replace", "path": "/spec", "value": desired.Output.Object.Object["spec"]},
	})
	if err == nil {
		err = a.writer.Patch(ctx, response, client.RawPatch(types.JSONPatchType, body), client.FieldOwner(FieldManager))
	}
	if err != nil {
		return nil, fmt.Errorf("removing the spec fields of other managers: %w", err)
	}
	return response, nil
}

// recreate deletes an object and applies it again once it is gone. An object that does not belong to owner is not
// deleted.
func (a *Applier) recreate(ctx context.Context, owner object.Owner, desired Object) (*unstructured.Unstructured, error) {
	err := a.deleteOwned(ctx, owner, object.Tracked(desired.Output.Object))
	if terminating := (*TerminatingError)(nil); errors.As(err, &terminating) {
		return nil, terminating
	}
	if err != nil {
		return nil, fmt.Errorf("deleting it to recreate it: %w", err)
	}
	response, err := a.patch(ctx, desired, client.ForceOwnership)
	if immutableErr := asImmutableError(err); immutableErr != nil {
		return nil, immutableErr
	}
	return response, err
}
