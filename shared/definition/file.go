package definition

import (
	"fmt"
	"io/fs"
	"path"
)

// FromFile reads a single-file definition, such as component/webservice.cue. Its API line is the suffix of the name, as
// in webservice-v2, or DefaultAPIVersion.
func FromFile(files fs.FS, file, name string) (Definition, error) {
	source, err := ReadFile(files, file)
	if err != nil {
		return Definition{}, fmt.Errorf("reading definition file %s: %w", file, err)
	}
	return Definition{Name: name, APIVersion: lineInName(name), Files: map[string]string{path.Base(file): string(source)}}, nil
}
