package task

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/merge"
	"wheelwright.dev/wheelwright/hub/packages/render"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// Draft is the private workspace of one package revision.
type Draft interface {
	GetResources() content.Files
	// UpdateResources replaces the files.
	UpdateResources(files content.Files) error
}

// Source resolves the packages that tasks refer to. Its errors are Retriable if the package may appear later.
type Source interface {
	Revision(ctx context.Context, namespace string, reference v1alpha1.PackageRevisionRef) (*Package, error)
	Git(ctx context.Context, namespace string, reference v1alpha1.GitPackage) (*Package, error)
}

// Package is a snapshot of an existing package.
type Package struct {
	Files content.Files
	// Revision names the PackageRevision, and Repository and Name identify its package. All are empty for a package
	// fetched from git.
	Revision, Repository, Name string
	Published                  bool
	// Number of a published revision.
	Number int64
	// Upstream is the name of the upstream revision.
	Upstream string
	// Taken returns the content inherited from upstream. It is nil if the package has no history.
	Taken func(context.Context) (Taken, error)
	// Lock is the git location of the files, or nil if they are not in git.
	Lock *v1alpha1.Locator
}

// Config describes the package that tasks produce.
type Config struct {
	// Namespace contains the revisions that tasks refer to.
	Namespace  string
	Repository string
	// Name is the package's path in the repository, such as databases/postgres.
	Name string
	// Deployment marks a deployable package, which gets a package context.
	Deployment bool
}

// Report holds the results of running tasks.
type Report struct {
	// Collisions lists the files that a clone skipped because the draft already had them.
	Collisions []string
	Render     *v1alpha1.RenderStatus
	// Upstream is the upstream revision and Lock is its git location, if a task set them.
	Upstream string
	Lock     *v1alpha1.Locator
}

// Add merges in the report of earlier tasks.
func (r *Report) Add(before *Report) {
	r.Collisions = append(before.Collisions, r.Collisions...)
	if r.Render == nil {
		r.Render = before.Render
	} else if before.Render != nil { // functions report again on every run, but upgrade warnings must be carried over
		warnings := slices.DeleteFunc(slices.Clone(before.Render.Result.Items), func(item v1alpha1.FunctionResult) bool {
			return item.Image != string(v1alpha1.TaskTypeUpgrade)
		})
		r.Render.Result.Items = append(warnings, r.Render.Result.Items...)
	}
	if r.Upstream == "" && r.Lock == nil {
		r.Upstream, r.Lock = before.Upstream, before.Lock
	}
}

// RetriableError is an error that may resolve without a change to the tasks.
type RetriableError struct{ error }

// Unwrap returns the underlying error.
func (e RetriableError) Unwrap() error { return e.error }

// Retriable marks an error as transient. It returns nil if err is nil.
func Retriable(err error) error {
	if err == nil {
		return nil
	}
	return RetriableError{err}
}

// ConflictError reports the unresolved conflicts of an upgrade.
type ConflictError struct {
	Conflicts []v1alpha1.Conflict
}

func (e *ConflictError) Error() string {
	if len(e.Conflicts) == 1 {
		return "there is 1 conflict: choose ours or theirs"
	}
	return fmt.Sprintf("there are %d conflicts: choose ours or theirs, for all or for each", len(e.Conflicts))
}

// Handler runs tasks on drafts.
type Handler struct {
	Source  Source
	Runtime function.Runtime
	// Merges caches the results of upgrades. It may be nil.
	Merges *merge.Cache
}

// ApplyTask runs the first task, which creates the package, and renders the result.
func (h Handler) ApplyTask(ctx context.Context, draft Draft, tasks []v1alpha1.Task, config Config) (*Report, error) {
	if len(tasks) == 0 {
		tasks = []v1alpha1.Task{{Type: v1alpha1.TaskTypeInit, Init: &v1alpha1.PackageInitTaskSpec{Description: config.Name + " description"}}}
	}
	if tasks[0].Type == v1alpha1.TaskTypeRender {
		return nil, errors.New("the first task must be init, clone, edit or upgrade: there is nothing to render yet")
	}
	return h.run(ctx, draft, tasks[:1], config)
}

// DoPRMutations runs the newly appended tasks in order, and stops at the first error.
func (h Handler) DoPRMutations(ctx context.Context, draft Draft, old, desired []v1alpha1.Task, config Config) (*Report, error) {
	if len(desired) < len(old) {
		return nil, fmt.Errorf("%d of %d tasks are missing: completed tasks must stay in the list", len(old)-len(desired), len(old))
	}
	return h.run(ctx, draft, desired[len(old):], config)
}

// DoPRResourceMutations renders the files that a client wrote, and stores them in the draft.
func (h Handler) DoPRResourceMutations(ctx context.Context, draft Draft, files content.Files) (*v1alpha1.RenderStatus, error) {
	rendered, status, err := render.Render(ctx, files, h.Runtime)
	if err != nil {
		return status, err
	}
	return status, draft.UpdateResources(rendered)
}

// run executes tasks and renders the result. It updates the draft only if all succeed.
func (h Handler) run(ctx context.Context, draft Draft, tasks []v1alpha1.Task, config Config) (*Report, error) {
	report := &Report{}
	if len(tasks) == 0 {
		return report, nil
	}
	files := draft.GetResources()
	var upgraded *merge.Result
	for _, task := range tasks {
		if err := ctx.Err(); err != nil {
			return report, err
		}
		var err error
		switch {
		case task.Type == v1alpha1.TaskTypeRender: // every run ends with a render
		case task.Type == v1alpha1.TaskTypeUpgrade && task.Upgrade != nil:
			if upgraded, err = h.upgrade(ctx, *task.Upgrade, config, report); err == nil {
				files = upgraded.Files
			}
		default:
			upgraded = nil
			files, err = h.apply(ctx, files, task, config, report)
		}
		if err != nil {
			return report, fmt.Errorf("task %s: %w", task.Type, err)
		}
	}
	rendered, status, err := render.Render(ctx, files, h.Runtime)
	report.Render = status
	if err == nil && upgraded != nil {
		rendered, err = finish(upgraded, rendered, status)
	}
	if err != nil {
		return report, err
	}
	return report, draft.UpdateResources(rendered)
}

// apply returns the result of one task. It does not modify files.
func (h Handler) apply(ctx context.Context, files content.Files, task v1alpha1.Task, config Config, report *Report) (content.Files, error) {
	switch {
	case task.Type == v1alpha1.TaskTypeInit && task.Init != nil:
		return initialize(files, *task.Init, config)
	case task.Type == v1alpha1.TaskTypeClone && task.Clone != nil:
		return h.clone(ctx, files, *task.Clone, config, report)
	case task.Type == v1alpha1.TaskTypeEdit && task.Edit != nil:
		return h.edit(ctx, *task.Edit, config, report)
	default:
		return nil, errors.New("the task is not supported, or lacks the field for its type")
	}
}
