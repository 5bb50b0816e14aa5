package peerimport

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// field is a value of a peer's object that records whether a reader has used it. Its copies share that record.
type field[T any] struct {
	value  T
	isUsed *bool
}

// UnmarshalJSON implements json.Unmarshaler.
func (f *field[T]) UnmarshalJSON(text []byte) error {
	if string(text) == "null" {
		return nil
	}
	f.isUsed = new(bool)
	return unmarshal(text, &f.value)
}

// get returns the value, which the caller must convert or report.
func (f field[T]) get() T {
	if f.isUsed != nil {
		*f.isUsed = true
	}
	return f.value
}

// isSet does not count as a use.
func (f field[T]) isSet() bool { return f.isUsed != nil }

// isNonZero reports whether the field has a non-zero value. Argo CD treats a zero value as absent, so that is marked as
// used.
func (f field[T]) isNonZero() bool {
	if reflect.ValueOf(&f.value).Elem().IsZero() {
		f.get()
		return false
	}
	return true
}

// or returns this field if it is set, and otherwise the one that it overrides.
func (f field[T]) or(base field[T]) field[T] {
	if !f.isSet() {
		return base
	}
	base.get()
	return f
}

type tracked interface{ state() (reflect.Value, bool) }

func (f field[T]) state() (reflect.Value, bool) {
	return reflect.ValueOf(f.value), f.isUsed != nil && *f.isUsed
}

// unmarshal keeps numbers as they are written.
func unmarshal[T any](text []byte, into *T) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	return decoder.Decode(into)
}

// header is embedded in the structs of objects.
type header struct {
	APIVersion, Kind string
	Metadata         struct {
		Name, Namespace     string
		Labels, Annotations field[map[string]string]
	}
}

// serverFields are not part of a declaration. Finalizers are dealt with by the steps of the handover.
var serverFields = []string{
	"status", "metadata.uid", "metadata.resourceVersion", "metadata.generation", "metadata.creationTimestamp", "metadata.managedFields",
	"metadata.ownerReferences", "metadata.finalizers", "metadata.selfLink",
}

// convert decodes an object, passes it to a reader, and reports all fields that the reader has not used. After an error, the object as a whole
// is reported instead.
func convert[T any](o *origin, text []byte, read func(*T) error) {
	decoded, finish := decode[T](o, text)
	if decoded != nil {
		finish(read(decoded))
	}
}

// decode is convert for a reader that must wait for other objects. It returns nil if the object is invalid.
func decode[T any](o *origin, text []byte) (*T, func(error)) {
	decoded, fields := new(T), map[string]any{}
	err := errors.Join(unmarshal(text, decoded), unmarshal(text, &fields))
	if mismatch := (*json.UnmarshalTypeError)(nil); errors.As(err, &mismatch) {
		kind, _, _ := strings.Cut(mismatch.Value, " ")
		err = fmt.Errorf("%s has the wrong type, %s: correct it", strings.ToLower(mismatch.Field), kind)
	}
	if err != nil {
		o.gap("%v", err)
		return nil, nil
	}
	return decoded, func(err error) {
		if err != nil {
			o.deliveries = nil
			o.gap("%v", err)
			return
		}
		o.reportUnused("", fields, reflect.ValueOf(decoded))
	}
}

// reportUnused compares JSON with the value that it was decoded into.
func (o *origin) reportUnused(path string, input any, decoded reflect.Value) {
	if decoded = reflect.Indirect(decoded); !decoded.IsValid() {
		return
	}
	if field, isField := decoded.Interface().(tracked); isField {
		if value, isUsed := field.state(); isUsed {
			o.reportUnused(path, input, value)
		} else {
			o.report(path, input)
		}
		return
	}
	switch input := input.(type) {
	case []any:
		for i := 0; decoded.Kind() == reflect.Slice && i < min(len(input), decoded.Len()); i++ {
			o.reportUnused(fmt.Sprintf("%s[%d]", path, i), input[i], decoded.Index(i))
		}
	case map[string]any:
		if decoded.Kind() != reflect.Struct {
			return
		}
		for _, key := range slices.Sorted(maps.Keys(input)) {
			inner := strings.TrimPrefix(path+"."+key, ".")
			if known, found := decoded.Type().FieldByNameFunc(func(name string) bool { return strings.EqualFold(name, key) }); found && !known.Anonymous {
				o.reportUnused(inner, input[key], decoded.FieldByIndex(known.Index))
			} else {
				o.report(inner, input[key])
			}
		}
	}
}

var (
	listIndex = regexp.MustCompile(`\[\d+\]`)
	// canonicalPath lets one table entry cover all locations of a field.
	canonicalPath = strings.NewReplacer("spec.sources.", "spec.source.", "targetCustomizations.", "", "targets.", "")
)

// report names a field that is not converted, with its nearest equivalent. It never prints the value.
func (o *origin) report(path string, value any) {
	if encoded := string(toJSON(value)); slices.Contains([]string{"null", `""`, "{}", "[]"}, encoded) || slices.Contains(serverFields, path) {
		return
	}
	canonical := canonicalPath.Replace(listIndex.ReplaceAllString(path, ""))
	known, isKnown := findEquivalent(o.kind, canonical)
	fields, isMap := value.(map[string]any)
	switch {
	case isKnown && (value == false || value == json.Number("0")): // the default of all known fields
	case isKnown && known.isHarmless:
		o.note("%s: %s", listIndex.ReplaceAllString(path, "[]"), known.advice)
	case isKnown:
		o.hasUnknownEffect = true
		o.gap("%s: %s", path, known.advice)
	case isMap && hasNestedEquivalent(o.kind, canonical):
		for _, key := range slices.Sorted(maps.Keys(fields)) {
			o.report(path+"."+key, fields[key])
		}
	default:
		o.hasUnknownEffect = true
		o.gap("%s: it is unknown, or has no equivalent here", path)
	}
}
