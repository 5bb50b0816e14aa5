package offline

import "encoding/json"

// Schema is the subset of JSON Schema 2020-12 that parameters need.
type Schema struct {
	Dialect     string `json:"$schema,omitempty"`
	Title       string `json:"title,omitempty"`
	Description string `json:"description,omitempty"`
	// Type is a string, a list of strings, or nil for any type.
	Type    any   `json:"type,omitempty"`
	Default any   `json:"default,omitempty"`
	Const   any   `json:"const,omitempty"`
	Enum    []any `json:"enum,omitempty"`

	Minimum          json.Number `json:"minimum,omitempty"`
	ExclusiveMinimum json.Number `json:"exclusiveMinimum,omitempty"`
	Maximum          json.Number `json:"maximum,omitempty"`
	ExclusiveMaximum json.Number `json:"exclusiveMaximum,omitempty"`
	MultipleOf       json.Number `json:"multipleOf,omitempty"`
	MinLength        json.Number `json:"minLength,omitempty"`
	MaxLength        json.Number `json:"maxLength,omitempty"`
	MinItems         json.Number `json:"minItems,omitempty"`
	MaxItems         json.Number `json:"maxItems,omitempty"`
	Pattern          string      `json:"pattern,omitempty"`

	Properties map[string]*Schema `json:"properties,omitempty"`
	Required   []string           `json:"required,omitempty"`
	// AdditionalProperties is a *Schema, false to reject other fields, or nil to allow any.
	AdditionalProperties any       `json:"additionalProperties,omitempty"`
	Items                *Schema   `json:"items,omitempty"`
	PrefixItems          []*Schema `json:"prefixItems,omitempty"`
	Not                  *Schema   `json:"not,omitempty"`
	AnyOf                []*Schema `json:"anyOf,omitempty"`
	AllOf                []*Schema `json:"allOf,omitempty"`
	// Comment holds a CUE constraint that JSON Schema cannot express.
	Comment string `json:"$comment,omitempty"`

	// order lists the keys of Properties in declaration order.
	order []string
	// defaultText is the default for display. One that depends on the context is CUE, not JSON.
	defaultText string
}
