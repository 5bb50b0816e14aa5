package drift

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// rolloutsKey is the key that Argo Rollouts adds to a Service's selector, to direct traffic to one revision.
const rolloutsKey = "rollouts-pod-template-hash"

// Entries identifies the entries that a manifest has in the lists that platforms append to, by list.
type Entries map[string][]string

// sharedList is a list that platforms append to.
type sharedList struct {
	// name is unique within the object.
	name string
	// parent is the part of the object that path starts at. path[0] is the field that server-side apply replaces as a whole.
	parent map[string]any
	path   []string
}

func sharedLists(object *unstructured.Unstructured) []sharedList {
	var lists []sharedList
	switch kindOf(object) {
	case "ServiceAccount":
		for _, field := range []string{"imagePullSecrets", "secrets"} {
			lists = append(lists, sharedList{name: field, parent: object.Object, path: []string{field}})
		}
	case "MutatingWebhookConfiguration.admissionregistration.k8s.io", "ValidatingWebhookConfiguration.admissionregistration.k8s.io":
		webhooks, _ := object.Object["webhooks"].([]any)
		for _, webhook := range webhooks {
			if fields, ok := webhook.(map[string]any); ok {
				lists = append(lists, sharedList{name: nameOf(fields), parent: fields, path: []string{"namespaceSelector", "matchExpressions"}})
			}
		}
	}
	return lists
}

// items returns false for a malformed list, which is left for the API server to reject.
func (l sharedList) items() ([]any, bool) {
	value, _, err := unstructured.NestedFieldNoCopy(l.parent, l.path...)
	items, isList := value.([]any)
	return items, err == nil && (isList || value == nil)
}

func (l sharedList) set(items []any) {
	if l.parent[l.path[0]] == nil {
		delete(l.parent, l.path[0]) // a null cannot be descended into
	}
	_ = unstructured.SetNestedSlice(l.parent, items, l.path...) // items has checked the path
}

// EntriesOf returns the entries of a manifest. A list that the manifest leaves out has no key.
func EntriesOf(manifest *unstructured.Unstructured) Entries {
	entries := Entries{}
	for _, list := range sharedLists(manifest) {
		if items, _ := list.items(); list.parent[list.path[0]] != nil {
			entries[list.name] = identitiesOf(items)
		}
	}
	return entries
}

// HasForeignEntries reports whether KeepForeign depends on the live state of an object.
func HasForeignEntries(desired *unstructured.Unstructured) bool {
	return len(sharedLists(desired)) > 0 || len(selectorOf(desired)) > 0
}

// KeepForeign returns desired with what platforms and controllers are known to add to live, which may be nil. previous are the entries of
// the manifest that was applied last: those that desired lacks were removed by the user, and are not kept. No argument is modified.
func KeepForeign(desired, live *unstructured.Unstructured, previous Entries) *unstructured.Unstructured {
	if live == nil || !HasForeignEntries(desired) {
		return desired
	}
	result := desired.DeepCopy()
	if selector, revision := selectorOf(result), selectorOf(live)[rolloutsKey]; len(selector) > 0 && revision != nil && selector[rolloutsKey] == nil {
		selector[rolloutsKey] = revision
	}
	liveItems := map[string][]any{}
	for _, list := range sharedLists(live) {
		liveItems[list.name], _ = list.items()
	}
	for _, list := range sharedLists(result) {
		own, valid := list.items()
		before, wasSet := previous[list.name]
		if valid && len(liveItems[list.name]) > 0 && (wasSet || list.parent[list.path[0]] != nil) {
			list.set(merge(own, liveItems[list.name], before))
		}
	}
	return result
}

// merge returns own and the foreign entries of live. It keeps the live order if it can, so that a platform's order is not drift.
func merge(own, live []any, previous []string) []any {
	wanted, present := identitiesOf(own), identitiesOf(live)
	// If an applied expression is missing, another expression with its key counts as an edit of it.
	var editedKeys []string
	isComplete := true
	for i, identity := range wanted {
		if slices.Contains(present, identity) {
			continue
		}
		isComplete = false
		if key := keyOf(own[i]); key != "" && slices.Contains(previous, identity) {
			editedKeys = append(editedKeys, key)
		}
	}
	merged := []any{}
	if !isComplete {
		merged = append(merged, own...)
	}
	for i, identity := range present {
		isOwn := slices.Contains(wanted, identity)
		if isOwn && isComplete || !isOwn && !slices.Contains(previous, identity) && !slices.Contains(editedKeys, keyOf(live[i])) {
			merged = append(merged, runtime.DeepCopyJSONValue(live[i]))
		}
	}
	return merged
}

// identitiesOf identifies references by their name, and selector expressions by their content.
func identitiesOf(items []any) []string {
	identities := make([]string, len(items))
	for i, item := range items {
		if identities[i] = nameOf(item); keyOf(item) != "" {
			fields := item.(map[string]any)
			values, _ := fields["values"].([]any)
			identities[i] = strings.TrimSpace(fmt.Sprintln(append([]any{fields["key"], fields["operator"]}, values...)...))
		}
	}
	return identities
}

func keyOf(item any) string {
	fields, _ := item.(map[string]any)
	key, _ := fields["key"].(string)
	return key
}

func selectorOf(service *unstructured.Unstructured) map[string]any {
	if kindOf(service) != "Service" {
		return nil
	}
	value, _, _ := unstructured.NestedFieldNoCopy(service.Object, "spec", "selector")
	selector, _ := value.(map[string]any)
	return selector
}

// DropAggregatedRules removes the rules from the manifest of an aggregated ClusterRole. Kubernetes overwrites them.
func DropAggregatedRules(manifest *unstructured.Unstructured) {
	if kindOf(manifest) == "ClusterRole.rbac.authorization.k8s.io" && manifest.Object["aggregationRule"] != nil {
		delete(manifest.Object, "rules")
	}
}

func kindOf(object *unstructured.Unstructured) string {
	return object.GroupVersionKind().GroupKind().String()
}
