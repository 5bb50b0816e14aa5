package steps

import (
	"embed"
	"io/fs"

	"wheelwright.dev/wheelwright/shared/definition"
)

//go:embed */*.cue
var files embed.FS

// Find returns the built-in definition with the given name, and whether it exists.
func Find(name string) (definition.Definition, bool) {
	if _, err := fs.Stat(files, name); err != nil {
		return definition.Definition{}, false
	}
	found, err := definition.FromDirectory(files, name)
	return found, err == nil
}
