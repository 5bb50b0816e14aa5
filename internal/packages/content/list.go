package content

import (
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

// isList distinguishes a List from an object whose kind merely ends in List, which has a name and no objects as items.
func (r *Resource) isList() bool {
	if !strings.HasSuffix(r.GetKind(), "List") || r.IsLocal() {
		return false
	}
	if r.GetName() == "" || r.GetKind() == "List" && r.Group() == "" {
		return true
	}
	items := r.Field("items")
	return items != nil && slices.ContainsFunc(items.Value.Content(), func(item *yaml.Node) bool {
		return item.Kind == yaml.MappingNode && yaml.NewRNode(item).Field("metadata") != nil
	})
}

// Expand returns the objects in a List, or the object itself if it is not a List.
func (r *Resource) Expand() ([]*Resource, error) {
	if !r.isList() {
		return []*Resource{r}, nil
	}
	items := r.Field("items")
	if items == nil || items.Value.YNode().Kind != yaml.SequenceNode && !items.Value.IsTaggedNull() {
		return nil, fmt.Errorf("%s: a %s needs a list of items, or metadata.name if it is a single object", r.Place(), r.GetKind())
	}
	var all []*Resource
	for _, node := range items.Value.Content() {
		node = copyNodes([]*yaml.Node{node}, map[*yaml.Node]*yaml.Node{})[0] // without aliases into other items
		item := &Resource{RNode: yaml.NewRNode(node), File: r.File, OverriddenLine: r.OverriddenLine, inList: true}
		item.noComments = r.noComments || items.Value.YNode().Style&yaml.FlowStyle != 0
		if node.Kind == yaml.MappingNode && item.GetKind() == "" && item.GetApiVersion() == "" { // as API servers return typed lists
			item.SetApiVersion(r.GetApiVersion())
			item.SetKind(strings.TrimSuffix(r.GetKind(), "List"))
		}
		if missing := missingField(item); missing != "" {
			return nil, fmt.Errorf("%s: %s is missing: every item of a %s must be a Kubernetes object", item.Place(), missing, r.GetKind())
		}
		expanded, err := item.Expand()
		if err != nil {
			return nil, err
		}
		all = append(all, expanded...)
	}
	return all, nil
}

// expandLists replaces the Lists of a file by their items. A malformed List stays, so that its package can be opened and fixed.
func expandLists(documents []*Resource) []*Resource {
	var all []*Resource
	for _, document := range documents {
		items, err := document.Expand()
		if err != nil {
			items = []*Resource{document}
		}
		for _, item := range items {
			item.Index = len(all)
			all = append(all, item)
		}
	}
	return all
}

// withItems returns a List with these objects as its items.
func withItems(list *Resource, objects []*Resource) *Resource {
	changed := *list
	changed.RNode = yaml.NewRNode(copyNodes([]*yaml.Node{list.Document()}, map[*yaml.Node]*yaml.Node{})[0])
	items := changed.Field("items").Value.YNode()
	items.Kind, items.Tag, items.Value, items.Content = yaml.SequenceNode, yaml.NodeTagSeq, "", nil
	for _, object := range objects {
		items.Content = append(items.Content, object.YNode())
	}
	return &changed
}
