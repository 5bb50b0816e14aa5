package offline

import (
	"encoding/json"
	"strconv"
	"strings"
)

// sampleOf returns a minimal value that satisfies schema. ok is false for constraints that it cannot satisfy, such as
// patterns.
func sampleOf(schema *Schema) (value any, ok bool) {
	switch {
	case schema.Const != nil:
		return schema.Const, true
	case len(schema.Enum) > 0:
		return schema.Enum[0], true
	case len(schema.AnyOf) > 0:
		return sampleOf(schema.AnyOf[0])
	case schema.Not != nil || len(schema.AllOf) > 0 || schema.Comment != "" || schema.Pattern != "":
		return nil, false
	}
	switch typeName(schema.Type) {
	case "string":
		lower, _ := strconv.Atoi(schema.MinLength.String())
		return strings.Repeat("x", max(lower, 1)), true
	case "integer", "number":
		return sampleNumber(schema)
	case "boolean":
		return true, true
	case "array":
		return sampleList(schema)
	case "object":
		return sampleMap(schema)
	}
	return nil, false
}

func typeName(typ any) string {
	switch typ := typ.(type) {
	case string:
		return typ
	case []string:
		if len(typ) > 0 {
			return typ[len(typ)-1] // null comes first
		}
	}
	return ""
}

func sampleNumber(schema *Schema) (any, bool) {
	if schema.MultipleOf != "" {
		return nil, false
	}
	number := 1.0
	if lower, err := schema.Minimum.Float64(); err == nil {
		number = max(number, lower)
	}
	if lower, err := schema.ExclusiveMinimum.Float64(); err == nil {
		number = max(number, lower+1)
	}
	if upper, err := schema.Maximum.Float64(); err == nil {
		number = min(number, upper)
	}
	if upper, err := schema.ExclusiveMaximum.Float64(); err == nil {
		number = min(number, upper-1)
	}
	return json.Number(strconv.FormatFloat(number, 'f', -1, 64)), true
}

func sampleList(schema *Schema) (any, bool) {
	list := []any{}
	for _, item := range schema.PrefixItems {
		value, ok := sampleOf(item)
		if !ok {
			return nil, false
		}
		list = append(list, value)
	}
	lower, _ := strconv.Atoi(schema.MinItems.String())
	for len(list) < lower {
		if schema.Items == nil {
			return nil, false
		}
		value, ok := sampleOf(schema.Items)
		if !ok {
			return nil, false
		}
		list = append(list, value)
	}
	return list, true
}

func sampleMap(schema *Schema) (any, bool) {
	fields := map[string]any{}
	for _, name := range schema.Required {
		value, ok := sampleOf(schema.Properties[name])
		if !ok {
			return nil, false
		}
		fields[name] = value
	}
	return fields, true
}
