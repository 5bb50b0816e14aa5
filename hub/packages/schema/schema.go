// Package schema has the schemas of the resources in a package. It forwards to internal/packages/schema, which documents the methods.
package schema

import (
	"sigs.k8s.io/kustomize/kyaml/openapi"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/schema"
)

// Schemas has the schemas for one package. Those of CRDs are not registered in the library, which keeps them for the whole process and so for
// all packages.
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

// ListKeys returns the fields that tell the elements of a list apart, the simplest choice first, or nothing where the list is one value.
// Several fields are only needed where elements have the same first one, such as a port that is served by TCP and UDP.
func ListKeys(parent *openapi.ResourceSchema) [][]string {
	return schema.ListKeys(parent)
}
