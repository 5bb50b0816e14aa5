package git

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/filemode"
	"github.com/go-git/go-git/v5/plumbing/object"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

// writer creates the objects of a commit, and records which ones must be pushed.
type writer struct {
	remote  *Remote
	written []plumbing.Hash
}

// store writes one object into the clone.
func (w *writer) store(encode func(plumbing.EncodedObject) error) (plumbing.Hash, error) {
	encoded := w.remote.clone.Storer.NewEncodedObject()
	if err := encode(encoded); err != nil {
		return plumbing.ZeroHash, err
	}
	hash, err := w.remote.clone.Storer.SetEncodedObject(encoded)
	if err == nil && !slices.Contains(w.written, hash) {
		w.written = append(w.written, hash)
	}
	return hash, err
}

func (w *writer) blob(text string) (plumbing.Hash, error) {
	return w.store(func(encoded plumbing.EncodedObject) error {
		encoded.SetType(plumbing.BlobObject)
		writer, err := encoded.Writer()
		if err != nil {
			return err
		}
		_, err = writer.Write([]byte(text))
		return errors.Join(err, writer.Close())
	})
}

// contents writes the tree of a package. Revisions stored by earlier releases list no executables. Unless the
// publication has exact modes, a package without any therefore keeps the modes of the previous tree, before, which may
// be nil.
func (w *writer) contents(publication Publication, before *object.Tree) (plumbing.Hash, error) {
	files, executables := publication.Files, publication.Files.Executables()
	if len(executables) == 0 && before != nil && !publication.ExactModes {
		for name := range files {
			entry, err := before.FindEntry(name)
			executables[name] = err == nil && entry.Mode == filemode.Executable
		}
	}
	files = maps.Clone(files)
	delete(files, content.ExecutablesFile)
	return w.folder(files, "", executables)
}

// folder writes the tree of these files. Their paths in executables begin with prefix.
func (w *writer) folder(files content.Files, prefix string, executables map[string]bool) (plumbing.Hash, error) {
	subdirs := map[string]content.Files{}
	var entries []object.TreeEntry
	for _, name := range files.Paths() {
		if first, rest, nested := strings.Cut(name, "/"); nested {
			if subdirs[first] == nil {
				subdirs[first] = content.Files{}
			}
			subdirs[first][rest] = files[name]
			continue
		}
		hash, err := w.blob(files[name])
		if err != nil {
			return plumbing.ZeroHash, err
		}
		mode := filemode.Regular
		if executables[prefix+name] {
			mode = filemode.Executable
		}
		entries = append(entries, object.TreeEntry{Name: name, Mode: mode, Hash: hash})
	}
	for _, name := range slices.Sorted(maps.Keys(subdirs)) {
		hash, err := w.folder(subdirs[name], prefix+name+"/", executables)
		if err != nil {
			return plumbing.ZeroHash, err
		}
		entries = append(entries, object.TreeEntry{Name: name, Mode: filemode.Dir, Hash: hash})
	}
	return w.tree(entries)
}

// tree writes entries in git's order, in which a folder counts as if its name ended with a slash.
func (w *writer) tree(entries []object.TreeEntry) (plumbing.Hash, error) {
	order := func(entry object.TreeEntry) string {
		if entry.Mode == filemode.Dir {
			return entry.Name + "/"
		}
		return entry.Name
	}
	slices.SortFunc(entries, func(a, b object.TreeEntry) int { return cmp.Compare(order(a), order(b)) })
	return w.store((&object.Tree{Entries: entries}).Encode)
}

// replace writes a copy of tree in which directory points to folder.
func (w *writer) replace(tree *object.Tree, directory string, folder plumbing.Hash) (plumbing.Hash, error) {
	first, rest, nested := strings.Cut(directory, "/")
	if nested {
		var subtree *object.Tree
		if tree != nil {
			found, err := w.remote.folderIn(tree, first)
			if err != nil {
				return plumbing.ZeroHash, err
			}
			subtree = found
		}
		hash, err := w.replace(subtree, rest, folder)
		if err != nil {
			return plumbing.ZeroHash, err
		}
		folder = hash
	}
	var entries []object.TreeEntry
	if tree != nil {
		entries = slices.DeleteFunc(slices.Clone(tree.Entries), func(entry object.TreeEntry) bool { return entry.Name == first })
	}
	return w.tree(append(entries, object.TreeEntry{Name: first, Mode: filemode.Dir, Hash: folder}))
}

// commit puts the folder of the package on top of a commit, which is nil in an empty repository.
func (w *writer) commit(parent *object.Commit, folder plumbing.Hash, publication Publication) (_ plumbing.Hash, err error) {
	commit := &object.Commit{Author: publication.signature(), Committer: publication.signature(), Message: publication.message()}
	var root *object.Tree
	if parent != nil {
		commit.ParentHashes = []plumbing.Hash{parent.Hash}
		if root, err = parent.Tree(); err != nil {
			return plumbing.ZeroHash, err
		}
	}
	if commit.TreeHash, err = w.replace(root, publication.Directory, folder); err != nil {
		return plumbing.ZeroHash, fmt.Errorf("writing the folders: %w", err)
	}
	return w.store(commit.Encode)
}
