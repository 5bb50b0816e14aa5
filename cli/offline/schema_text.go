package offline

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
)

// typeText returns the type for display, in CUE and YAML terms.
func (s *Schema) typeText() string {
	if s.AnyOf != nil {
		var names []string
		for _, alternative := range s.AnyOf {
			if name := alternative.typeText(); len(names) == 0 || names[len(names)-1] != name {
				names = append(names, name)
			}
		}
		return strings.Join(names, " or ")
	}
	switch kind := s.Type.(type) {
	case string:
		return s.nameOf(kind)
	case []string:
		names := make([]string, len(kind))
		for i, name := range kind {
			names[i] = s.nameOf(name)
		}
		return strings.Join(names, " or ")
	}
	return "any"
}

func (s *Schema) nameOf(kind string) string {
	rest, _ := s.AdditionalProperties.(*Schema)
	switch {
	case kind == "integer":
		return "int"
	case kind == "boolean":
		return "bool"
	case kind == "object" && rest != nil && len(s.order) == 0:
		return "map of " + rest.typeText()
	case kind == "object":
		return "map"
	case kind == "array" && s.Items != nil:
		return "list of " + s.Items.typeText()
	case kind == "array":
		return "list"
	}
	return kind
}

// constraint returns the constraints for display.
func (s *Schema) constraint() string {
	var parts []string
	for _, bound := range []struct {
		prefix string
		limit  json.Number
	}{
		{"≥ ", s.Minimum}, {"> ", s.ExclusiveMinimum}, {"≤ ", s.Maximum}, {"< ", s.ExclusiveMaximum}, {"multiple of ", s.MultipleOf},
		{"length ≥ ", s.MinLength}, {"length ≤ ", s.MaxLength}, {"items ≥ ", s.MinItems}, {"items ≤ ", s.MaxItems},
	} {
		if bound.limit != "" {
			parts = append(parts, bound.prefix+bound.limit.String())
		}
	}
	if s.Pattern != "" {
		parts = append(parts, "matches "+s.Pattern)
	}
	if s.Enum != nil {
		parts = append(parts, "one of "+joinValues(s.Enum))
	}
	if s.Const != nil && s.Type != "null" {
		parts = append(parts, "always "+joinValues([]any{s.Const}))
	}
	if s.Not != nil {
		parts = append(parts, "not "+cmp.Or(s.Not.negated(), "-"))
	}
	for _, part := range s.AllOf {
		parts = append(parts, part.constraint())
	}
	if forms := s.forms(); forms != nil {
		parts = append(parts, fmt.Sprintf("one of %d forms", len(forms)))
	}
	parts = append(parts, s.alternatives()...)
	if s.Comment != "" {
		parts = append(parts, s.Comment)
	}
	return strings.Join(parts, ", ")
}

// negated describes the operand of a not.
func (s *Schema) negated() string {
	if s.Const != nil {
		return joinValues([]any{s.Const})
	}
	return s.constraint()
}

// alternatives describes the constraints of each alternative, unless an unconstrained one has the same type.
func (s *Schema) alternatives() []string {
	unconstrained := map[string]bool{}
	for _, alternative := range s.AnyOf {
		if alternative.constraint() == "" {
			unconstrained[alternative.typeText()] = true
		}
	}
	var texts []string
	for _, alternative := range s.AnyOf {
		if kind := alternative.typeText(); !unconstrained[kind] {
			texts = append(texts, kind+" "+alternative.constraint())
		}
	}
	if len(texts) == 0 {
		return nil
	}
	return []string{strings.Join(texts, " or ")}
}

func joinValues(values []any) string {
	texts := make([]string, len(values))
	for i, value := range values {
		if encoded, ok := value.(json.RawMessage); ok {
			texts[i] = string(encoded)
		}
	}
	return strings.Join(texts, ", ")
}
