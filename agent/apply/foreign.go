package apply

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"wheelwright.dev/wheelwright/agent/internal/drift"
)

// entriesAnnotation holds the rendered entries of lists that platforms append to. Managed fields cannot: these lists are atomic.
const entriesAnnotation = "core.wheelwright.dev/applied-entries"

// keepingForeign returns rendered with the entries that others added to live, which may be nil.
func keepingForeign(rendered, live *unstructured.Unstructured) *unstructured.Unstructured {
	if !drift.HasForeignEntries(rendered) {
		return rendered
	}
	previous, entries := appliedEntries(live), drift.EntriesOf(rendered)
	result := drift.KeepForeign(rendered, live, previous).DeepCopy()
	for list := range drift.EntriesOf(result) {
		if entries[list] == nil { // the list has only foreign entries, which the next apply must not omit
			entries[list] = []string{}
		}
	}
	if len(entries) > 0 {
		encoded, _ := json.Marshal(entries) // strings always encode
		result.SetAnnotations(labels.Merge(result.GetAnnotations(), labels.Set{entriesAnnotation: string(encoded)}))
	}
	return result
}

// appliedEntries returns the entries of the last apply. Earlier agents wrote no annotation, but a list that they still own is all theirs.
func appliedEntries(live *unstructured.Unstructured) drift.Entries {
	if live == nil {
		return nil
	}
	var entries drift.Entries
	if json.Unmarshal([]byte(live.GetAnnotations()[entriesAnnotation]), &entries) == nil {
		return entries
	}
	entries = drift.EntriesOf(live)
	maps.DeleteFunc(entries, func(list string, _ []string) bool {
		field := "imagePullSecrets"
		if live.GetKind() != "ServiceAccount" {
			field = "namespaceSelector"
		} else if list != field {
			return true // its entries are owned individually
		}
		return !slices.ContainsFunc(live.GetManagedFields(), func(entry metav1.ManagedFieldsEntry) bool {
			return entry.Manager == FieldManager && entry.FieldsV1 != nil && bytes.Contains(entry.FieldsV1.Raw, []byte(`"f:`+field+`"`))
		})
	})
	return entries
}
