// Package fields finds the fields of a YAML document that decoding would drop. Unknown is the entry point.
package fields

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

// Field is a key of a mapping.
type Field struct {
	// Path locates the field, for example pipeline.mutators[0].image.
	Path string
	Key  *yaml.Node
}

// Unknown returns the fields of node that T does not declare. Maps and yaml.Node accept everything. Values of the wrong type are left to the decoder.
func Unknown[T any](node *yaml.Node) []Field { return unknown(node, reflect.TypeFor[T](), "") }

func unknown(node *yaml.Node, target reflect.Type, path string) (found []Field) {
	node = cmp.Or(node.Alias, node)
	switch {
	case target.Kind() == reflect.Pointer:
		return unknown(node, target.Elem(), path)
	case target.Kind() == reflect.Slice && node.Kind == yaml.SequenceNode:
		for i, element := range node.Content {
			found = append(found, unknown(element, target.Elem(), fmt.Sprintf("%s[%d]", path, i))...)
		}
	case target.Kind() == reflect.Struct && target != reflect.TypeFor[yaml.Node]() && node.Kind == yaml.MappingNode:
		for i := 0; i+1 < len(node.Content); i += 2 {
			key, value := node.Content[i], node.Content[i+1]
			fieldPath := strings.TrimPrefix(path+"."+key.Value, ".")
			switch field := typeOf(target, key.Value); {
			case key.Tag == yaml.MergeTag && value.Kind == yaml.SequenceNode:
				found = append(found, unknown(value, reflect.SliceOf(target), path)...)
			case key.Tag == yaml.MergeTag:
				found = append(found, unknown(value, target, path)...)
			case field == nil:
				found = append(found, Field{Path: fieldPath, Key: key})
			default:
				found = append(found, unknown(value, field, fieldPath)...)
			}
		}
	}
	return found
}

// typeOf returns the type of the struct field that the YAML decoder stores a key in, or nil.
func typeOf(parent reflect.Type, key string) reflect.Type {
	for field := range parent.Fields() {
		name, options, _ := strings.Cut(field.Tag.Get("yaml"), ",")
		if strings.Contains(options, "inline") {
			if found := typeOf(field.Type, key); found != nil {
				return found
			}
		} else if field.IsExported() && cmp.Or(name, strings.ToLower(field.Name)) == key {
			return field.Type
		}
	}
	return nil
}
