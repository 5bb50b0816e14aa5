package packages

import (
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/hub/packages/vet"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/evaluate"
	"wheelwright.dev/wheelwright/shared/worker"
)

// Workspace is a package in a folder.
type Workspace struct {
	// FunctionRunner is the address of a runner for functions that are not built in. It may be empty.
	FunctionRunner string

	dir   string
	files content.Files // as they are in the folder
	next  content.Files
}

// Open reads the package in the folder. An empty or missing folder is a package without files.
func Open(dir string) (*Workspace, error) {
	if _, err := os.Stat(dir); errors.Is(err, os.ErrNotExist) {
		return &Workspace{dir: dir, files: content.Files{}}, nil
	}
	files, err := Read(dir)
	return &Workspace{dir: dir, files: files, next: files}, err
}

// GetResources returns the files as the last task left them.
func (w *Workspace) GetResources() content.Files { return maps.Clone(w.next) }

// UpdateResources replaces the files. They are written by Save.
func (w *Workspace) UpdateResources(files content.Files) error {
	w.next = files
	return nil
}

// Save writes the changes to the folder, and returns the number of changed files.
func (w *Workspace) Save() (int, error) { return Write(w.dir, w.files, w.next) }

// Run executes one task on the package. The program must call evaluate.ServeIfWorker and function.ServeIfWorker first thing in main.
func (w *Workspace) Run(ctx context.Context, next v1alpha1.Task) (*task.Report, error) {
	path, err := filepath.Abs(w.dir)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "wheel-git-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	remotes, err := git.NewRemotes(dir, true) // the user may read local repositories
	if err != nil {
		return nil, err
	}
	workers, checker := function.NewWorkers(worker.Options{}), evaluate.New(evaluate.Options{})
	defer workers.Close()
	defer checker.Close()
	runtimes := function.Multi{function.Builtin{Workers: workers}, vet.Runtime{Checker: checker}}
	if w.FunctionRunner != "" {
		remote, err := function.Connect(w.FunctionRunner)
		if err != nil {
			return nil, err
		}
		defer func() { _ = remote.Close() }()
		runtimes = append(runtimes, remote)
	}
	handler := task.Handler{Source: sources{remotes}, Runtime: runtimes}
	return handler.DoPRMutations(ctx, w, nil, []v1alpha1.Task{next}, task.Config{Name: filepath.ToSlash(path)})
}
