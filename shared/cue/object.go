package cue

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"math/big"
	"strings"

	"cuelang.org/go/cue"
)

// decodeObject converts a concrete value to a Kubernetes object, and returns all validation problems. Name and
// namespace are optional. So is apiVersion, as in KubeVela; the spoke then reports an unknown kind.
func decodeObject(value cue.Value) (map[string]any, []Problem) {
	reader := &decoder{}
	decoded := reader.value(value)
	if len(reader.problems) > 0 {
		return nil, reader.problems
	}
	object, ok := decoded.(map[string]any)
	if !ok {
		return nil, []Problem{ProblemAt(value, "the value must be a Kubernetes object")}
	}
	for _, message := range validateObject(object, "kind") {
		reader.report(value, message)
	}
	return object, reader.problems
}

// plainObject is the fast path of decodeObject for JSON decoded with json.Number. It returns false for an invalid
// object; decodeObject then provides the details.
func plainObject(plain map[string]any) (object map[string]any, ok bool) {
	decoded, ok := withNumbers(plain)
	if !ok {
		return nil, false
	}
	object = decoded.(map[string]any)
	return object, len(validateObject(object, "kind")) == 0
}

// withNumbers converts each json.Number in value to int64 or float64, in place.
func withNumbers(value any) (decoded any, ok bool) {
	switch value := value.(type) {
	case map[string]any:
		for key, field := range value {
			if value[key], ok = withNumbers(field); !ok {
				return nil, false
			}
		}
	case []any:
		for i, item := range value {
			if value[i], ok = withNumbers(item); !ok {
				return nil, false
			}
		}
	case json.Number:
		if integer, err := value.Int64(); err == nil {
			return integer, true
		}
		if !strings.Contains(value.String(), ".") {
			return nil, false // an integer beyond int64
		}
		float, err := value.Float64()
		return float, err == nil
	}
	return value, true
}

// validateObject checks the metadata types that all Kubernetes objects share, and that the required string fields are
// set. It returns one message per violation.
func validateObject(object map[string]any, required ...string) []string {
	var messages []string
	for _, required := range required {
		if text, _ := object[required].(string); text == "" {
			messages = append(messages, fmt.Sprintf("the object has no %s", required))
		}
	}
	metadata, ok := object["metadata"].(map[string]any)
	if _, exists := object["metadata"]; exists && !ok { // null too, because a name cannot be set on it
		return append(messages, "metadata must be a map")
	}
	for _, key := range []string{"name", "namespace"} {
		if _, ok := metadata[key].(string); !ok && metadata[key] != nil {
			messages = append(messages, fmt.Sprintf("metadata.%s must be a string", key))
		}
	}
	for _, key := range []string{"labels", "annotations"} {
		values, ok := metadata[key].(map[string]any)
		if !ok && metadata[key] != nil {
			messages = append(messages, fmt.Sprintf("metadata.%s must be a map of strings", key))
		}
		for _, name := range sortedKeys(values) {
			if _, ok := values[name].(string); !ok {
				got := fmt.Sprint(values[name])
				if values[name] == nil {
					got = "null"
				}
				messages = append(messages, fmt.Sprintf("metadata.%s: %q must be a string, got %s", key, name, got))
			}
		}
	}
	return messages
}

// decoder converts concrete CUE values to unstructured content: maps, lists, strings, booleans, int64 and float64.
// Integers never pass through a float, and those that overflow int64 are reported.
type decoder struct {
	problems []Problem
}

func (d *decoder) value(value cue.Value) any {
	value, _ = value.Default()
	switch value.Kind() {
	case cue.NullKind:
		return nil
	case cue.BoolKind:
		return check(d, value, value.Bool)
	case cue.StringKind:
		return check(d, value, value.String)
	case cue.BytesKind:
		return base64.StdEncoding.EncodeToString(check(d, value, value.Bytes))
	case cue.IntKind:
		return d.integer(value)
	case cue.FloatKind:
		return check(d, value, value.Float64)
	case cue.ListKind:
		return d.list(value)
	case cue.StructKind:
		return d.object(value)
	}
	d.report(value, fmt.Sprintf("incomplete value %v", value))
	return nil
}

func (d *decoder) integer(value cue.Value) any {
	var exact big.Int
	if _, err := value.Int(&exact); err != nil {
		d.report(value, err.Error())
		return nil
	}
	if !exact.IsInt64() {
		d.report(value, fmt.Sprintf(
			"integer %s does not fit into the 64 bits of a Kubernetes integer: use a string if the field accepts one", &exact))
		return nil
	}
	return exact.Int64()
}

func (d *decoder) list(value cue.Value) any {
	items, err := value.List()
	if err != nil {
		d.report(value, err.Error())
		return nil
	}
	list := []any{}
	for items.Next() {
		list = append(list, d.value(items.Value()))
	}
	return list
}

func (d *decoder) object(value cue.Value) any {
	fields, err := value.Fields()
	if err != nil {
		d.report(value, err.Error())
		return nil
	}
	object := map[string]any{}
	for fields.Next() {
		object[fields.Selector().Unquoted()] = d.value(fields.Value())
	}
	return object
}

func (d *decoder) report(value cue.Value, message string) {
	d.problems = append(d.problems, ProblemAt(value, message))
}

// check calls get and reports its error, which cannot occur for a value of the right kind.
func check[T any](d *decoder, value cue.Value, get func() (T, error)) T {
	got, err := get()
	if err != nil {
		d.report(value, err.Error())
	}
	return got
}
