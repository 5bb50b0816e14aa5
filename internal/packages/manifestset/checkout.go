package manifestset

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"wheelwright.dev/wheelwright/internal/packages/content"
)

// Limits for reading a checkout. They apply before undelivered files are dropped.
const (
	maxCheckoutEntries = 50 * content.MaxFiles
	maxCheckoutSize    = 8 * content.MaxSize
	maxCheckoutDepth   = 64
)

// ReadCheckout is Read for a directory on disk, which replaces r.Directory. The package's root is the root of the git work tree, as on the hub,
// or else the innermost directory that has all files.
func (r Repository) ReadCheckout(location string) (*Folder, error) {
	folder, err := r.readCheckout(location)
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", location, err)
	}
	return folder, nil
}

func (r Repository) readCheckout(location string) (*Folder, error) {
	dir, err := resolve(location)
	if err != nil {
		return nil, err
	}
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return nil, errors.Join(err, errors.New("paths and values files need a directory"))
	}
	r.Directory = filepath.ToSlash(dir)
	c := &checkout{files: content.Files{}, seen: map[string]bool{}, pending: append(r.Paths(), r.Directory)}
	root := workTree(r.Directory)
	if r.Root != "" {
		if root, err = resolve(r.Root); err != nil {
			return nil, err
		}
	}
	if root = filepath.ToSlash(root); root == r.Directory && r.Helm != nil && r.Helm.Chart != "" { // see NeedsDirectory
		c.pending = slices.DeleteFunc(c.pending, func(name string) bool { return name == root })
	}
	if r.Helm != nil {
		for _, name := range r.Helm.ValuesFiles {
			c.pending = append(c.pending, path.Join(root, name))
		}
	}
	for i := 0; i < len(c.pending); i++ {
		if err := c.add(c.pending[i], 0); err != nil {
			return nil, err
		}
	}
	for name := range c.files {
		for root != path.Dir(root) && !isBelow(name, root) {
			root = path.Dir(root)
		}
	}
	relative := func(name string) string { return path.Join(".", strings.TrimPrefix(name, root)) }
	files := content.Files{}
	for name, data := range c.files {
		files[relative(name)] = data
	}
	r.Directory = relative(r.Directory)
	return r.Read(files)
}

func resolve(location string) (string, error) {
	dir, err := filepath.Abs(location)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(dir)
}

// workTree returns the root of the git work tree that a directory is in, or else the directory.
func workTree(dir string) string {
	for root := dir; root != path.Dir(root); root = path.Dir(root) {
		if _, err := os.Stat(path.Join(root, ".git")); err == nil {
			return root
		}
	}
	return dir
}

// checkout collects files from disk by their absolute paths. It follows links, as the hub does in a commit.
type checkout struct {
	files   content.Files
	seen    map[string]bool
	pending []string
	size    int64
}

// add reads a file or a directory, if it exists.
func (c *checkout) add(name string, depth int) error {
	if c.seen[name] || path.Base(name) == ".git" || path.Base(name) == LinkFile {
		return nil
	}
	c.seen[name] = true
	info, err := os.Stat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case len(c.seen) > maxCheckoutEntries || depth > maxCheckoutDepth || c.size+info.Size() > maxCheckoutSize:
		return fmt.Errorf("with %s there are more than %d files, %d levels or %d MiB: choose a smaller directory", name, maxCheckoutEntries, maxCheckoutDepth, maxCheckoutSize>>20)
	case info.Mode().IsRegular():
		data, err := os.ReadFile(name)
		c.files[name], c.size = string(data), c.size+info.Size()
		c.pending = append(c.pending, References(name, c.files[name])...)
		return err
	case !info.IsDir():
		return nil
	}
	entries, err := os.ReadDir(name)
	for _, entry := range entries {
		if err := c.add(path.Join(name, entry.Name()), depth+1); err != nil {
			return err
		}
	}
	return err
}
