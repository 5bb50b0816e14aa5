package engine

import (
	"maps"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

// draft is the private workspace of one change.
type draft struct {
	files content.Files
}

// GetResources returns a copy of the files.
func (d *draft) GetResources() content.Files { return maps.Clone(d.files) }

// UpdateResources replaces the files.
func (d *draft) UpdateResources(files content.Files) error {
	d.files = files
	return nil
}
