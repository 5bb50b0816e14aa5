package function

import (
	"bytes"
	"encoding/gob"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/yamltext"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// nodeList is the wire format of a ResourceList for workers. It carries nodes rather than text, because a YAML round
// trip moves some comments.
type nodeList struct {
	Items      []nodeItem
	Config     *yamltext.Packed
	ConfigFile string
	Results    []v1alpha1.ResultItem
}

type nodeItem struct {
	Node  yamltext.Packed
	File  string
	Index int
}

// usualSize is the estimated size of an object, in bytes.
const usualSize = 256

func encodeNodes(list *ResourceList) ([]byte, error) {
	sent := nodeList{ConfigFile: list.ConfigFile, Results: list.Results}
	if list.Config != nil {
		sent.Config = new(yamltext.Pack(list.Config.Document(), usualSize))
	}
	for _, item := range list.Items {
		sent.Items = append(sent.Items, nodeItem{Node: yamltext.Pack(item.Document(), usualSize), File: item.File, Index: item.Index})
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
		list.Config = yaml.NewRNode(sent.Config.Unpack(0))
	}
	for _, item := range sent.Items {
		list.Items = append(list.Items, &content.Resource{RNode: yaml.NewRNode(item.Node.Unpack(0)), File: item.File, Index: item.Index})
	}
	return list, nil
}
