package manifestset

import (
	"slices"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/schema"
)

// Legacy returns the objects of a revision that an older hub published: its YAML documents, verbatim. Interpreting more
// files would change workloads without a new revision.
func Legacy(files content.Files) (*Set, error) {
	objects, err := files.YAMLDocuments()
	if err != nil {
		return nil, err
	}
	schemas := schema.New(objects)
	return &Set{Objects: slices.DeleteFunc(objects, isLocal), schemas: schemas}, nil
}
