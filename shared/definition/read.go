package definition

import (
	"errors"
	"fmt"
	"io/fs"
)

// maxFileBytes limits the size of a definition file. No cluster would accept a larger file.
const maxFileBytes = 4 << 20

// ReadFile reads a definition file. It rejects irregular files, such as pipes, because reading them can block forever.
func ReadFile(files fs.FS, name string) ([]byte, error) {
	info, err := fs.Stat(files, name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("%s does not exist: %w", name, fs.ErrNotExist)
	case err != nil:
		return nil, fmt.Errorf("%s cannot be read, or leads out of the folder: %w", name, err)
	case !info.Mode().IsRegular():
		return nil, fmt.Errorf("%s is not a regular file", name)
	case info.Size() > maxFileBytes:
		return nil, fmt.Errorf("%s has %d bytes; at most %d are allowed", name, info.Size(), maxFileBytes)
	}
	return fs.ReadFile(files, name)
}
