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

// maxEntries bounds the files and folders of a package: a folder can have the same one many times over, and so on without end.
const maxEntries = 10 * content.MaxFiles

// ErrNotFound says that the repository has no such branch, tag, commit or folder.
var ErrNotFound = errors.New("not found")

// ContentError says what is wrong with a folder of a commit, which never changes.
type ContentError struct{ Err error }

func (e ContentError) Error() string { return e.Err.Error() }

// Unwrap returns the error itself.
func (e ContentError) Unwrap() error { return e.Err }

// Found is a package in a repository.
type Found struct {
	Files  content.Files
	Commit string
	Time   time.Time
	// message of the commit.
	message string
}

// Order is that of the Publication which has made a tag and its commit. It is empty where somebody else has tagged the commit.
func (f *Found) Order(tag string) string {
	trailers, isPublication := strings.CutPrefix(f.message, subject(tag))
	if !isPublication {
		return ""
	}
	_, order, _ := strings.Cut(trailers, "\n"+orderTrailer)
	order, _, _ = strings.Cut(order, "\n")
	return order
}

// IsCommit reports whether a reference names a commit. Branches and tags can move to another one.
func IsCommit(ref string) bool { return plumbing.IsHash(ref) }

// Read returns the files in a folder, at a branch, tag or commit. Like kpt, it looks first for a tag of the folder itself, such as
// databases/postgres/v1 for v1. What the copy does not have is fetched. With a ContentError comes the commit.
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

// ReadTag returns the files in a folder at a tag. It asks the server only if the copy does not have the tag.
func (r *Remote) ReadTag(ctx context.Context, tag, directory string) (*Found, error) {
	return call(ctx, r, func(ctx context.Context) (*Found, error) {
		if found, err := r.readCopy(tag, directory); err == nil {
			return found, nil
		}
		return r.read(ctx, "refs/tags/"+tag, directory)
	})
}

func (r *Remote) readCopy(tag, directory string) (*Found, error) {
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
	if hash, err := r.copy.ResolveRevision(plumbing.Revision(ref)); err == nil && plumbing.IsHash(ref) {
		return r.copy.CommitObject(*hash)
	}
	hint := ""
	if ref == "main" { // the default, which may be the wrong guess
		if _, err := r.references(ctx); err == nil {
			hint = r.defaultBranchHint()
		}
	}
	return nil, fmt.Errorf("%s has no branch, tag or commit %s%s: %w", r.url, ref, hint, ErrNotFound)
}

// commitOf returns the commit that a reference leads to, through an annotated tag where it is one.
func (r *Remote) commitOf(name string) (*object.Commit, error) {
	reference, err := r.copy.Reference(plumbing.ReferenceName(name), true)
	if err != nil {
		return nil, err
	}
	tag, err := r.copy.TagObject(reference.Hash())
	if err == nil {
		return tag.Commit()
	}
	return r.copy.CommitObject(reference.Hash())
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
			return nil, ContentError{fmt.Errorf("it has more than %d files and folders, which no package has", maxEntries)}
		}
		switch entry.Mode {
		case filemode.Dir:
			continue
		case filemode.Executable:
			executables = append(executables, name)
		case filemode.Symlink, filemode.Submodule:
			return nil, ContentError{fmt.Errorf("%s is a link or a submodule, and packages have none", name)}
		}
		blob, err := r.copy.BlobObject(entry.Hash)
		if err != nil {
			return nil, err
		}
		count, size = count+1, size+blob.Size
		if content.CheckSize(count, size) != nil { // only count the rest, to report the full size
			continue
		}
		if files[name], err = text(blob); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
}

// folderIn returns a folder of a tree, or nil where it has none. The library's own function says that also of one that cannot be read.
func (r *Remote) folderIn(tree *object.Tree, directory string) (*object.Tree, error) {
	for name := range strings.SplitSeq(directory, "/") {
		entry, err := tree.FindEntry(name) // which reads nothing for a single name
		if err != nil || entry.Mode != filemode.Dir {
			return nil, nil
		}
		if tree, err = object.GetTree(r.copy.Storer, entry.Hash); err != nil {
			return nil, err
		}
	}
	return tree, nil
}

func text(blob *object.Blob) (string, error) {
	reader, err := blob.Reader()
	if err != nil {
		return "", err
	}
	read, err := io.ReadAll(reader)
	return string(read), errors.Join(err, reader.Close())
}
