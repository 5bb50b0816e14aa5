package engine

import (
	"context"
	"errors"
	"fmt"
	"time"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// ErrNumberTaken means that another revision of the package already has the number.
var ErrNumberTaken = errors.New("the revision number is taken")

// Git publishes revisions to git repositories and imports them.
type Git interface {
	// Publish pushes a revision to the repository. It is idempotent, and returns ErrNumberTaken if another revision has
	// the number.
	Publish(ctx context.Context, repository *v1alpha1.Repository, revision *v1alpha1.PackageRevision, files content.Files) (*v1alpha1.Locator, error)
	// Import reads a revision that is already published in git. If its files are unusable, it returns their location
	// along with the error.
	Import(ctx context.Context, repository *v1alpha1.Repository, revision *v1alpha1.PackageRevision) (*Imported, error)
}

// Imported is a revision that was found in git.
type Imported struct {
	Files content.Files
	Lock  *v1alpha1.Locator
	Time  time.Time
	// Order is set if this Repository published the revision for a ChangeOrder, and the hub has since lost it.
	Order string
}

// HeldError means that the guard holds an approved revision.
type HeldError struct{ Reason string }

func (e HeldError) Error() string { return "it is not published yet: " + e.Reason }

// CheckHold returns a retriable error while the guard holds an approved revision.
func (e *Engine) CheckHold(ctx context.Context, revision *v1alpha1.PackageRevision) error {
	if e.Guard == nil {
		return nil
	}
	held, err := e.Guard.Hold(ctx, revision)
	if err == nil && held != "" {
		err = HeldError{Reason: held}
	}
	return task.Retriable(err)
}

// PublishPackageRevision publishes the approved contents under the number in the revision's status.
func (e *Engine) PublishPackageRevision(ctx context.Context, repository *v1alpha1.Repository, revision *v1alpha1.PackageRevision) (*Outcome, error) {
	approval := revision.Spec.Approval
	if approval == nil || approval.Resources != revision.Status.Resources {
		return nil, fmt.Errorf("spec.approval does not name the contents %s: it may have been set by hand; delete the revision, and propose it again", revision.Status.Resources)
	}
	if err := e.CheckHold(ctx, revision); err != nil {
		return nil, err
	}
	files, err := e.Store.Get(ctx, revision.Namespace, revision.Status.Resources)
	if err != nil {
		return nil, err
	}
	outcome := &Outcome{}
	if outcome.Resources, err = e.Store.PutPublished(ctx, revision, files); err != nil { // this claims the number
		return nil, err
	}
	if repository.Spec.Type == v1alpha1.RepositoryTypeGit {
		outcome.Lock, err = e.Git.Publish(ctx, repository, revision, files)
		if errors.Is(err, ErrNumberTaken) { // taken only in git: free the name for the import of that revision
			if failure := e.Store.Delete(ctx, revision.Namespace, outcome.Resources); failure != nil {
				err = task.Retriable(failure)
			}
		}
	}
	return outcome, err
}

// ImportPackageRevision stores the contents of a revision that is already published in git. The outcome has their
// location even if they are unusable.
func (e *Engine) ImportPackageRevision(ctx context.Context, repository *v1alpha1.Repository, revision *v1alpha1.PackageRevision) (*Outcome, error) {
	found, err := e.Git.Import(ctx, repository, revision)
	if found == nil {
		return nil, err
	}
	outcome := &Outcome{Time: found.Time, Order: found.Order}
	outcome.Lock = found.Lock
	if err == nil {
		err = content.Check(found.Files)
	}
	if err == nil {
		outcome.Resources, err = e.Store.PutPublished(ctx, revision, found.Files)
	}
	return outcome, err
}
