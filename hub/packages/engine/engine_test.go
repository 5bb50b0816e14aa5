package engine_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/engine"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

var errTask = errors.New("the task failed")

// handler is a fake TaskHandler that records its calls, and can fail one of them.
type handler struct {
	calls   []string
	fails   string
	failure error
}

func (h *handler) call(name string, draft task.Draft, tasks []v1alpha1.Task) (*task.Report, error) {
	for _, task := range tasks {
		name += " " + string(task.Type)
	}
	h.calls = append(h.calls, name)
	files := draft.GetResources()
	if files == nil {
		files = content.Files{}
	}
	files["Kptfile"] = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {name: web}\n"
	files["calls"] = strings.Join(h.calls, "\n")
	if err := draft.UpdateResources(files); err != nil {
		return nil, err
	}
	if h.fails != "" && strings.HasPrefix(name, h.fails) {
		return &task.Report{Render: &v1alpha1.RenderStatus{Error: h.failure.Error()}}, h.failure
	}
	return &task.Report{}, nil
}

func (h *handler) ApplyTask(_ context.Context, draft task.Draft, tasks []v1alpha1.Task, _ task.Config) (*task.Report, error) {
	return h.call("ApplyTask", draft, tasks[:1])
}

func (h *handler) DoPRMutations(_ context.Context, draft task.Draft, old, desired []v1alpha1.Task, _ task.Config) (*task.Report, error) {
	return h.call("DoPRMutations", draft, desired[len(old):])
}

func (h *handler) DoPRResourceMutations(_ context.Context, draft task.Draft, _ content.Files) (*v1alpha1.RenderStatus, error) {
	report, err := h.call("DoPRResourceMutations", draft, nil)
	return report.Render, err
}

// store is an in-memory Store.
type store struct {
	contents map[string]content.Files
	// full makes writes fail, and stuck makes deletions fail.
	full, stuck bool
}

func (s *store) Get(_ context.Context, _, name string) (content.Files, error) {
	if files, ok := s.contents[name]; ok {
		return files, nil
	}
	return nil, errors.New("there are no contents " + name)
}

func (s *store) Put(_ context.Context, revision *v1alpha1.PackageRevision, files content.Files, _ *v1alpha1.RenderStatus) (string, error) {
	if s.full {
		return "", errors.New("the store is full")
	}
	name := revision.Name + "." + files.Hash()
	s.contents[name] = files
	return name, nil
}

func (s *store) PutPublished(ctx context.Context, revision *v1alpha1.PackageRevision, files content.Files) (string, error) {
	return s.Put(ctx, revision, files, nil)
}

func (s *store) Delete(_ context.Context, _, name string) error {
	if s.stuck {
		return errors.New("the store does not answer")
	}
	delete(s.contents, name)
	return nil
}

// takenGit reports every number as taken.
type takenGit struct{ engine.Git }

func (takenGit) Publish(context.Context, *v1alpha1.Repository, *v1alpha1.PackageRevision, content.Files) (*v1alpha1.Locator, error) {
	return nil, engine.ErrNumberTaken
}

// A number that is taken in git is released on the hub, because the import of that revision needs it.
func TestNumberTakenInGitIsReleased(t *testing.T) {
	storage := &store{stuck: true, contents: map[string]content.Files{"present": {"a": "1"}}}
	revision := revisionWith("Proposed", 1, "init")
	revision.Spec.Approval = &v1alpha1.Approval{By: "bob", Resources: "present"}
	repository := &v1alpha1.Repository{Spec: v1alpha1.RepositorySpec{Type: v1alpha1.RepositoryTypeGit}}
	publisher := &engine.Engine{Store: storage, Git: takenGit{}}
	_, err := publisher.PublishPackageRevision(t.Context(), repository, revision)
	if !errors.As(err, new(task.RetriableError)) || errors.Is(err, engine.ErrNumberTaken) {
		t.Errorf("want a retriable error until the contents are deleted, got %v", err)
	}
	storage.stuck = false
	_, err = publisher.PublishPackageRevision(t.Context(), repository, revision)
	if !errors.Is(err, engine.ErrNumberTaken) || len(storage.contents) != 1 {
		t.Errorf("got %v and %d contents", err, len(storage.contents))
	}
}

func revisionWith(lifecycle v1alpha1.Lifecycle, done int32, types ...v1alpha1.TaskType) *v1alpha1.PackageRevision {
	revision := &v1alpha1.PackageRevision{}
	revision.Name, revision.Spec.Resources = "web", "pushed"
	revision.Status = v1alpha1.PackageRevisionStatus{Lifecycle: lifecycle, Tasks: done, Resources: "present"}
	for _, typ := range types {
		revision.Spec.Tasks = append(revision.Spec.Tasks, v1alpha1.Task{Type: typ})
	}
	return revision
}

// The engine runs new tasks once and in order, and stores the result only if all succeed.
func TestHandlerCalls(t *testing.T) {
	repository := &v1alpha1.Repository{}
	create := func(e *engine.Engine, revision *v1alpha1.PackageRevision) (*engine.Outcome, error) {
		return e.CreatePackageRevision(t.Context(), repository, revision)
	}
	update := func(e *engine.Engine, revision *v1alpha1.PackageRevision) (*engine.Outcome, error) {
		return e.UpdatePackageRevision(t.Context(), repository, revision)
	}
	push := func(e *engine.Engine, revision *v1alpha1.PackageRevision) (*engine.Outcome, error) {
		return e.UpdatePackageResources(t.Context(), revision)
	}
	for name, test := range map[string]struct {
		do       func(*engine.Engine, *v1alpha1.PackageRevision) (*engine.Outcome, error)
		revision *v1alpha1.PackageRevision
		fails    string
		full     bool
		calls    []string
		err      string
	}{
		"Create":               {do: create, revision: revisionWith("Draft", 0, "init"), calls: []string{"ApplyTask init"}},
		"CreateWithThreeTasks": {do: create, revision: revisionWith("Draft", 0, "init", "clone", "render"), calls: []string{"ApplyTask init", "DoPRMutations clone render"}},
		"FirstTaskFails":       {do: create, revision: revisionWith("Draft", 0, "init", "clone"), fails: "ApplyTask", calls: []string{"ApplyTask init"}, err: errTask.Error()},
		"SecondTaskFails":      {do: create, revision: revisionWith("Draft", 0, "init", "clone"), fails: "DoPR", calls: []string{"ApplyTask init", "DoPRMutations clone"}, err: errTask.Error()},
		"StoreFails":           {do: create, revision: revisionWith("Draft", 0, "init"), full: true, calls: []string{"ApplyTask init"}, err: "the store is full"},
		"Update":               {do: update, revision: revisionWith("Draft", 1, "init", "render"), calls: []string{"DoPRMutations render"}},
		"UpdatePublished":      {do: update, revision: revisionWith("Published", 1, "init", "render"), err: "only a Draft can be changed"},
		"Push":                 {do: push, revision: revisionWith("Draft", 1, "init"), calls: []string{"DoPRResourceMutations"}},
		"PushProposed":         {do: push, revision: revisionWith("Proposed", 1, "init"), err: "only a Draft can be changed"},
		"PushFails":            {do: push, revision: revisionWith("Draft", 1, "init"), fails: "DoPRResource", calls: []string{"DoPRResourceMutations"}, err: errTask.Error()},
	} {
		t.Run(name, func(t *testing.T) {
			tasks := &handler{fails: test.fails, failure: errTask}
			storage := &store{full: test.full, contents: map[string]content.Files{"present": {"a": "1"}, "pushed": {"a": "2"}}}
			outcome, err := test.do(&engine.Engine{Tasks: tasks, Store: storage}, test.revision)
			if diff := cmp.Diff(test.calls, tasks.calls); diff != "" {
				t.Errorf("calls (-want +got):\n%s", diff)
			}
			if test.err != "" {
				if err == nil || !strings.Contains(err.Error(), test.err) || len(storage.contents) != 2 {
					t.Errorf("error %v with %d contents, want %q", err, len(storage.contents), test.err)
				}
				return
			}
			if err != nil || storage.contents[outcome.Resources] == nil {
				t.Errorf("got %+v: %v", outcome, err)
			}
		})
	}
}

// With RenderFailureKeep, a draft keeps files that its functions reject, but not after a transient failure.
func TestTransientRenderFailureIsNotKept(t *testing.T) {
	for failure, isKept := range map[error]bool{errTask: true, &function.UnavailableError{}: false, context.DeadlineExceeded: false} {
		revision := revisionWith("Draft", 1, "init")
		revision.Spec.OnRenderFailure = v1alpha1.RenderFailureKeep
		storage := &store{contents: map[string]content.Files{"pushed": {"Kptfile": "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata: {name: web}\n"}}}
		_, err := (&engine.Engine{Tasks: &handler{fails: "DoPRResource", failure: failure}, Store: storage}).UpdatePackageResources(t.Context(), revision)
		if isKept && err != nil || !isKept && !errors.Is(err, failure) || isKept != (len(storage.contents) == 2) {
			t.Errorf("%T: got %v, with %d contents", failure, err, len(storage.contents))
		}
	}
}

func TestCheckTransition(t *testing.T) {
	stages := []v1alpha1.Lifecycle{v1alpha1.Draft, v1alpha1.Proposed, v1alpha1.Published, v1alpha1.DeletionProposed}
	allowed := []string{"Draft Proposed", "Proposed Draft", "Proposed Published", "Published DeletionProposed", "DeletionProposed Published"}
	for _, from := range stages {
		for _, to := range stages {
			if got, want := engine.CheckTransition(from, to) == nil, slices.Contains(allowed, string(from+" "+to)); got != want {
				t.Errorf("%s to %s: allowed is %v, want %v", from, to, got, want)
			}
		}
	}
}
