package apply

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/structured-merge-diff/v4/fieldpath"

	"wheelwright.dev/wheelwright/internal/component/takeover"
)

// removeContested removes fields that blocked or survived an apply: fields that contradict the desired ones, and
// everything that former managers wrote to an adopted object. It first takes ownership of them, which changes no value,
// so that the next apply removes them atomically with its own changes. response and applyErr are the results of the
// first apply.
func (a *Applier) removeContested(ctx context.Context, desired Object, isOwned bool, response *unstructured.Unstructured, applyErr error) (*unstructured.Unstructured, error) {
	for range maxAttempts {
		live := response
		if applyErr != nil {
			if !apierrors.IsInvalid(applyErr) {
				return nil, applyErr
			}
			live = &unstructured.Unstructured{}
			live.SetGroupVersionKind(desired.Output.Object.GroupVersionKind())
			if err := a.spokeReader.Get(ctx, client.ObjectKeyFromObject(desired.Output.Object), live); err != nil {
				return nil, applyErr
			}
		}
		patch, err := takeFields(live, desired.preserving(live).Output.Object, isOwned, applyErr != nil)
		if err != nil {
			return nil, err
		}
		if patch == nil {
			return response, applyErr
		}
		err = a.writer.Patch(ctx, live, client.RawPatch(types.JSONPatchType, patch))
		if err != nil && !apierrors.IsConflict(err) {
			return nil, fmt.Errorf("taking over fields of other managers: %w", err)
		}
		response, applyErr = a.patch(ctx, desired, client.ForceOwnership)
		if err == nil && applyErr == nil {
			return response, nil
		}
	}
	if applyErr != nil {
		return nil, applyErr
	}
	return nil, fmt.Errorf("it was modified concurrently during all %d attempts to take over its fields", maxAttempts)
}

// takeFields returns a JSON patch that makes the agent the owner of the fields to remove, or nil if there are none.
func takeFields(live, desired *unstructured.Unstructured, isOwned, rejected bool) ([]byte, error) {
	entries := live.GetManagedFields()
	if !isOwned { // an object without managed fields gets them with the first apply
		var err error
		if entries, err = takeover.Transfer(live, takeover.ByToolOrCommand, fieldOwner); err != nil {
			return nil, fmt.Errorf("parsing its managed fields: %w", err)
		}
	}
	paths, unowned := contested(live, desired, rejected)
	owned, err := isAnyOwned(entries, unowned)
	if err != nil {
		return nil, fmt.Errorf("parsing its managed fields: %w", err)
	}
	if !owned {
		paths = append(paths, unowned...)
	}
	if len(paths) > 0 {
		if entries, err = withOwnedFields(entries, desired.GetAPIVersion(), fieldpath.NewSet(paths...)); err != nil {
			return nil, fmt.Errorf("parsing its managed fields: %w", err)
		}
	} else if equality.Semantic.DeepEqual(entries, live.GetManagedFields()) {
		return nil, nil
	}
	return managersPatch(live, entries)
}

// managersPatch returns the JSON patch that replaces the managed fields of an object, unless it has changed since it was read.
func managersPatch(live *unstructured.Unstructured, entries []metav1.ManagedFieldsEntry) ([]byte, error) {
	return json.Marshal([]map[string]any{
		{"op": "replace", "path": "/metadata/managedFields", "value": entries},
		// A failed "test" operation would be reported as an invalid request, whereas this causes a conflict.
		{"op": "replace", "path": "/metadata/resourceVersion", "value": live.GetResourceVersion()},
	})
}

// isAnyOwned reports whether a manager owns any of the paths.
func isAnyOwned(entries []metav1.ManagedFieldsEntry, paths []fieldpath.Path) (bool, error) {
	for _, entry := range entries {
		if entry.FieldsV1 == nil || len(paths) == 0 {
			continue
		}
		managed := &fieldpath.Set{}
		if err := managed.FromJSON(bytes.NewReader(entry.FieldsV1.Raw)); err != nil {
			return false, err
		}
		if slices.ContainsFunc(paths, managed.Has) {
			return true, nil
		}
	}
	return false, nil
}

// withOwnedFields returns entries with the agent as the sole owner of fields.
func withOwnedFields(entries []metav1.ManagedFieldsEntry, apiVersion string, fields *fieldpath.Set) ([]metav1.ManagedFieldsEntry, error) {
	entries = slices.Clone(entries)
	isOurs := func(entry metav1.ManagedFieldsEntry) bool {
		return entry.Manager == FieldManager && entry.Operation == metav1.ManagedFieldsOperationApply && entry.Subresource == ""
	}
	if !slices.ContainsFunc(entries, isOurs) {
		entries = append(entries, metav1.ManagedFieldsEntry{
			Manager: FieldManager, Operation: metav1.ManagedFieldsOperationApply, APIVersion: apiVersion,
			FieldsType: "FieldsV1", FieldsV1: &metav1.FieldsV1{Raw: []byte("{}")},
		})
	}
	for i := range entries {
		if entries[i].FieldsV1 == nil {
			continue
		}
		managed := &fieldpath.Set{}
		if err := managed.FromJSON(bytes.NewReader(entries[i].FieldsV1.Raw)); err != nil {
			return nil, err
		}
		if isOurs(entries[i]) {
			managed = managed.Union(fields)
		} else {
			managed = managed.RecursiveDifference(fields)
		}
		raw, err := managed.ToJSON()
		if err != nil {
			return nil, err
		}
		entries[i].FieldsV1 = &metav1.FieldsV1{Raw: raw}
	}
	return entries, nil
}
