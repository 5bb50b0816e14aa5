package schema

import (
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

// oldBooleans are the words that are booleans in YAML 1.1, which kubectl reads, and strings in YAML 1.2.
var oldBooleans = map[string]string{
	"y": "true", "Y": "true", "yes": "true", "Yes": "true", "YES": "true", "on": "true", "On": "true", "ON": "true",
	"n": "false", "N": "false", "no": "false", "No": "false", "NO": "false", "off": "false", "Off": "false", "OFF": "false",
}

// Normalize gives the values of an object the types that kubectl would send: keys and dates are strings, and an unquoted yes or off is a
// boolean in a boolean field. With untypedBooleans, it is also one in a field of unknown type.
func (s *Schemas) Normalize(resource *content.Resource, untypedBooleans bool) {
	normalize(resource.YNode(), s.shapeOf(resource), untypedBooleans)
}

func normalize(node *yaml.Node, expected shape, untypedBooleans bool) {
	switch node = lookup(node); node.Kind {
	case yaml.MappingNode:
		for i := 0; i+1 < len(node.Content); i += 2 {
			key, value := lookup(node.Content[i]), node.Content[i+1]
			if key.Tag == yaml.MergeTag {
				for _, mapping := range mergedMappings(value) {
					normalize(mapping, expected, untypedBooleans)
				}
				continue
			}
			if key.Kind == yaml.ScalarNode && key.Tag != yaml.NodeTagString {
				node.Content[i] = yaml.NewStringRNode(key.Value).YNode()
			}
			normalize(value, expected.field(key.Value), untypedBooleans)
		}
	case yaml.SequenceNode:
		for _, element := range node.Content {
			normalize(element, expected.element(), untypedBooleans)
		}
	case yaml.ScalarNode:
		if node.Tag == "!!timestamp" {
			node.Tag = yaml.NodeTagString
		}
		if value := oldBooleans[node.Value]; value != "" && node.Style == 0 {
			if wanted := expected.jsonType(); wanted == "boolean" || wanted == "" && untypedBooleans {
				node.Tag, node.Value = yaml.NodeTagBool, value
			}
		}
	}
}
