package schema

import (
	"fmt"
	"math"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

// Check rejects objects with missing or mistyped fields, as the API server would. The error names the file and line.
// Unknown kinds and local config pass. Unknown fields pass too, because newer clusters may have them.
func (s *Schemas) Check(resources []*content.Resource) error {
	for _, resource := range resources {
		if resource.IsLocal() || resource.GetKind() == content.KptfileName || strings.HasSuffix(resource.Group(), "config.k8s.io") { // local config
			continue
		}
		for _, path := range [][]string{{"apiVersion"}, {"kind"}, {"metadata", "name"}} {
			if value := lookup(resource.YNode(), path...); value.Tag == yaml.NodeTagNull {
				return fmt.Errorf("%s: %s must not be null", resource.PlaceOf(value), strings.Join(path, "."))
			}
		}
		if found := check(resource.YNode(), s.shapeOf(resource), 0); found != nil {
			return fmt.Errorf("%s: %s: %s", resource.PlaceOf(found.node), resource.Identity(), found.describe(strings.TrimPrefix(found.path, ".")))
		}
	}
	return nil
}

// problem describes an invalid value. Its path is built on the way back up, so that valid objects need none.
type problem struct {
	node     *yaml.Node
	path     string
	describe func(path string) string
}

// check returns the first problem of a value whose path has the given length.
func check(node *yaml.Node, expected shape, pathLength int) *problem {
	node = lookup(node)
	if pathLength > content.MaxPath { // aliases can nest deeper than the source text
		return &problem{node: node, describe: func(string) string { return "the value is too deep" }}
	}
	if node.Tag == yaml.NodeTagNull {
		return nil
	}
	if wanted := expected.jsonType(); !isOfType(node, wanted) {
		return &problem{node: node, describe: func(path string) string { return path + " must be of type " + wanted }}
	}
	if node.Kind == yaml.MappingNode {
		return checkFields(node, expected, pathLength)
	}
	for i, element := range node.Content {
		if found := check(element, expected.element(), pathLength+1); found != nil {
			found.path = fmt.Sprintf("[%d]%s", i, found.path)
			return found
		}
	}
	return nil
}

func isOfType(node *yaml.Node, wanted string) bool {
	switch wanted {
	case numberOrString:
		return node.Kind == yaml.ScalarNode
	case "object":
		return node.Kind == yaml.MappingNode
	case "array":
		return node.Kind == yaml.SequenceNode
	case "string":
		return node.Kind == yaml.ScalarNode && !isOfType(node, "number") && !isOfType(node, "boolean")
	case "integer":
		var number float64 // 1.0 and 1e3 are sent as integers
		return node.Tag == yaml.NodeTagInt || node.Tag == yaml.NodeTagFloat && node.Decode(&number) == nil && number == math.Trunc(number)
	case "number":
		return node.Tag == yaml.NodeTagInt || node.Tag == yaml.NodeTagFloat
	case "boolean":
		return node.Tag == yaml.NodeTagBool
	}
	return true
}

func checkFields(node *yaml.Node, expected shape, pathLength int) *problem {
	for i := 0; i+1 < len(node.Content); i += 2 {
		name := node.Content[i].Value
		field := expected.field(name)
		if node.Content[i].Tag == yaml.MergeTag || pathLength == 0 && name == "status" { // API servers drop the status
			field = unknown{}
		}
		if found := check(node.Content[i+1], field, pathLength+1+len(name)); found != nil {
			found.path = "." + name + found.path
			return found
		}
	}
	for _, name := range expected.required() {
		if lookup(node, name).IsZero() {
			return &problem{node: node, path: "." + name, describe: func(path string) string { return "the field " + path + " is missing" }}
		}
	}
	return nil
}
