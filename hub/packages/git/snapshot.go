package git

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/filemode"
	"github.com/go-git/go-git/v5/plumbing/object"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

const (
	// maxSnapshot is more than a package may have, because a kustomization or a chart leaves files out.
	maxSnapshot = 2 * content.MaxSize
	// maxLinks bounds the links in one path, and maxDepth the nesting of directories, which links can make endless.
	maxLinks, maxDepth = 16, 64
)

// Snapshot is part of a commit.
type Snapshot struct {
	// Files are named relative to the root of the repository. Links are replaced with their targets.
	Files content.Files
	// Author is "name <email>", and Subject the first line of the message.
	Author, Subject string
	Time            time.Time
}

// Selection names the files and directories of a Snapshot, relative to the root of the repository.
type Selection struct {
	// Paths must exist.
	Paths []string
	// Optional paths are skipped if they do not exist.
	Optional []string
	// References returns further paths that a file needs. Those that do not exist are skipped. It may be nil.
	References func(name, data string) []string
}

// Snapshot reads part of a commit, and fetches only if the clone does not have the commit. The error is a ContentError if the commit
// itself is at fault, for example with a link that leaves the repository.
func (r *Remote) Snapshot(ctx context.Context, id string, selection Selection) (*Snapshot, error) {
	return call(ctx, r, func(ctx context.Context) (*Snapshot, error) {
		if err := r.open(); err != nil {
			return nil, err
		}
		commit, err := r.clone.CommitObject(plumbing.NewHash(id))
		if err != nil {
			if err := r.fetch(ctx); err != nil {
				return nil, err
			}
			if commit, err = r.clone.CommitObject(plumbing.NewHash(id)); err != nil {
				return nil, fmt.Errorf("reading commit %s of %s: %w", id, r.url, err)
			}
		}
		root, err := commit.Tree()
		if err != nil {
			return nil, fmt.Errorf("reading commit %s of %s: %w", id, r.url, err)
		}
		files, err := ReadTree(ctx, r.clone.Storer, root.Hash, selection)
		if err != nil {
			return nil, err
		}
		subject, _, _ := strings.Cut(strings.TrimSpace(commit.Message), "\n")
		return &Snapshot{Files: files, Author: commit.Author.String(), Subject: strings.TrimSpace(subject), Time: commit.Committer.When}, nil
	})
}

// Objects is the object store of a repository.
type Objects interface {
	EncodedObject(plumbing.ObjectType, plumbing.Hash) (plumbing.EncodedObject, error)
	EncodedObjectSize(plumbing.Hash) (int64, error)
}

// ReadTree returns the files that a Snapshot of a commit with this tree has, or its ContentError.
func ReadTree(ctx context.Context, objects Objects, root plumbing.Hash, selection Selection) (content.Files, error) {
	reader := &treeReader{objects: objects, root: root, references: selection.References, files: content.Files{}, seen: map[string]bool{}}
	if err := reader.read(ctx, selection.Paths, selection.Optional); err != nil {
		return nil, err
	}
	return reader.files, nil
}

// TempDir creates a directory on the volume of the clones. The caller removes it.
func (r *Remotes) TempDir() (string, error) { return os.MkdirTemp(r.dir, "checkout-") }

// treeReader collects the files of a Snapshot.
type treeReader struct {
	objects    Objects
	root       plumbing.Hash
	references func(name, data string) []string

	files   content.Files
	seen    map[string]bool
	pending []string
	// steps and size count against maxEntries and maxSnapshot.
	steps int
	size  int64
}

func (t *treeReader) read(ctx context.Context, required, optional []string) error {
	t.pending = slices.Concat(required, optional)
	for i := 0; i < len(t.pending); i++ {
		name := path.Clean(t.pending[i])
		if err := ctx.Err(); err != nil {
			return err
		}
		if t.seen[name] {
			continue
		}
		entry, err := t.resolve(name)
		if i >= len(required) && errors.Is(err, ErrNotFound) {
			continue
		}
		if err == nil {
			err = t.add(ctx, name, entry)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (t *treeReader) step() error {
	if t.steps++; t.steps > maxEntries {
		return ContentError{fmt.Errorf("it has more than %d files and directories: follow a smaller directory", maxEntries)}
	}
	return nil
}

// resolve follows a path from the root as a file system would, but never above the root.
func (t *treeReader) resolve(name string) (object.TreeEntry, error) {
	outside := ContentError{fmt.Errorf("%q leads outside the repository: %w", name, ErrNotFound)}
	if path.IsAbs(name) {
		return object.TreeEntry{}, outside
	}
	trail, rest := []object.TreeEntry{{Mode: filemode.Dir, Hash: t.root}}, strings.Split(name, "/")
	for links := 0; len(rest) > 0; {
		part, parent := rest[0], trail[len(trail)-1]
		switch rest = rest[1:]; {
		case part == "" || part == ".":
			continue
		case part == ".." && len(trail) == 1:
			return parent, outside
		case part == "..":
			trail = trail[:len(trail)-1]
			continue
		}
		entry, err := t.child(parent, part, name)
		if err != nil {
			return entry, err
		}
		if entry.Mode != filemode.Symlink {
			trail = append(trail, entry)
			continue
		}
		target, err := t.blob(entry, name)
		switch links++; {
		case err != nil:
			return entry, err
		case links > maxLinks || len(target) > content.MaxPath:
			return entry, ContentError{fmt.Errorf("%q has too many levels of links", name)}
		case path.IsAbs(target):
			return entry, outside
		}
		rest = append(strings.Split(target, "/"), rest...)
	}
	return trail[len(trail)-1], nil
}

// child returns an entry of a directory on the way to name.
func (t *treeReader) child(parent object.TreeEntry, part, name string) (object.TreeEntry, error) {
	if err := t.step(); err != nil {
		return parent, err
	}
	switch parent.Mode {
	case filemode.Submodule:
		return parent, submoduleError(name)
	case filemode.Dir:
		tree, err := t.tree(parent.Hash)
		if err != nil {
			return parent, err
		}
		if entry, err := tree.FindEntry(part); err == nil {
			return *entry, nil
		}
	}
	return parent, ContentError{fmt.Errorf("%q is %w in the repository", name, ErrNotFound)}
}

func submoduleError(name string) error {
	return ContentError{fmt.Errorf("%q is or is in a submodule, and those are not fetched: copy the files, or follow that repository", name)}
}

// add adds a file, or a directory recursively.
func (t *treeReader) add(ctx context.Context, name string, entry object.TreeEntry) (err error) {
	if err := errors.Join(ctx.Err(), t.step()); err != nil || t.seen[name] {
		return err
	}
	t.seen[name] = true
	if len(name) > content.MaxPath || strings.Count(name, "/") > maxDepth {
		return ContentError{fmt.Errorf("the path %.100q is too long: check for a link to a parent directory", name)}
	}
	if entry.Mode == filemode.Symlink {
		if entry, err = t.resolve(name); err != nil {
			return fmt.Errorf("following a link: %w", err)
		}
	}
	switch entry.Mode {
	case filemode.Submodule:
		return submoduleError(name)
	case filemode.Dir:
		return t.addDirectory(ctx, name, entry)
	}
	if t.files[name], err = t.blob(entry, name); err != nil || t.references == nil {
		return err
	}
	for _, reference := range t.references(name, t.files[name]) {
		if err := t.step(); err != nil {
			return err
		}
		t.pending = append(t.pending, reference)
	}
	return nil
}

func (t *treeReader) addDirectory(ctx context.Context, name string, entry object.TreeEntry) error {
	tree, err := t.tree(entry.Hash)
	if err != nil {
		return err
	}
	for _, child := range tree.Entries {
		if child.Name == "" || child.Name == "." || child.Name == ".." || strings.Contains(child.Name, "/") {
			return ContentError{fmt.Errorf("directory %q has an entry with the invalid name %.100q", name, child.Name)}
		}
		if err := t.add(ctx, path.Join(name, child.Name), child); err != nil {
			return err
		}
	}
	return nil
}

func (t *treeReader) tree(id plumbing.Hash) (*object.Tree, error) {
	encoded, err := t.objects.EncodedObject(plumbing.TreeObject, id)
	if err != nil {
		return nil, err
	}
	tree := &object.Tree{}
	return tree, tree.Decode(encoded)
}

func (t *treeReader) blob(entry object.TreeEntry, name string) (string, error) {
	size, err := t.objects.EncodedObjectSize(entry.Hash)
	if err != nil {
		return "", err
	}
	if t.size += size; t.size > maxSnapshot {
		return "", ContentError{fmt.Errorf("with %q it has more than %d MiB: follow a smaller directory", name, maxSnapshot>>20)}
	}
	encoded, err := t.objects.EncodedObject(plumbing.BlobObject, entry.Hash)
	if err != nil {
		return "", err
	}
	blob, err := object.DecodeBlob(encoded)
	if err != nil {
		return "", err
	}
	return readBlob(blob)
}
