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

// Annotations that pass an object's location to out-of-process functions. Older functions know only the legacy pair.
const (
	pathAnnotation        = "internal.config.kubernetes.io/path"
	indexAnnotation       = "internal.config.kubernetes.io/index"
	legacyPathAnnotation  = "config.kubernetes.io/path"
	legacyIndexAnnotation = "config.kubernetes.io/index"
	// idAnnotation is the object's index in the input list, which identifies it even if the function moves it.
	idAnnotation = "internal.config.kubernetes.io/id"
)

// locationAnnotations returns the annotations that describe an object's location.
func locationAnnotations(item *content.Resource, id int) [][2]string {
	index := strconv.Itoa(item.Index)
	return [][2]string{
		{pathAnnotation, item.File}, {indexAnnotation, index}, {legacyPathAnnotation, item.File}, {legacyIndexAnnotation, index}, {idAnnotation, strconv.Itoa(id)},
	}
}

// readLocation returns a Resource with only the annotated location, and the matching input object, which is empty for a
// new object.
func readLocation(annotations map[string]string, sent []*content.Resource) (located, before *content.Resource, err error) {
	before = &content.Resource{}
	if id, err := strconv.Atoi(annotations[idAnnotation]); err == nil && id >= 0 && id < len(sent) {
		before = sent[id]
	}
	located = &content.Resource{File: changedFrom(before.File, annotations[pathAnnotation], annotations[legacyPathAnnotation])}
	if index := changedFrom(strconv.Itoa(before.Index), annotations[indexAnnotation], annotations[legacyIndexAnnotation]); index != "" {
		if located.Index, err = strconv.Atoi(index); err != nil {
			return nil, nil, fmt.Errorf("the index %q of an object in %s is not a number", index, located.File)
		}
	}
	return located, before, nil
}

// encodeList encodes a list as YAML, according to the KRM functions specification.
func encodeList(list *ResourceList) ([]byte, error) {
	items := make([]*yaml.Node, 0, len(list.Items))
	for i, item := range list.Items {
		located := item.Copy()
		for _, annotation := range locationAnnotations(item, i) {
			if err := located.PipeE(yaml.SetAnnotation(annotation[0], annotation[1])); err != nil {
				return nil, fmt.Errorf("%s: %w", item.Place(), err)
			}
		}
		items = append(items, located.YNode())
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

// decodeList decodes a list. Objects that match an input in sent get their formatting restored.
func decodeList(text []byte, sent []*content.Resource) (*ResourceList, error) {
	root, err := yaml.Parse(string(text))
	if err != nil {
		return nil, err
	}
	if root.GetKind() != "ResourceList" {
		return nil, errors.New("it is not a ResourceList")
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
		return nil, errors.New("one of its items is not a Kubernetes object")
	}
	resource, before, err := readLocation(node.GetAnnotations(), sent)
	if err != nil {
		return nil, err
	}
	resource.RNode = node
	for _, annotation := range locationAnnotations(resource, 0) {
		if err := node.PipeE(yaml.ClearAnnotation(annotation[0])); err != nil {
			return nil, err
		}
	}
	if err := yaml.ClearEmptyAnnotations(node); err != nil || before.RNode == nil {
		return resource, err
	}
	return resource, restore(before, resource)
}

// changedFrom returns whichever of two equivalent annotations a function has changed, since many functions know only
// one.
func changedFrom(before, current, legacy string) string {
	if current == before || current == "" {
		return cmp.Or(legacy, current)
	}
	return current
}

// restore restores an object's formatting. Functions that work on decoded values lose comments and field order.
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

// decodeResults decodes a function's results: a list or, from older functions, a mapping with items.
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
