package git

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"
	"time"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/filemode"
	"github.com/go-git/go-git/v5/plumbing/object"

	"wheelwright.dev/wheelwright/hub/packages/content"
)

// maxEntries bounds the files and folders of a package, because trees that repeat a subtree can expand exponentially.
const maxEntries = 10 * content.MaxFiles

// ErrNotFound means that the repository has no such branch, tag, commit or folder.
var ErrNotFound = errors.New("not found")

// ContentError is a problem with the content of a commit. Commits are immutable, so it is permanent.
type ContentError struct{ Err error }

func (e ContentError) Error() string { return e.Err.Error() }

// Unwrap returns the underlying error.
func (e ContentError) Unwrap() error { return e.Err }

// Found is a package in a repository.
type Found struct {
	Files  content.Files
	Commit string
	Time   time.Time
	// message of the commit.
	message string
}

// Order returns the Order of the Publication that created the tag and its commit, or "" if the tag was added
// separately.
func (f *Found) Order(tag string) string {
	trailers, isPublication := strings.CutPrefix(f.message, subject(tag))
	if !isPublication {
		return ""
	}
	_, order, _ := strings.Cut(trailers, "\n"+orderTrailer)
	order, _, _ = strings.Cut(order, "\n")
	return order
}

// IsCommit reports whether a reference is a commit hash rather than a branch or tag.
func IsCommit(ref string) bool { return plumbing.IsHash(ref) }

// Read fetches the repository and returns the files in a folder at a branch, tag or commit. Like kpt, it first tries a
// tag prefixed with the folder, such as databases/postgres/v1 for v1. On a ContentError, the result still identifies
// the commit.
func (r *Remote) Read(ctx context.Context, ref, directory string) (*Found, error) {
	return call(ctx, r, func(ctx context.Context) (*Found, error) { return r.read(ctx, ref, strings.Trim(directory, "/")) })
}

func (r *Remote) read(ctx context.Context, ref, directory string) (*Found, error) {
	if err := r.fetch(ctx); err != nil {
		return nil, err
	}
	commit, err := r.find(ctx, ref, directory)
	if err != nil {
		return nil, err
	}
	found, err := r.readCommit(commit, directory)
	if err != nil {
		err = fmt.Errorf("reading %s of %s at %s: %w", path.Join("/", directory), r.url, ref, err)
	}
	return found, err
}

func (r *Remote) readCommit(commit *object.Commit, directory string) (*Found, error) {
	files, err := r.files(commit, directory)
	return &Found{Files: files, Commit: commit.Hash.String(), Time: commit.Committer.When, message: commit.Message}, err
}

// ReadTag returns the files in a folder at a tag. It fetches only if the clone lacks the tag.
func (r *Remote) ReadTag(ctx context.Context, tag, directory string) (*Found, error) {
	return call(ctx, r, func(ctx context.Context) (*Found, error) {
		if found, err := r.readLocal(tag, directory); err == nil {
			return found, nil
		}
		return r.read(ctx, "refs/tags/"+tag, directory)
	})
}

func (r *Remote) readLocal(tag, directory string) (*Found, error) {
	if err := r.open(); err != nil {
		return nil, err
	}
	commit, err := r.commitOf("refs/tags/" + tag)
	if err != nil {
		return nil, err
	}
	return r.readCommit(commit, directory)
}

func (r *Remote) find(ctx context.Context, ref, directory string) (*object.Commit, error) {
	names := []string{ref, "refs/tags/" + path.Join(directory, ref), "refs/tags/" + ref, "refs/heads/" + ref}
	if !strings.HasPrefix(ref, "refs/") {
		names = names[1:]
	}
	for _, name := range names {
		if commit, err := r.commitOf(name); err == nil {
			return commit, nil
		}
	}
	if hash, err := r.clone.ResolveRevision(plumbing.Revision(ref)); err == nil && plumbing.IsHash(ref) {
		return r.clone.CommitObject(*hash)
	}
	hint := ""
	if ref == "main" { // the default, which may be the wrong guess
		if _, err := r.references(ctx); err == nil {
			hint = r.defaultBranchHint()
		}
	}
	return nil, fmt.Errorf("%s has no branch, tag or commit %s%s: %w", r.url, ref, hint, ErrNotFound)
}

// commitOf resolves a reference to a commit, peeling an annotated tag.
func (r *Remote) commitOf(name string) (*object.Commit, error) {
	reference, err := r.clone.Reference(plumbing.ReferenceName(name), true)
	if err != nil {
		return nil, err
	}
	tag, err := r.clone.TagObject(reference.Hash())
	if err == nil {
		return tag.Commit()
	}
	return r.clone.CommitObject(reference.Hash())
}

func (r *Remote) files(commit *object.Commit, directory string) (content.Files, error) {
	tree, err := commit.Tree()
	if err == nil && directory != "" {
		tree, err = r.folderIn(tree, directory)
	}
	if err != nil {
		return nil, err
	}
	if tree == nil {
		return nil, ContentError{fmt.Errorf("there is no such folder: %w", ErrNotFound)}
	}
	walker := object.NewTreeWalker(tree, true, nil)
	defer walker.Close()
	files, count, size := content.Files{}, 0, int64(0)
	var executables []string
	for entries := 0; ; entries++ {
		name, entry, err := walker.Next()
		if errors.Is(err, io.EOF) {
			if err := content.CheckSize(count, size); err != nil {
				return nil, ContentError{err}
			}
			if len(executables) > 0 {
				files.SetExecutables(executables)
			}
			return files, nil
		}
		if err != nil {
			return nil, err
		}
		if entries == maxEntries {
			return nil, ContentError{fmt.Errorf("it has more than %d files and folders, which is the limit for a package", maxEntries)}
		}
		switch entry.Mode {
		case filemode.Dir:
			continue
		case filemode.Executable:
			executables = append(executables, name)
		case filemode.Symlink, filemode.Submodule:
			return nil, ContentError{fmt.Errorf("%s is a link or a submodule, which packages cannot contain", name)}
		}
		blob, err := r.clone.BlobObject(entry.Hash)
		if err != nil {
			return nil, err
		}
		count, size = count+1, size+blob.Size
		if content.CheckSize(count, size) != nil { // only count the rest, to report the full size
			continue
		}
		if files[name], err = readBlob(blob); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
}

// folderIn returns a subtree, or nil if it does not exist. Unlike go-git's lookup, it does not report an unreadable
// tree as missing.
func (r *Remote) folderIn(tree *object.Tree, directory string) (*object.Tree, error) {
	for name := range strings.SplitSeq(directory, "/") {
		entry, err := tree.FindEntry(name) // no I/O for a single path element
		if err != nil || entry.Mode != filemode.Dir {
			return nil, nil
		}
		if tree, err = object.GetTree(r.clone.Storer, entry.Hash); err != nil {
			return nil, err
		}
	}
	return tree, nil
}

func readBlob(blob *object.Blob) (string, error) {
	reader, err := blob.Reader()
	if err != nil {
		return "", err
	}
	data, err := io.ReadAll(reader)
	return string(data), errors.Join(err, reader.Close())
}
