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

// TaskHandler transforms drafts. It is independent of lifecycles and storage.
type TaskHandler interface {
	ApplyTask(ctx context.Context, draft task.Draft, tasks []v1alpha1.Task, config task.Config) (*task.Report, error)
	DoPRMutations(ctx context.Context, draft task.Draft, old, desired []v1alpha1.Task, config task.Config) (*task.Report, error)
	DoPRResourceMutations(ctx context.Context, draft task.Draft, files content.Files) (*v1alpha1.RenderStatus, error)
}

// Store keeps contents. Equal contents of a revision have equal names.
type Store interface {
	Get(ctx context.Context, namespace, name string) (content.Files, error)
	Put(ctx context.Context, revision *v1alpha1.PackageRevision, files content.Files, status *v1alpha1.RenderStatus) (name string, err error)
	// PutPublished stores files under the number in the revision's status. It returns ErrNumberTaken if another revision has it.
	PutPublished(ctx context.Context, revision *v1alpha1.PackageRevision, files content.Files) (name string, err error)
	Delete(ctx context.Context, namespace, name string) error
}

// Guard lets the consumers of a package veto its revisions.
type Guard interface {
	// Check returns why the files are unusable, or "". An unusable revision cannot be proposed.
	Check(ctx context.Context, revision *v1alpha1.PackageRevision, files content.Files) (string, error)
	// Hold returns why an approved revision cannot be published now, or "". It is called before numbering, so that a
	// held revision takes no number, and again before publishing.
	Hold(ctx context.Context, revision *v1alpha1.PackageRevision) (string, error)
}

// Engine produces the contents of package revisions. An error has no side effects: the draft is in memory, and stored
// contents take effect only when the revision's status references them.
type Engine struct {
	Tasks TaskHandler
	Store Store
	Git   Git
	// Guard may be nil.
	Guard Guard
}

// Outcome is the result of a change.
type Outcome struct {
	task.Report
	// Resources is the name of the new contents, and empty if there are none.
	Resources string
	// UnmetGates are the conditions without which the revision cannot be proposed.
	UnmetGates []string
	// Invalid names an object that an API server would refuse, if there is one.
	Invalid string
	// Unusable is the guard's reason for rejecting the contents, if any.
	Unusable string
	// NotDelivered names the files that a Space does not deliver, grouped by reason.
	NotDelivered []string
	// Time and Order are copied from Imported for an imported revision.
	Time  time.Time
	Order string
}

// CreatePackageRevision runs the tasks of a new revision atomically.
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

// UpdatePackageRevision runs the newly appended tasks atomically.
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

// UpdatePackageResources renders pushed files, and replaces the revision's contents with them.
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
	parsed, err := kptfile.Read(draft.files)
	if err != nil {
		return outcome, fmt.Errorf("the package has no valid Kptfile: %w", err)
	}
	outcome.UnmetGates = parsed.UnmetGates()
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

// CheckAgain repeats the guard's check of a draft's contents.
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
