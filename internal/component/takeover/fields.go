package takeover

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/structured-merge-diff/v4/fieldpath"
	"sigs.k8s.io/structured-merge-diff/v4/value"
)

// Owner is a field manager with its operation.
type Owner struct {
	Manager   string
	Operation metav1.ManagedFieldsOperationType
}

func (o Owner) selects(_ *unstructured.Unstructured, entry metav1.ManagedFieldsEntry) bool {
	return entry.Manager == o.Manager && entry.Operation == o.Operation && entry.Subresource == ""
}

// Transfer returns the managed fields of live, with the selected entries merged into the owner's entry. Unlike client-go's csaupgrade, it
// also covers server-side apply.
func Transfer(live *unstructured.Unstructured, from Selector, to Owner) ([]metav1.ManagedFieldsEntry, error) {
	entries := live.GetManagedFields()
	if !from.Has(live) {
		return entries, nil
	}
	merged := func(object *unstructured.Unstructured, entry metav1.ManagedFieldsEntry) bool {
		return from(object, entry) || to.selects(object, entry)
	}
	fields, _, err := split(live, merged)
	if err != nil {
		return nil, err
	}
	raw, err := fields.ToJSON()
	return append(slices.DeleteFunc(entries, func(entry metav1.ManagedFieldsEntry) bool { return merged(live, entry) }), metav1.ManagedFieldsEntry{
		Manager: to.Manager, Operation: to.Operation, APIVersion: live.GetAPIVersion(), FieldsType: "FieldsV1", FieldsV1: &metav1.FieldsV1{Raw: raw},
	}), err
}

// Unshare returns the managed fields of live, in which the selected entries have lost the fields that they share with an owner. A shared
// field stays when its other owner drops it.
func Unshare(live *unstructured.Unstructured, from Selector, with Owner) ([]metav1.ManagedFieldsEntry, error) {
	own, _, err := split(live, with.selects)
	if err != nil {
		return nil, err
	}
	entries := live.GetManagedFields()
	for i, entry := range entries {
		if !from(live, entry) {
			continue
		}
		fields, err := fieldsOf(entry)
		if err != nil {
			return nil, err
		}
		if rest := fields.Difference(own); !rest.Equals(fields) {
			if entries[i].FieldsV1.Raw, err = rest.ToJSON(); err != nil {
				return nil, err
			}
		}
	}
	return entries, nil
}

// WithoutUnrendered returns a copy of live without the fields that only the selected entries own and that rendered lacks. That is what
// server-side apply removes after a Transfer. It needs no schema, so it also works for the manifests that only Helm accepts.
func WithoutUnrendered(live, rendered *unstructured.Unstructured, selector Selector) (*unstructured.Unstructured, error) {
	taken, others, err := split(live, selector)
	if err != nil {
		return nil, err
	}
	wanted := storedKeys(rendered)
	wanted["status"] = live.Object["status"]
	pruned := live.DeepCopy()
	prune(pruned.Object, wanted, taken, others)
	return pruned, nil
}

// storedKeys returns a shallow copy of a manifest that has the keys of stringData in data, where the API server stores them.
func storedKeys(manifest *unstructured.Unstructured) map[string]any {
	fields := maps.Clone(manifest.Object)
	if plain, ok := fields["stringData"].(map[string]any); ok {
		data, _ := fields["data"].(map[string]any)
		plain = maps.Clone(plain)
		maps.Copy(plain, data)
		fields["data"] = plain
	}
	return fields
}

// LastApplied returns what a client-side apply has recorded on an object, or nil.
func LastApplied(live *unstructured.Unstructured) *unstructured.Unstructured {
	last := &unstructured.Unstructured{}
	if last.UnmarshalJSON([]byte(live.GetAnnotations()[corev1.LastAppliedConfigAnnotation])) != nil || last.GetKind() != live.GetKind() {
		return nil
	}
	return last
}

// withoutDefaults returns the fields that a client-side apply set explicitly. Its manager also owns the defaults from
// creation time. Removing those could change a pod template: imagePullPolicy, for example, was defaulted from the
// original image.
func withoutDefaults(owned *fieldpath.Set, live *unstructured.Unstructured) *fieldpath.Set {
	last := LastApplied(live)
	if last == nil {
		return owned
	}
	last.SetAnnotations(labels.Merge(Marks(live), last.GetAnnotations()))
	manifest, written := storedKeys(last), &fieldpath.Set{}
	owned.Iterate(func(path fieldpath.Path) {
		var field any = manifest
		for _, element := range path {
			field = itemOf(field, element)
		}
		if field != nil {
			written.Insert(path.Copy())
		}
	})
	return written
}

// prune modifies live, and returns the result.
func prune(live, rendered any, taken, others *fieldpath.Set) any {
	switch live := live.(type) {
	case map[string]any:
		wanted, _ := rendered.(map[string]any)
		for name, field := range live {
			element := fieldpath.PathElement{FieldName: &name}
			if !touches(taken, element) {
				continue
			}
			live[name] = prune(field, wanted[name], taken.WithPrefix(element), others.WithPrefix(element))
			if wanted[name] == nil && !touches(others, element) && (taken.Members.Has(element) || isEmpty(live[name])) {
				delete(live, name)
			}
		}
	case []any:
		for _, element := range elementsOf(taken) {
			i := indexOf(live, element)
			if i < 0 {
				continue
			}
			if wanted := itemOf(rendered, element); wanted != nil || touches(others, element) {
				live[i] = prune(live[i], wanted, taken.WithPrefix(element), others.WithPrefix(element))
			} else {
				live = slices.Delete(live, i, i+1)
			}
		}
		return live
	}
	return live
}

// Contender returns the entry of a tool that owns a field of live for which rendered has another value, or nil.
func Contender(live, rendered *unstructured.Unstructured) (*metav1.ManagedFieldsEntry, error) {
	for _, entry := range live.GetManagedFields() {
		if !ByTool(live, entry) {
			continue
		}
		fields, err := fieldsOf(entry)
		if err != nil {
			return nil, err
		}
		if contests(live.Object, rendered.Object, fields) {
			return &entry, nil
		}
	}
	return nil, nil
}

func contests(live, rendered any, owned *fieldpath.Set) bool {
	return slices.ContainsFunc(elementsOf(owned), func(element fieldpath.PathElement) bool {
		actual, wanted, below := itemOf(live, element), itemOf(rendered, element), owned.WithPrefix(element)
		if below.Empty() {
			return !covers(actual, wanted)
		}
		return contests(actual, wanted, below)
	})
}

// covers reports whether live has all values of rendered. Maps may have more, such as defaults.
func covers(live, rendered any) bool {
	switch rendered := rendered.(type) {
	case nil:
		return true
	case map[string]any:
		actual, _ := live.(map[string]any)
		for name, field := range rendered {
			if !covers(actual[name], field) {
				return false
			}
		}
		return true
	case []any:
		actual, _ := live.([]any)
		return slices.EqualFunc(actual, rendered, covers)
	}
	return value.Equals(value.NewValueInterface(live), value.NewValueInterface(rendered))
}

// split returns the fields of the selected entries, and those of all others.
func split(live *unstructured.Unstructured, selector Selector) (selected, others *fieldpath.Set, err error) {
	selected, others = &fieldpath.Set{}, &fieldpath.Set{}
	for _, entry := range live.GetManagedFields() {
		fields, err := fieldsOf(entry)
		if err != nil {
			return nil, nil, err
		}
		switch {
		case !selector(live, entry):
			others = others.Union(fields)
		case entry.Operation == metav1.ManagedFieldsOperationUpdate && ByToolWithoutHelm(live, entry):
			selected = selected.Union(withoutDefaults(fields, live))
		default:
			selected = selected.Union(fields)
		}
	}
	return selected, others, nil
}

func fieldsOf(entry metav1.ManagedFieldsEntry) (*fieldpath.Set, error) {
	fields := &fieldpath.Set{}
	if entry.FieldsV1 == nil {
		return fields, nil
	}
	if err := fields.FromJSON(bytes.NewReader(entry.FieldsV1.Raw)); err != nil {
		return nil, fmt.Errorf("reading the fields of manager %s: %w", entry.Manager, err)
	}
	return fields, nil
}

// touches reports whether a set has an element, or anything below it.
func touches(fields *fieldpath.Set, element fieldpath.PathElement) bool {
	return fields.Members.Has(element) || !fields.WithPrefix(element).Empty()
}

// elementsOf returns the first level of a set.
func elementsOf(fields *fieldpath.Set) (elements []fieldpath.PathElement) {
	fields.Members.Iterate(func(element fieldpath.PathElement) { elements = append(elements, element) })
	fields.Children.Iterate(func(element fieldpath.PathElement) {
		if !fields.Members.Has(element) {
			elements = append(elements, element)
		}
	})
	return elements
}

// itemOf returns a field of a map or an item of a list, or nil.
func itemOf(parent any, element fieldpath.PathElement) any {
	if fields, ok := parent.(map[string]any); ok && element.FieldName != nil {
		return fields[*element.FieldName]
	}
	items, _ := parent.([]any)
	if i := indexOf(items, element); i >= 0 {
		return items[i]
	}
	return nil
}

func indexOf(items []any, element fieldpath.PathElement) int {
	return slices.IndexFunc(items, func(item any) bool {
		if element.Value != nil {
			return value.Equals(*element.Value, value.NewValueInterface(item))
		}
		fields, isMap := item.(map[string]any)
		return isMap && element.Key != nil && !slices.ContainsFunc(*element.Key, func(key value.Field) bool {
			actual := fields[key.Name]
			if actual == nil && key.Name == "protocol" {
				actual = "TCP"
			}
			return actual != nil && !value.Equals(key.Value, value.NewValueInterface(actual)) // a manifest may leave a key to its default
		})
	})
}

func isEmpty(field any) bool {
	switch field := field.(type) {
	case map[string]any:
		return len(field) == 0
	case []any:
		return len(field) == 0
	}
	return false
}
