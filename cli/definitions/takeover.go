package definitions

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/util/csaupgrade"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// specField is the spec in a set of managed fields.
const specField = "f:spec"

// takeOver transfers ownership of the whole spec to FieldManager, without changing it. The following apply then also
// removes foreign fields, in one write.
func takeOver(ctx context.Context, cluster client.Client, live client.Object, options ...client.PatchOption) error {
	owned := live.DeepCopyObject().(client.Object)
	entries, managers, err := splitSpecOwnership(live.GetManagedFields())
	if err != nil {
		return err
	}
	owned.SetManagedFields(entries)
	patch, err := csaupgrade.UpgradeManagedFieldsPatch(owned, managers, FieldManager)
	if err != nil || patch == nil {
		return err
	}
	return cluster.Patch(ctx, owned, client.RawPatch(types.JSONPatchType, patch), options...)
}

// splitSpecOwnership moves the spec fields of other managers into separate entries, and returns the manager names of
// these. Other fields, such as labels, keep their owners.
func splitSpecOwnership(entries []metav1.ManagedFieldsEntry) ([]metav1.ManagedFieldsEntry, sets.Set[string], error) {
	var all []metav1.ManagedFieldsEntry
	managers := sets.New[string]()
	for i, entry := range entries {
		spec, rest, err := splitEntry(entry)
		if err != nil {
			return nil, nil, err
		}
		if spec == nil || isOurs(entry) {
			all = append(all, entry)
			continue
		}
		specEntry := entry
		specEntry.Manager, specEntry.Operation, specEntry.FieldsV1 = fmt.Sprintf("%s-%d", FieldManager, i), metav1.ManagedFieldsOperationUpdate, spec
		all = append(all, specEntry)
		managers.Insert(specEntry.Manager)
		if rest != nil {
			entry.FieldsV1 = rest
			all = append(all, entry)
		}
	}
	return all, managers, nil
}

// splitEntry splits an entry into spec fields and the rest. Either may be nil.
func splitEntry(entry metav1.ManagedFieldsEntry) (spec, rest *metav1.FieldsV1, err error) {
	fields := map[string]json.RawMessage{}
	if entry.FieldsV1 == nil || entry.Subresource != "" {
		return nil, entry.FieldsV1, nil
	}
	if err := json.NewDecoder(bytes.NewReader(entry.FieldsV1.Raw)).Decode(&fields); err != nil {
		return nil, nil, fmt.Errorf("reading which fields %s owns: %w", entry.Manager, err)
	}
	owned, ok := fields[specField]
	if !ok {
		return nil, entry.FieldsV1, nil
	}
	if spec, err = fieldsOf(map[string]json.RawMessage{specField: owned}); err != nil {
		return nil, nil, err
	}
	if delete(fields, specField); len(fields) == 0 {
		return spec, nil, nil
	}
	rest, err = fieldsOf(fields)
	return spec, rest, err
}

func fieldsOf(fields map[string]json.RawMessage) (*metav1.FieldsV1, error) {
	content, err := json.Marshal(fields)
	if err != nil {
		return nil, fmt.Errorf("encoding managed fields: %w", err)
	}
	return &metav1.FieldsV1{Raw: content}, nil
}

func isOurs(entry metav1.ManagedFieldsEntry) bool {
	return entry.Manager == FieldManager && entry.Operation == metav1.ManagedFieldsOperationApply
}

// ownersOfSpec returns the other field managers that own spec fields.
func ownersOfSpec(entries []metav1.ManagedFieldsEntry) []string {
	var owners []string
	for _, entry := range entries {
		if spec, _, err := splitEntry(entry); err == nil && spec != nil && !isOurs(entry) {
			owners = append(owners, entry.Manager)
		}
	}
	slices.Sort(owners)
	return slices.Compact(owners)
}
