// Package schema provides the schemas of the resources in a package. Start with Load. It forwards to
// internal/packages/schema, which documents the methods.
package schema

import (
	"sigs.k8s.io/kustomize/kyaml/openapi"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/schema"
)

// Schemas holds the schemas for one package. CRD schemas are not registered with kyaml, whose global registry would
// leak them to other packages.
type Schemas = schema.Schemas

// Load reads the CRDs in the files.
func Load(files content.Files) (*Schemas, error) {
	return schema.Load(files)
}

// New reads the CRDs among the objects.
func New(resources []*content.Resource) *Schemas {
	return schema.New(resources)
}

// Field returns the schema of a field, or nil.
func Field(parent *openapi.ResourceSchema, name string) *openapi.ResourceSchema {
	return schema.Field(parent, name)
}

// Elements returns the schema of a list's elements, or nil.
func Elements(parent *openapi.ResourceSchema) *openapi.ResourceSchema {
	return schema.Elements(parent)
}

// ListKeys returns the candidate merge keys of a list, simplest first, or nil if the list is atomic. A composite key is
// needed only if elements share the first field, such as a port served over both TCP and UDP.
func ListKeys(parent *openapi.ResourceSchema) [][]string {
	return schema.ListKeys(parent)
}
