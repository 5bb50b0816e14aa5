package function

import (
	"bytes"
	"encoding/gob"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// nodeList is a list on its way to a worker and back. It has the nodes as they are: written as text and read again, some comments are elsewhere.
type nodeList struct {
	Items      []nodeItem
	Config     *yaml.Node
	ConfigFile string
	Results    []v1alpha1.ResultItem
}

type nodeItem struct {
	Node  *yaml.Node
	File  string
	Index int
}

func encodeNodes(list *ResourceList) ([]byte, error) {
	sent := nodeList{ConfigFile: list.ConfigFile, Results: list.Results}
	if list.Config != nil {
		sent.Config = list.Config.Document()
	}
	for _, item := range list.Items {
		sent.Items = append(sent.Items, nodeItem{Node: item.Document(), File: item.File, Index: item.Index})
	}
	var encoded bytes.Buffer
	err := gob.NewEncoder(&encoded).Encode(sent)
	return encoded.Bytes(), err
}

func decodeNodes(encoded []byte) (*ResourceList, error) {
	var sent nodeList
	if err := gob.NewDecoder(bytes.NewReader(encoded)).Decode(&sent); err != nil {
		return nil, err
	}
	list := &ResourceList{ConfigFile: sent.ConfigFile, Results: sent.Results}
	if sent.Config != nil {
		list.Config = yaml.NewRNode(sent.Config)
	}
	for _, item := range sent.Items {
		link(item.Node, map[string]*yaml.Node{})
		list.Items = append(list.Items, &content.Resource{RNode: yaml.NewRNode(item.Node), File: item.File, Index: item.Index})
	}
	return list, nil
}

// link has aliases refer to the nodes with their anchors, of which they have got copies.
func link(node *yaml.Node, anchors map[string]*yaml.Node) {
	if node.Anchor != "" {
		anchors[node.Anchor] = node
	}
	if anchor := anchors[node.Value]; node.Kind == yaml.AliasNode && anchor != nil {
		node.Alias = anchor
	}
	for _, part := range node.Content {
		link(part, anchors)
	}
}
