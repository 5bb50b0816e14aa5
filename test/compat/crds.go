package main

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/utils/ptr"
)

type (
	crd        = apiextensionsv1.CustomResourceDefinition
	crdVersion = apiextensionsv1.CustomResourceDefinitionVersion
	schema     = apiextensionsv1.JSONSchemaProps
)

func (r *report) crds(old, current string) error {
	return compareFiles(r, old, current, "manifests/crds/*_*.yaml", func(_ string, before, after crd) { r.crd(before, after) })
}

func (r *report) crd(old, current crd) {
	kind := old.Spec.Names.Kind
	names := func(c crd) []string {
		n := c.Spec.Names
		return slices.Concat([]string{string(c.Spec.Scope), n.Kind, n.ListKind, n.Plural, n.Singular}, n.ShortNames, n.Categories)
	}
	for _, name := range missing(names(old), names(current)) {
		r.addf(kind, "name or scope %s removed", name)
	}
	for _, before := range old.Spec.Versions {
		where := kind + "/" + before.Name
		i := slices.IndexFunc(current.Spec.Versions, func(v crdVersion) bool { return v.Name == before.Name && v.Served })
		if i < 0 {
			r.addf(where, "no longer served")
			continue
		}
		after := current.Spec.Versions[i]
		if !reflect.DeepEqual(before.Subresources, after.Subresources) {
			r.addf(where, "subresources changed")
		}
		for _, field := range missing(before.SelectableFields, after.SelectableFields) {
			r.addf(where, "selectable field %s removed", field.JSONPath)
		}
		for _, column := range missing(before.AdditionalPrinterColumns, after.AdditionalPrinterColumns) {
			r.addf(where, "column %s removed or changed", column.Name)
		}
		// A default for the whole status only shows until the controller first writes it.
		if status, ok := before.Schema.OpenAPIV3Schema.Properties["status"]; ok && status.Default == nil {
			status.Default = after.Schema.OpenAPIV3Schema.Properties["status"].Default
			before.Schema.OpenAPIV3Schema.Properties["status"] = status
		}
		r.schema(where+" ", before.Schema.OpenAPIV3Schema, after.Schema.OpenAPIV3Schema)
	}
}

// schema requires current to accept and keep every value that old did.
func (r *report) schema(where string, old, current *schema) {
	if old == nil {
		return
	}
	if current == nil {
		r.addf(where, "removed")
		return
	}
	r.keywords(where, old, current)
	for _, name := range missing(current.Required, old.Required) {
		r.addf(where+"."+name, "now required")
	}
	if len(current.Enum) > 0 {
		for _, value := range missing(old.Enum, current.Enum) {
			r.addf(where, "enum value %s removed", value.Raw)
		}
	}
	for _, rule := range missing(rules(current), rules(old)) {
		if !guardsNewField(rule, old, current) && !slices.Contains(rules(old), withoutExemption(rule)) {
			r.addf(where, "new rule %q: only a rule that starts with '!has(self.NEWFIELD) ||' is known to accept existing objects", rule)
		}
	}
	for name, before := range old.Properties {
		if after, ok := current.Properties[name]; ok {
			r.schema(where+"."+name, &before, &after)
		} else {
			r.addf(where+"."+name, "removed")
		}
	}
	r.schema(where+"[*]", elements(old), elements(current))
}

// exemption matches a rule that holds for all items of a list, unless they have a field.
var exemption = regexp.MustCompile(`^([\w.]+\.all\(\w+, )has\([\w.]+\) \|\| ([^()?]*(?:\([^()]*\)[^()?]*)*\))$`)

// alternative matches a rule that holds for an object, unless it has a field. A conditional would bind less tightly than the alternative.
var alternative = regexp.MustCompile(`^has\([\w.]+\) \|\| ([^?]*)$`)

// withoutExemption returns the stricter rule that exempts nothing. Whatever that accepts, the rule accepts too.
func withoutExemption(rule string) string {
	return alternative.ReplaceAllString(exemption.ReplaceAllString(rule, "$1$2"), "$1")
}

func (r *report) keywords(where string, old, current *schema) {
	junctors := func(s *schema) schema { return schema{AllOf: s.AllOf, AnyOf: s.AnyOf, OneOf: s.OneOf, Not: s.Not} }
	for keyword, broken := range map[string]bool{
		"type":          old.Type != current.Type || old.XIntOrString != current.XIntOrString || old.XEmbeddedResource != current.XEmbeddedResource,
		"format":        current.Format != "" && old.Format != current.Format,
		"pattern":       current.Pattern != "" && old.Pattern != current.Pattern,
		"enum":          len(old.Enum) == 0 && len(current.Enum) > 0,
		"default":       !reflect.DeepEqual(old.Default, current.Default),
		"nullable":      old.Nullable && !current.Nullable,
		"multipleOf":    current.MultipleOf != nil && !ptr.Equal(old.MultipleOf, current.MultipleOf),
		"minimum":       raised(old.Minimum, current.Minimum) || current.ExclusiveMinimum && !old.ExclusiveMinimum,
		"maximum":       lowered(old.Maximum, current.Maximum) || current.ExclusiveMaximum && !old.ExclusiveMaximum,
		"minLength":     raised(old.MinLength, current.MinLength),
		"maxLength":     lowered(old.MaxLength, current.MaxLength),
		"minItems":      raised(old.MinItems, current.MinItems),
		"maxItems":      lowered(old.MaxItems, current.MaxItems),
		"minProperties": raised(old.MinProperties, current.MinProperties),
		"maxProperties": lowered(old.MaxProperties, current.MaxProperties),
		"list type":     ptr.Deref(old.XListType, "atomic") != ptr.Deref(current.XListType, "atomic"),
		"list keys":     !slices.Equal(old.XListMapKeys, current.XListMapKeys),
		"map type":      ptr.Deref(old.XMapType, "granular") != ptr.Deref(current.XMapType, "granular"),
		"pruning":       ptr.Deref(old.XPreserveUnknownFields, false) && !ptr.Deref(current.XPreserveUnknownFields, false),

		"allOf, anyOf, oneOf or not": !reflect.DeepEqual(junctors(old), junctors(current)),
	} {
		if broken {
			r.addf(where, "%s changed incompatibly", keyword)
		}
	}
}

func raised[T cmp.Ordered](old, current *T) bool {
	return current != nil && (old == nil || *current > *old)
}

func lowered[T cmp.Ordered](old, current *T) bool {
	return current != nil && (old == nil || *current < *old)
}

// elements returns the schema of a list's items or a map's values, or nil.
func elements(s *schema) *schema {
	switch {
	case s.Items != nil:
		return s.Items.Schema
	case s.AdditionalProperties != nil:
		return s.AdditionalProperties.Schema
	}
	return nil
}

func rules(s *schema) []string {
	var all []string
	for _, validation := range s.XValidations {
		all = append(all, validation.Rule)
	}
	return all
}

// guard matches the start of a rule that applies only with a field, which can be nested.
var guard = regexp.MustCompile(`^!(?:has\(self\.(\w+)\)|self\.\?(\w+(?:\.\?\w+)*)\.hasValue\(\)) \|\|`)

// guardsNewField reports whether a rule holds for every object without a field that the release did not have.
func guardsNewField(rule string, old, current *schema) bool {
	match := guard.FindStringSubmatch(rule)
	if match == nil {
		return false
	}
	for name := range strings.SplitSeq(match[1]+match[2], ".?") {
		before, existed := old.Properties[name]
		after := current.Properties[name]
		if after.Default != nil || !existed {
			return after.Default == nil
		}
		old, current = &before, &after
	}
	return false
}

// missing returns the elements of want that are not in have.
func missing[T any](want, have []T) []T {
	return slices.DeleteFunc(slices.Clone(want), func(a T) bool {
		return slices.ContainsFunc(have, func(b T) bool { return reflect.DeepEqual(a, b) })
	})
}
