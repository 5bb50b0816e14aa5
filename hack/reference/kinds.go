package main

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

// kinds returns a page for each CRD in a folder.
func kinds(folder string) (map[string]*page, error) {
	files, err := filepath.Glob(filepath.Join(folder, "*.yaml"))
	if err != nil || len(files) == 0 {
		return nil, cmp.Or(err, fmt.Errorf("%s has no CRDs: run this in the root of the repository", folder))
	}
	pages := map[string]*page{}
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		var crd apiextensionsv1.CustomResourceDefinition
		if err := yaml.Unmarshal(content, &crd); err != nil {
			return nil, fmt.Errorf("reading %s: %w", file, err)
		}
		pages[crd.Spec.Names.Singular+".md"] = kind(crd.Spec)
	}
	return pages, nil
}

func kind(crd apiextensionsv1.CustomResourceDefinitionSpec) *page {
	p := newPage(crd.Names.Kind)
	for _, version := range crd.Versions {
		schema := *version.Schema.OpenAPIV3Schema
		p.text(cell(schema.Description))
		names := append([]string{crd.Names.Plural}, crd.Names.ShortNames...)
		p.text(fmt.Sprintf("API version `%s/%s`, scope %s. Names for kubectl: `%s`.", crd.Group, version.Name, crd.Scope, strings.Join(names, "`, `")))
		for _, name := range slices.Sorted(maps.Keys(schema.Properties)) {
			if !slices.Contains([]string{"apiVersion", "kind", "metadata"}, name) {
				p.heading(name)
				p.table([]string{"field", "type", "constraints", "description"}, fields("", schema.Properties[name]))
			}
		}
	}
	return p
}

// progressDeadlineDescription replaces that field's description in OCM's type, which says that None waits indefinitely.
const progressDeadlineDescription = "How long a cluster may be unhealthy before it counts as failed, such as 90s, 30m or 2h. " +
	"With None, the component's progressDeadlineSeconds applies, or else the hub's default of 10 minutes."

// fields returns a row for each field below a schema. Well-known Kubernetes types are not expanded.
func fields(prefix string, schema apiextensionsv1.JSONSchemaProps) (rows [][]string) {
	switch {
	case wellKnown(schema) != "":
		return nil
	case schema.Items != nil:
		return fields(strings.TrimSuffix(prefix, ".")+"[].", *schema.Items.Schema)
	case schema.AdditionalProperties != nil && schema.AdditionalProperties.Schema != nil:
		return fields(prefix+"*.", *schema.AdditionalProperties.Schema)
	}
	for _, name := range slices.Sorted(maps.Keys(schema.Properties)) {
		field := schema.Properties[name]
		if name == "progressDeadline" && strings.Contains(prefix, "rolloutStrategy.") {
			field.Description = progressDeadlineDescription
		}
		limits := constraints(field, slices.Contains(schema.Required, name))
		rows = append(rows, []string{quoted(prefix + name), typeOf(field), cell(strings.Join(limits, "; ")), cell(field.Description)})
		rows = append(rows, fields(prefix+name+".", field)...)
	}
	return rows
}

func wellKnown(schema apiextensionsv1.JSONSchemaProps) string {
	has := func(name string) bool { _, ok := schema.Properties[name]; return ok }
	switch {
	case has("matchLabels") && has("matchExpressions"):
		return "LabelSelector"
	case has("lastTransitionTime") && has("reason") && has("status") && has("type"):
		return "Condition"
	}
	return ""
}

func typeOf(schema apiextensionsv1.JSONSchemaProps) string {
	switch {
	case schema.XIntOrString:
		return "integer or string"
	case schema.Items != nil:
		return "list of " + typeOf(*schema.Items.Schema)
	case schema.AdditionalProperties != nil && schema.AdditionalProperties.Schema != nil:
		return "map of " + typeOf(*schema.AdditionalProperties.Schema)
	case schema.Format == "date-time":
		return "time"
	}
	return cmp.Or(wellKnown(schema), schema.Type, "any")
}

func constraints(schema apiextensionsv1.JSONSchemaProps, required bool) (found []string) {
	if required {
		found = append(found, "required")
	}
	if schema.Default != nil {
		found = append(found, "default "+string(schema.Default.Raw))
	}
	if len(schema.Enum) > 0 {
		values := make([]string, len(schema.Enum))
		for i, value := range schema.Enum {
			values[i] = string(value.Raw)
		}
		found = append(found, "one of "+strings.Join(values, ", "))
	}
	if schema.Minimum != nil {
		found = append(found, fmt.Sprintf("at least %.0f", *schema.Minimum))
	}
	if schema.Maximum != nil {
		found = append(found, fmt.Sprintf("at most %.0f", *schema.Maximum))
	}
	if schema.MaxLength != nil {
		found = append(found, fmt.Sprintf("at most %d characters", *schema.MaxLength))
	}
	if limit := cmp.Or(schema.MaxItems, schema.MaxProperties); limit != nil {
		found = append(found, fmt.Sprintf("at most %d entries", *limit))
	}
	return found
}
