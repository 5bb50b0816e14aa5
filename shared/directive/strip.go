package directive

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/exact"
)

// stripper removes directives from properties.
type stripper struct {
	open      []string
	malformed []Unresolved
}

func (s *stripper) strip(properties []byte) ([]byte, error) {
	if !Has(properties) {
		return properties, nil
	}
	if err := cue.CheckProperties(properties); err != nil {
		return nil, err
	}
	fields := map[string]any{}
	if err := exact.Decode(properties, &fields); err != nil {
		return nil, fmt.Errorf("decoding properties: %w", err)
	}
	if s.isOpen(nil, fields) {
		// The root is a directive, so all properties are unknown.
		s.open, fields = append(s.open, ""), map[string]any{}
	}
	s.fields(nil, fields)
	if len(s.malformed) > 0 {
		return nil, &UnresolvedError{Unresolved: s.malformed}
	}
	return json.Marshal(fields)
}

func (s *stripper) fields(path []string, fields map[string]any) {
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		fieldPath := append(slices.Clip(path), key)
		if s.isOpen(fieldPath, fields[key]) {
			s.open = append(s.open, cue.ParameterPath(fieldPath))
			delete(fields, key)
			continue
		}
		if nested, ok := fields[key].(map[string]any); ok {
			s.fields(fieldPath, nested)
		}
	}
}

// isOpen reports whether value is a directive, or a list that contains one at any depth.
func (s *stripper) isOpen(path []string, value any) bool {
	switch value := value.(type) {
	case map[string]any:
		_, ok, err := parse(value, false)
		if err != nil {
			s.malformed = append(s.malformed, Unresolved{Path: cue.ParameterPath(path), Directive: "from elsewhere", Reason: err.Error()})
		}
		return ok
	case []any:
		return slices.ContainsFunc(value, func(item any) bool { return s.hasOpen(path, item) })
	}
	return false
}

func (s *stripper) hasOpen(path []string, value any) bool {
	if s.isOpen(path, value) {
		return true
	}
	fields, _ := value.(map[string]any)
	for _, field := range fields {
		if s.hasOpen(path, field) {
			return true
		}
	}
	return false
}
