package packages

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"

	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/cli/terminal"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/merge"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

const linkFile = manifestset.LinkFile

// Link connects a folder with a revision on the hub.
type Link struct {
	Namespace string `json:"namespace"`
	Revision  string `json:"revision"`
	// Resources names the contents of the last pull or push, which are the merge base.
	Resources string `json:"resources"`
}

// ReadLink returns the link of a folder, or nil if it has none.
func ReadLink(dir string) (*Link, error) {
	text, err := os.ReadFile(filepath.Join(dir, linkFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	link := &Link{}
	if err == nil {
		err = yaml.UnmarshalStrict(text, link)
	}
	if err != nil {
		return nil, fmt.Errorf("reading which revision %s is from: %w", dir, err)
	}
	return link, nil
}

func (l Link) write(dir string) error {
	text, err := yaml.Marshal(l)
	if err == nil {
		err = writeAtomically(filepath.Join(dir, linkFile), string(text))
	}
	if err != nil {
		return fmt.Errorf("recording which revision %s is from: %w", dir, err)
	}
	return nil
}

// Pull writes the contents of a revision to a folder, and returns the number of changed files. It merges local edits
// since the last pull with the hub's changes.
func (h Hub) Pull(ctx context.Context, revision *v1alpha1.PackageRevision, dir string, options merge.Options) (int, error) {
	if revision.Status.Resources == "" {
		return 0, fmt.Errorf("PackageRevision %s has no contents yet", revision.Name)
	}
	workspace, err := Open(dir)
	if err != nil {
		return 0, err
	}
	theirs, err := h.Files(ctx, revision.Status.Resources)
	if err == nil {
		err = content.Check(theirs) // validate before writing to disk
	}
	if err != nil {
		return 0, err
	}
	link, err := ReadLink(dir)
	if err != nil {
		return 0, err
	}
	next := theirs
	if len(workspace.files) > 0 {
		if link == nil || link.Revision != revision.Name || link.Namespace != revision.Namespace {
			return 0, fmt.Errorf("%s has other files already: choose an empty folder", dir)
		}
		base, err := h.Files(ctx, link.Resources)
		if err != nil {
			return 0, fmt.Errorf("the hub does not have the contents any more that were pulled into %s: pull into another folder (%w)", dir, err)
		}
		options.SamePackage = true
		merged, conflicts, err := merge.Upgrade(merge.Sides{Base: base, Ours: workspace.files, Theirs: theirs}, options)
		if err != nil {
			return 0, err
		}
		if len(conflicts) > 0 {
			return 0, &task.ConflictError{Conflicts: conflicts}
		}
		next = merged
	}
	changed, err := Write(dir, workspace.files, next)
	if err != nil {
		return changed, err
	}
	return changed, Link{Namespace: revision.Namespace, Revision: revision.Name, Resources: revision.Status.Resources}.write(dir)
}

// PushFolder pushes a folder to a draft, and writes the output of the package's functions back. It returns the number
// of local files that changed.
func (h Hub) PushFolder(ctx context.Context, revision *v1alpha1.PackageRevision, dir string) (int, error) {
	if err := checkDraft(revision); err != nil {
		return 0, err
	}
	link, err := ReadLink(dir)
	if err != nil {
		return 0, err
	}
	if link != nil && link.Revision == revision.Name && link.Resources != revision.Status.Resources {
		return 0, fmt.Errorf("%s has changed since you pulled it: merge the changes with %s pkg pull %s %s%s%s",
			revision.Name, terminal.Program, revision.Name, dir, terminal.Namespace, terminal.Context)
	}
	files, err := Read(dir)
	if err != nil {
		return 0, err
	}
	pushed, blocked := h.Push(ctx, revision, files)
	if blocked != nil {
		if pushed == nil || pushed.Status.Pushed != pushed.Spec.Resources {
			return 0, blocked
		}
		// Update the folder anyway, or pushing a fix would be rejected as out of date.
		blocked = fmt.Errorf("%s has the files of %s, but cannot be proposed: %w", pushed.Name, dir, blocked)
	}
	rendered, err := h.Files(ctx, pushed.Status.Resources)
	if err != nil {
		return 0, err
	}
	if current, err := Read(dir); err != nil || !maps.Equal(current, files) {
		return 0, errors.Join(err, fmt.Errorf("%s has your files. %s was changed meanwhile: merge both with %s pkg pull %s %s%s%s",
			pushed.Name, dir, terminal.Program, pushed.Name, dir, terminal.Namespace, terminal.Context))
	}
	changed, err := Write(dir, files, rendered)
	if err != nil {
		return changed, err
	}
	return changed, errors.Join(blocked, Link{Namespace: pushed.Namespace, Revision: pushed.Name, Resources: pushed.Status.Resources}.write(dir))
}
