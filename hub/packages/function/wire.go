package function

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"strconv"

	"sigs.k8s.io/kustomize/kyaml/comments"
	"sigs.k8s.io/kustomize/kyaml/order"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Annotations that tell functions in other processes where an object is. Functions that were written before the first pair existed know the
// second one only.
const (
	pathAnnotation        = "internal.config.kubernetes.io/path"
	indexAnnotation       = "internal.config.kubernetes.io/index"
	legacyPathAnnotation  = "config.kubernetes.io/path"
	legacyIndexAnnotation = "config.kubernetes.io/index"
	// idAnnotation is the place in the list that was sent, by which an object is known wherever the function moves it.
	idAnnotation = "internal.config.kubernetes.io/id"
)

// placeAnnotations returns the keys and values that tell a function where the object is.
func placeAnnotations(item *content.Resource, id int) [][2]string {
	index := strconv.Itoa(item.Index)
	return [][2]string{
		{pathAnnotation, item.File}, {indexAnnotation, index}, {legacyPathAnnotation, item.File}, {legacyIndexAnnotation, index}, {idAnnotation, strconv.Itoa(id)},
	}
}

// readPlace returns an object without a node at the place that its annotations name, and the one that it was made from, which is empty for a new one.
func readPlace(annotations map[string]string, sent []*content.Resource) (placed, before *content.Resource, err error) {
	before = &content.Resource{}
	if id, err := strconv.Atoi(annotations[idAnnotation]); err == nil && id >= 0 && id < len(sent) {
		before = sent[id]
	}
	placed = &content.Resource{File: changedFrom(before.File, annotations[pathAnnotation], annotations[legacyPathAnnotation])}
	if index := changedFrom(strconv.Itoa(before.Index), annotations[indexAnnotation], annotations[legacyIndexAnnotation]); index != "" {
		if placed.Index, err = strconv.Atoi(index); err != nil {
			return nil, nil, fmt.Errorf("the index %q of an object in %s is no number", index, placed.File)
		}
	}
	return placed, before, nil
}

// encodeList writes a list as YAML, as the KRM functions specification has it.
func encodeList(list *ResourceList) ([]byte, error) {
	items := make([]*yaml.Node, 0, len(list.Items))
	for i, item := range list.Items {
		placed := item.Copy()
		for _, annotation := range placeAnnotations(item, i) {
			if err := placed.PipeE(yaml.SetAnnotation(annotation[0], annotation[1])); err != nil {
				return nil, fmt.Errorf("%s: %w", item.Place(), err)
			}
		}
		items = append(items, placed.YNode())
	}
	fields := []*yaml.Node{
		yaml.NewStringRNode("apiVersion").YNode(), yaml.NewStringRNode("config.kubernetes.io/v1").YNode(),
		yaml.NewStringRNode("kind").YNode(), yaml.NewStringRNode("ResourceList").YNode(),
		yaml.NewStringRNode("items").YNode(), {Kind: yaml.SequenceNode, Content: items},
	}
	if list.Config != nil {
		fields = append(fields, yaml.NewStringRNode("functionConfig").YNode(), list.Config.YNode())
	}
	text, err := yaml.NewRNode(&yaml.Node{Kind: yaml.MappingNode, Content: fields}).String()
	return []byte(text), err
}

// decodeList reads a list. The objects that were sent before, if there are any, are replaced by those that were made of them.
func decodeList(text []byte, sent []*content.Resource) (*ResourceList, error) {
	root, err := yaml.Parse(string(text))
	if err != nil {
		return nil, err
	}
	if root.GetKind() != "ResourceList" {
		return nil, errors.New("it is no ResourceList")
	}
	list := &ResourceList{}
	if config := root.Field("functionConfig"); config != nil && !yaml.IsMissingOrNull(config.Value) {
		list.Config = config.Value
	}
	if results := root.Field("results"); results != nil && !yaml.IsMissingOrNull(results.Value) {
		if list.Results, err = decodeResults(results.Value); err != nil {
			return nil, err
		}
	}
	if items := root.Field("items"); items != nil {
		for _, item := range items.Value.Content() {
			resource, err := decodeItem(yaml.NewRNode(item), sent)
			if err != nil {
				return nil, err
			}
			list.Items = append(list.Items, resource)
		}
	}
	return list, nil
}

func decodeItem(node *yaml.RNode, sent []*content.Resource) (*content.Resource, error) {
	if node.YNode().Kind != yaml.MappingNode || node.GetApiVersion() == "" || node.GetKind() == "" {
		return nil, errors.New("one of its items is no Kubernetes object")
	}
	resource, before, err := readPlace(node.GetAnnotations(), sent)
	if err != nil {
		return nil, err
	}
	resource.RNode = node
	for _, annotation := range placeAnnotations(resource, 0) {
		if err := node.PipeE(yaml.ClearAnnotation(annotation[0])); err != nil {
			return nil, err
		}
	}
	if err := yaml.ClearEmptyAnnotations(node); err != nil || before.RNode == nil {
		return resource, err
	}
	return resource, restore(before, resource)
}

// changedFrom returns the one of two annotations with the same meaning that a function has changed, since many only know one.
func changedFrom(before, current, legacy string) string {
	if current == before || current == "" {
		return cmp.Or(legacy, current)
	}
	return current
}

// restore gives an object the text that it had, as far as the function did not change it. Functions that work on values lose comments and the order
// of fields.
func restore(before, after *content.Resource) error {
	same, err := sameValue(before.RNode, after.RNode)
	if err != nil {
		return err
	}
	if same {
		after.RNode = before.RNode
		return nil
	}
	if err := errors.Join(comments.CopyComments(before.RNode, after.RNode), order.SyncOrder(before.RNode, after.RNode)); err != nil {
		return fmt.Errorf("%s: %w", before.Place(), err)
	}
	return nil
}

func sameValue(a, b *yaml.RNode) (bool, error) {
	var values [2]any
	for i, node := range []*yaml.RNode{a, b} {
		if err := node.YNode().Decode(&values[i]); err != nil {
			return false, err
		}
	}
	return reflect.DeepEqual(values[0], values[1]), nil
}

// decodeResults reads what a function reports: a list, or from older functions a mapping that has it.
func decodeResults(results *yaml.RNode) ([]v1alpha1.ResultItem, error) {
	if items := results.Field("items"); results.YNode().Kind == yaml.MappingNode && items != nil {
		results = items.Value
	}
	var decoded []v1alpha1.ResultItem
	if err := results.YNode().Decode(&decoded); err != nil {
		return nil, fmt.Errorf("its results cannot be read: %w", err)
	}
	return decoded, nil
}
