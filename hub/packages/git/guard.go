package git

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/filemode"
	"github.com/go-git/go-git/v5/plumbing/object"
)

// ErrChanged means that a package's folder has changes that were never published.
var ErrChanged = errors.New("has changes that belong to no revision")

// ErrNoBranch means that a repository has branches, but not the one to publish to.
var ErrNoBranch = errors.New("has no branch")

// CheckBranch returns ErrNoBranch if publishing would create an orphan branch in a repository that has other branches.
// It takes the result of References.
func (r *Remote) CheckBranch(references map[string]string, branch string) error {
	if references["refs/heads/"+branch] != "" {
		return nil
	}
	for name := range references {
		if plumbing.ReferenceName(name).IsBranch() {
			return fmt.Errorf("%s %w %s%s: create the branch, or set spec.git.branch of the Repository", r.url, ErrNoBranch, branch, r.defaultBranchHint())
		}
	}
	return nil
}

func (r *Remote) defaultBranchHint() string {
	if branch := r.defaultBranch.Load(); branch != nil {
		return " (its default branch is " + *branch + ")"
	}
	return ""
}

var numbered = regexp.MustCompile(`^v[1-9][0-9]*$`)

// isRevisionOf reports whether a tag has the form directory/vN.
func isRevisionOf(directory, tag string) bool {
	rest, found := strings.CutPrefix(tag, directory+"/")
	return found && numbered.MatchString(rest)
}

// checkFolder returns ErrChanged if committing the tree next on top of head would overwrite content that no known
// revision has.
func (r *Remote) checkFolder(head *object.Commit, next plumbing.Hash, publication Publication, references map[string]string) error {
	directory := publication.Directory
	if err := r.checkPath(head, publication); err != nil {
		return err
	}
	current, err := r.treeOf(head, directory)
	if err != nil || current.IsZero() || current == next {
		return err
	}
	if known, err := r.isKnown(current, publication, references); err != nil || known {
		return err
	}
	last, err := r.lastChange(head, directory, func(*object.Commit) bool { return false })
	if err != nil {
		return err
	}
	first, _, _ := strings.Cut(last.Message, "\n")
	if tag := strings.TrimPrefix(first, "Publish "); isRevisionOf(directory, tag) && strings.Contains(last.Message, trailer) && references["refs/tags/"+tag] == "" {
		return nil // that revision was deleted
	}
	return fmt.Errorf("the folder %s on branch %s %w: tag its last commit %s as %s, or revert the changes", directory, publication.Branch, ErrChanged, last.Hash, publication.Tag)
}

// checkPath refuses to replace a file, a link or a submodule by a folder.
func (r *Remote) checkPath(head *object.Commit, publication Publication) error {
	tree, err := head.Tree()
	if err != nil {
		return err
	}
	walked := ""
	for name := range strings.SplitSeq(publication.Directory, "/") {
		entry, missing := tree.FindEntry(name)
		if missing != nil {
			return nil
		}
		if walked = path.Join(walked, name); entry.Mode != filemode.Dir {
			return fmt.Errorf("branch %s %w: %s is not a folder there: move it, or choose another name for the package", publication.Branch, ErrChanged, walked)
		}
		if tree, err = object.GetTree(r.clone.Storer, entry.Hash); err != nil {
			return err
		}
	}
	return nil
}

// isKnown reports whether a known revision of the package has exactly this folder.
func (r *Remote) isKnown(folder plumbing.Hash, publication Publication, references map[string]string) (bool, error) {
	known := publication.Known
	if known == nil {
		for name := range references {
			if tag, isTag := strings.CutPrefix(name, "refs/tags/"); isTag && isRevisionOf(publication.Directory, tag) {
				known = append(known, CommitOf(references, name))
			}
		}
	}
	for _, hash := range known {
		commit, err := r.clone.CommitObject(plumbing.NewHash(hash))
		if errors.Is(err, plumbing.ErrObjectNotFound) { // not fetched yet, or gone from the repository
			continue
		}
		if err != nil {
			return false, err
		}
		if other, err := r.treeOf(commit, publication.Directory); err != nil || other == folder {
			return err == nil, err
		}
	}
	return false, nil
}

// lastChange returns the last commit that changed a folder, or a later one for which stop is true. As in git log, it
// follows the merge parent that has the same folder.
func (r *Remote) lastChange(head *object.Commit, directory string, stop func(*object.Commit) bool) (*object.Commit, error) {
	folder, err := r.treeOf(head, directory)
	if err != nil {
		return nil, err
	}
	for i := 0; i < head.NumParents() && !stop(head); {
		parent, err := head.Parent(i)
		if err != nil {
			return nil, err
		}
		before, err := r.treeOf(parent, directory)
		if err != nil {
			return nil, err
		}
		if i++; before == folder {
			head, i = parent, 0
		}
	}
	return head, nil
}

// treeOf returns the hash of a folder, or zero if the commit does not have it.
func (r *Remote) treeOf(commit *object.Commit, directory string) (plumbing.Hash, error) {
	tree, err := r.folderAt(commit, directory)
	if err != nil || tree == nil {
		return plumbing.ZeroHash, err
	}
	return tree.Hash, nil
}

// folderAt returns the tree of a folder, or nil if commit is nil or lacks the folder.
func (r *Remote) folderAt(commit *object.Commit, directory string) (*object.Tree, error) {
	if commit == nil {
		return nil, nil
	}
	tree, err := commit.Tree()
	if err != nil {
		return nil, err
	}
	return r.folderIn(tree, directory)
}
