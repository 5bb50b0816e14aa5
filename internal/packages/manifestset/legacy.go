package manifestset

import (
	"slices"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/schema"
)

// Legacy returns what a revision delivers that an older hub published: the documents of its YAML files, as they are.
// Reading more into it would change workloads although nobody published anything.
func Legacy(files content.Files) (*Set, error) {
	objects, err := files.YAMLDocuments()
	if err != nil {
		return nil, err
	}
	schemas := schema.New(objects)
	return &Set{Objects: slices.DeleteFunc(objects, isLocal), schemas: schemas}, nil
}
