// Package helmvalues keeps the Go types of the numbers in a chart's values, which JSON loses. Templates can tell them apart: Helm reads
// the numbers in a values file as float64, and whole numbers in --set as int64. Integers records the types, and WithTypes restores them.
package helmvalues

import (
	"math"
	"slices"
	"strconv"
	"strings"
)

var escapeKey = strings.NewReplacer("~", "~0", "/", "~1")

// Integers returns the sorted JSON pointers of the numbers that have an integer type.
func Integers(values map[string]any) []string {
	var pointers []string
	convert(values, "", func(pointer string, leaf any) any {
		switch leaf.(type) {
		case int, int32, int64:
			pointers = append(pointers, pointer)
		}
		return leaf
	})
	slices.Sort(pointers)
	return pointers
}

// WithTypes returns a copy of decoded JSON in which the whole numbers at these pointers are int64, and all other numbers are float64.
// A pointer to anything else has no effect, because an override may have replaced the value.
func WithTypes(values map[string]any, integers []string) map[string]any {
	integers = slices.Sorted(slices.Values(integers))
	return convert(values, "", func(pointer string, leaf any) any {
		_, isInteger := slices.BinarySearch(integers, pointer)
		switch number := leaf.(type) {
		case int64:
			if !isInteger {
				return float64(number)
			}
		case float64:
			if isInteger && number == math.Trunc(number) && math.Abs(number) < 1<<63 {
				return int64(number)
			}
		}
		return leaf
	}).(map[string]any)
}

// convert copies maps and lists, and replaces all other values.
func convert(value any, pointer string, replace func(pointer string, leaf any) any) any {
	switch parent := value.(type) {
	case map[string]any:
		copied := make(map[string]any, len(parent))
		for key, child := range parent {
			copied[key] = convert(child, pointer+"/"+escapeKey.Replace(key), replace)
		}
		return copied
	case []any:
		copied := make([]any, len(parent))
		for i, child := range parent {
			copied[i] = convert(child, pointer+"/"+strconv.Itoa(i), replace)
		}
		return copied
	}
	return replace(pointer, value)
}
