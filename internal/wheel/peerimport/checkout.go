package peerimport

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/go-git/go-git/v5"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
)

// Read limits for the whole repository, and for one Space.
const (
	maxEntries  = 500_000
	maxReadSize = 512 << 20
	maxDepth    = 64

	maxSpaceFiles = 50 * content.MaxFiles
	maxSpaceSize  = 8 * content.MaxSize
)

// checkout reads a repository by paths that are relative to its root. Neither a path nor a link can leave it.
type checkout struct {
	root *os.Root
	// dir is the root on disk. remotes and branch are empty unless it is a git work tree.
	dir     string
	remotes []string
	branch  string

	cache map[string]string
	size  int64
	// listedFiles and listedDirs are sorted, and do not follow symlinks.
	listedFiles, listedDirs []string
}

func openCheckout(root string, inputs []Input) (*checkout, error) {
	isNamed := root != ""
	if i := slices.IndexFunc(inputs, func(input Input) bool { return input.IsDir }); !isNamed && i >= 0 {
		root = inputs[i].Path
	} else if !isNamed {
		root = "." // for the standard input and pipes
		if info, err := os.Stat(inputs[0].Path); err == nil && info.Mode().IsRegular() {
			root = filepath.Dir(inputs[0].Path)
		}
	}
	dir, err := resolved(root)
	if err != nil {
		return nil, err
	}
	for parent := dir; !isNamed && parent != filepath.Dir(parent); parent = filepath.Dir(parent) {
		if _, err := os.Lstat(filepath.Join(parent, ".git")); err == nil {
			dir = parent
			break
		}
	}
	c := &checkout{dir: dir, cache: map[string]string{}}
	if c.root, err = os.OpenRoot(dir); err != nil {
		return nil, fmt.Errorf("opening the repository: %w", err)
	}
	c.readGit()
	if err := c.list(); err != nil {
		c.close()
		return nil, err
	}
	return c, nil
}

func resolved(name string) (string, error) {
	name, err := filepath.Abs(name)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(name)
}

func (c *checkout) close() { _ = c.root.Close() } // it was only read

// readGit reads the current branch and the remote URLs, origin first. The directory need not be a git repository.
func (c *checkout) readGit() {
	repository, err := git.PlainOpenWithOptions(c.dir, &git.PlainOpenOptions{EnableDotGitCommonDir: true})
	if err != nil {
		return
	}
	if head, err := repository.Head(); err == nil && head.Name().IsBranch() {
		c.branch = head.Name().Short()
	}
	for _, name := range []string{"origin", "upstream"} {
		if remote, err := repository.Remote(name); err == nil {
			c.remotes = append(c.remotes, remote.Config().URLs...)
		}
	}
}

func (c *checkout) list() error {
	return fs.WalkDir(c.root.FS(), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case (errors.Is(err, fs.ErrPermission) || errors.Is(err, fs.ErrNotExist)) && name != ".":
			return nil // reported later if a Space needs the file
		case err != nil:
			return fmt.Errorf("reading the repository: %w", err)
		case len(c.listedFiles)+len(c.listedDirs) > maxEntries:
			return fmt.Errorf("%s has more than %d files: pass the root of the repository with --root", c.dir, maxEntries)
		case !entry.IsDir():
			c.listedFiles = append(c.listedFiles, name)
		case entry.Name() == ".git" || entry.Name() == "node_modules":
			return fs.SkipDir
		default:
			c.listedDirs = append(c.listedDirs, name)
		}
		return nil
	})
}

// relative converts a path on disk to a repository path, and reports whether it is inside the repository.
func (c *checkout) relative(name string) (string, bool) {
	name, err := resolved(name)
	if err == nil {
		name, err = filepath.Rel(c.dir, name)
	}
	return filepath.ToSlash(name), err == nil && filepath.IsLocal(name)
}

// inRepository cleans a path that an object names. A leading slash is the root.
func inRepository(elements ...string) (string, error) {
	name := path.Clean(strings.TrimLeft(path.Join(elements...), "/"))
	if !filepath.IsLocal(name) {
		return "", fmt.Errorf("the path %s is outside the repository", name)
	}
	return name, nil
}

func (c *checkout) isDir(name string) bool {
	info, err := c.root.Stat(name)
	return err == nil && info.IsDir()
}

func (c *checkout) isFile(name string) bool {
	info, err := c.root.Stat(name)
	return err == nil && info.Mode().IsRegular()
}

// filesUnder returns the listed files in a directory and its subdirectories.
func (c *checkout) filesUnder(dir string) []string {
	return slices.DeleteFunc(slices.Clone(c.listedFiles), func(name string) bool { return !isWithin(name, dir) })
}

func isWithin(name, dir string) bool {
	return dir == "." || name == dir || strings.HasPrefix(name, dir+"/")
}

// relativeTo returns the path from one directory of the repository to a file of it.
func relativeTo(dir, name string) string {
	relative, _ := filepath.Rel(path.Join("/", dir), path.Join("/", name)) // it cannot fail for absolute paths
	return filepath.ToSlash(relative)
}

func (c *checkout) read(name string) (string, error) {
	if text, found := c.cache[name]; found {
		return text, nil
	}
	info, err := c.root.Stat(name)
	switch {
	case err != nil:
		return "", err
	case !info.Mode().IsRegular():
		return "", fmt.Errorf("%s is not a regular file", name)
	case info.Size() > content.MaxSize || c.size+info.Size() > maxReadSize:
		return "", fmt.Errorf("%s is too large: a file can have %d MiB, and all together %d MiB", name, content.MaxSize>>20, maxReadSize>>20)
	}
	data, err := c.root.ReadFile(name)
	if err == nil {
		c.cache[name], c.size = string(data), c.size+info.Size()
	}
	return string(data), err
}

// files reads the given paths and everything that they reference, as the hub does from a commit. Missing paths are
// skipped.
func (c *checkout) files(paths ...string) (content.Files, error) {
	files, seen, size := content.Files{}, map[string]bool{}, 0
	for pending := slices.Clone(paths); len(pending) > 0; pending = pending[1:] {
		name := pending[0]
		if seen[name] || path.Base(name) == ".git" {
			continue
		}
		if seen[name] = true; len(seen) > maxSpaceFiles || size > maxSpaceSize || strings.Count(name, "/") > maxDepth {
			return nil, fmt.Errorf("%s has more than %d files, %d levels or %d MiB: deliver a smaller directory", paths[0], maxSpaceFiles, maxDepth, maxSpaceSize>>20)
		}
		if !filepath.IsLocal(name) {
			return nil, fmt.Errorf("the path %s is outside the repository", name)
		}
		if c.isDir(name) {
			entries, err := fs.ReadDir(c.root.FS(), name)
			if err != nil {
				return nil, err
			}
			for _, entry := range entries {
				pending = append(pending, path.Join(name, entry.Name()))
			}
			continue
		}
		text, err := c.read(name)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			return nil, err
		}
		files[name], size = text, size+len(text)
		pending = append(pending, manifestset.References(name, text)...)
	}
	return files, nil
}
