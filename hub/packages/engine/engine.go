// Package engine decides when the tasks of a package revision run, on which draft, and what becomes of it. What a task does is up to the
// Task Handler.
//
// engine.go has the three ways in which contents change, draft.go the workspace that they change in, lifecycle.go the stages of a
// revision, and publish.go the last of them.
package engine

import (
	"context"
	"fmt"
	"time"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/kptfile"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// TaskHandler transforms drafts. It knows nothing of lifecycles and storage.
type TaskHandler interface {
	ApplyTask(ctx context.Context, draft task.Draft, tasks []v1alpha1.Task, config task.Config) (*task.Report, error)
	DoPRMutations(ctx context.Context, draft task.Draft, old, desired []v1alpha1.Task, config task.Config) (*task.Report, error)
	DoPRResourceMutations(ctx context.Context, draft task.Draft, files content.Files) (*v1alpha1.RenderStatus, error)
}

// Store keeps contents. Equal contents of a revision have equal names.
type Store interface {
	Get(ctx context.Context, namespace, name string) (content.Files, error)
	Put(ctx context.Context, revision *v1alpha1.PackageRevision, files content.Files, status *v1alpha1.RenderStatus) (name string, err error)
	// PutPublished stores files under the number in the revision's status. It returns ErrNumberTaken where another revision has it.
	PutPublished(ctx context.Context, revision *v1alpha1.PackageRevision, files content.Files) (name string, err error)
	Delete(ctx context.Context, namespace, name string) error
}

// Guard decides on behalf of those who use packages.
type Guard interface {
	// Check returns why files cannot be used, so that the revision cannot be proposed, or nothing.
	Check(ctx context.Context, revision *v1alpha1.PackageRevision, files content.Files) (string, error)
	// Hold returns why an approved revision cannot be published now, or nothing. It is asked before the revision gets its number, so that one that is held
	// has none, and again before it is published.
	Hold(ctx context.Context, revision *v1alpha1.PackageRevision) (string, error)
}

// Engine makes the contents of package revisions. An error leaves nothing behind: the draft is in memory, and contents count only once the
// status of the revision names them.
type Engine struct {
	Tasks TaskHandler
	Store Store
	Git   Git
	// Guard may be nil.
	Guard Guard
}

// Outcome is what came of a change.
type Outcome struct {
	task.Report
	// Resources is the name of the new contents, and empty if there are none.
	Resources string
	// UnmetGates are the conditions without which the revision cannot be proposed.
	UnmetGates []string
	// Invalid names an object that an API server would refuse, if there is one.
	Invalid string
	// Unusable is why the contents cannot be used as they are, if they cannot.
	Unusable string
	// NotDelivered names the files that a Space does not deliver, grouped by reason.
	NotDelivered []string
	// Time is when an imported revision was published, and Order is that of Imported.
	Time  time.Time
	Order string
}

// CreatePackageRevision carries out all tasks of a new revision, or none.
func (e *Engine) CreatePackageRevision(ctx context.Context, repository *v1alpha1.Repository, revision *v1alpha1.PackageRevision) (*Outcome, error) {
	draft, config, tasks := &draft{}, configOf(repository, revision), revision.Spec.Tasks
	report, err := e.Tasks.ApplyTask(ctx, draft, tasks, config)
	if err == nil && len(tasks) > 1 {
		first := report
		if report, err = e.Tasks.DoPRMutations(ctx, draft, tasks[:1], tasks, config); report != nil {
			report.Add(first)
		}
	}
	return e.closeDraft(ctx, revision, draft, report, err)
}

// UpdatePackageRevision carries out the tasks that are new, all or none.
func (e *Engine) UpdatePackageRevision(ctx context.Context, repository *v1alpha1.Repository, revision *v1alpha1.PackageRevision) (*Outcome, error) {
	if err := checkDraft(revision); err != nil {
		return nil, err
	}
	draft, err := e.openDraft(ctx, revision)
	if err != nil {
		return nil, err
	}
	done := revision.Spec.Tasks[:revision.Status.Tasks]
	report, err := e.Tasks.DoPRMutations(ctx, draft, done, revision.Spec.Tasks, configOf(repository, revision))
	return e.closeDraft(ctx, revision, draft, report, err)
}

// UpdatePackageResources renders the files that a client pushed, in place of those that the revision has.
func (e *Engine) UpdatePackageResources(ctx context.Context, revision *v1alpha1.PackageRevision) (*Outcome, error) {
	if err := checkDraft(revision); err != nil {
		return nil, err
	}
	files, err := e.Store.Get(ctx, revision.Namespace, revision.Spec.Resources)
	if err != nil {
		return nil, err
	}
	draft := &draft{}
	status, err := e.Tasks.DoPRResourceMutations(ctx, draft, files)
	if err != nil && status != nil && revision.Spec.OnRenderFailure == v1alpha1.RenderFailureKeep && !function.IsTemporary(err) && ctx.Err() == nil {
		err = draft.UpdateResources(files)
	}
	return e.closeDraft(ctx, revision, draft, &task.Report{Render: status}, err)
}

func (e *Engine) openDraft(ctx context.Context, revision *v1alpha1.PackageRevision) (*draft, error) {
	files, err := e.Store.Get(ctx, revision.Namespace, revision.Status.Resources)
	if err != nil {
		return nil, err
	}
	return &draft{files: files}, nil
}

// closeDraft stores the contents, unless a task failed.
func (e *Engine) closeDraft(ctx context.Context, revision *v1alpha1.PackageRevision, draft *draft, report *task.Report, failure error) (*Outcome, error) {
	outcome := &Outcome{}
	if report != nil {
		outcome.Report = *report
	}
	if failure != nil {
		return outcome, failure
	}
	read, err := kptfile.Read(draft.files)
	if err != nil {
		return outcome, fmt.Errorf("the package has no valid Kptfile: %w", err)
	}
	outcome.UnmetGates = read.UnmetGates()
	if err := outcome.validate(ctx, draft.files); err != nil {
		return outcome, err
	}
	if e.Guard != nil && outcome.Invalid == "" {
		if outcome.Unusable, err = e.Guard.Check(ctx, revision, draft.files); err != nil {
			return outcome, task.Retriable(err)
		}
	}
	outcome.Resources, err = e.Store.Put(ctx, revision, draft.files, outcome.Render)
	return outcome, err
}

// CheckAgain tells whether the contents of a draft can be used by now.
func (e *Engine) CheckAgain(ctx context.Context, revision *v1alpha1.PackageRevision) (unusable string, err error) {
	draft, err := e.openDraft(ctx, revision)
	if err != nil {
		return "", err
	}
	unusable, err = e.Guard.Check(ctx, revision, draft.files)
	return unusable, task.Retriable(err)
}

// validate records what is not delivered, and the first object that an API server would refuse.
func (o *Outcome) validate(ctx context.Context, files content.Files) error {
	set, err := manifestset.Of(ctx, files)
	switch layout := files.Layout(); {
	case err == nil:
		o.NotDelivered = manifestset.Summary(set.Notices)
		err = set.Check()
	case ctx.Err() != nil || function.IsTemporary(err):
		return task.Retriable(err)
	case len(layout.Kustomizations) > 0 && !layout.Explicit:
		// The package may be a blueprint, or be built from git by another tool. The guard refuses it if a Space has to deliver it.
		o.NotDelivered = []string{fmt.Sprintf("the whole package (%s)", err)}
		return nil
	}
	if err != nil {
		o.Invalid = err.Error()
	}
	return nil
}

func configOf(repository *v1alpha1.Repository, revision *v1alpha1.PackageRevision) task.Config {
	return task.Config{
		Namespace: revision.Namespace, Repository: revision.Spec.Repository, Name: revision.Spec.PackageName, Deployment: repository.Spec.Deployment,
	}
}
