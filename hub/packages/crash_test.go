package packages

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"wheelwright.dev/wheelwright/fleet/gitserver"
	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/hub/packages/engine"
	"wheelwright.dev/wheelwright/hub/packages/function"
	"wheelwright.dev/wheelwright/hub/packages/git"
	"wheelwright.dev/wheelwright/hub/packages/task"
	"wheelwright.dev/wheelwright/internal/platform/bytecache"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

var errKilled = errors.New("killed")

// crashingHub simulates a hub process that is killed at one of its writes, either before the request or before the
// response.
type crashingHub struct {
	client.WithWatch
	writes, killedAt int
	after            bool
}

func (h *crashingHub) write(do func() error) error {
	h.writes++
	if h.killedAt > 0 && h.writes > h.killedAt || h.writes == h.killedAt && !h.after {
		return errKilled
	}
	if err := do(); err != nil || h.writes != h.killedAt {
		return err
	}
	return errKilled
}

func (h *crashingHub) client() client.Client {
	return interceptor.NewClient(h.WithWatch, interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, object client.Object, options ...client.CreateOption) error {
			return h.write(func() error { return c.Create(ctx, object, options...) })
		},
		Patch: func(ctx context.Context, c client.WithWatch, object client.Object, patch client.Patch, options ...client.PatchOption) error {
			return h.write(func() error { return c.Patch(ctx, object, patch, options...) })
		},
		Delete: func(ctx context.Context, c client.WithWatch, object client.Object, options ...client.DeleteOption) error {
			return h.write(func() error { return c.Delete(ctx, object, options...) })
		},
		SubResourcePatch: func(ctx context.Context, c client.Client, name string, object client.Object, patch client.Patch, options ...client.SubResourcePatchOption) error {
			return h.write(func() error { return c.SubResource(name).Patch(ctx, object, patch, options...) })
		},
	})
}

// newProcess returns a reconciler without in-memory state, as after a restart.
func newProcess(t *testing.T, hubClient client.Client) *Reconciler {
	t.Helper()
	remotes, err := git.NewRemotes(t.TempDir(), true)
	if err != nil {
		t.Fatal(err)
	}
	store := &contents{hubClient: hubClient, hubReader: hubClient, recent: bytecache.NewLasting[recentKey, content.Files](maxRecent)}
	gitStore := &gitPackages{hubClient: hubClient, hubReader: hubClient, remotes: remotes, now: time.Now}
	tasks := task.Handler{Source: &source{hubClient: hubClient, contents: store, git: gitStore}, Runtime: function.Builtin{}}
	return &Reconciler{hubClient: hubClient, engine: &engine.Engine{Tasks: tasks, Store: store, Git: gitStore}, git: gitStore, now: time.Now}
}

type index struct{ fake *fake.ClientBuilder }

func (i index) IndexField(_ context.Context, object client.Object, field string, extract client.IndexerFunc) error {
	i.fake.WithIndex(object, field, extract)
	return nil
}

func startGit(t *testing.T) *gitserver.Server {
	t.Helper()
	server, err := gitserver.Start(t.Context(), t.TempDir(), "", "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := server.Stop(); err != nil {
			t.Error(err)
		}
	})
	return server
}

// A crash at any write, from the first task to the publication in git, leaves no partial or duplicate result.
func TestCrashAtEachWrite(t *testing.T) {
	server := startGit(t)
	for _, after := range []bool{false, true} {
		for killedAt := 1; ; killedAt++ {
			name := fmt.Sprintf("%d-%t", killedAt, after)
			if writes := publishWithCrash(t, server, name, killedAt, after); writes < killedAt {
				if killedAt < 8 {
					t.Errorf("a revision is made and published with %d writes", writes)
				}
				break
			}
		}
	}
}

// publishWithCrash creates and publishes a revision, and returns the number of writes that the first process attempted.
func publishWithCrash(t *testing.T, server *gitserver.Server, name string, killedAt int, after bool) int {
	t.Helper()
	hub := hubWithDraft(t, server, name)
	hub.killedAt, hub.after = killedAt, after
	process := newProcess(t, hub.client())
	writes := 0
	for _, next := range []v1alpha1.Lifecycle{v1alpha1.Draft, v1alpha1.Proposed, v1alpha1.Published} {
		setLifecycle(t, hub, next)
		for {
			err := settle(t, process)
			if errors.Is(err, errKilled) {
				writes = hub.writes
				hub.killedAt, process = 0, newProcess(t, hub.client())
				continue
			}
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			break
		}
	}
	checkPublished(t, server, name, hub)
	if writes == 0 {
		return hub.writes
	}
	return killedAt
}

var draftKey = client.ObjectKey{Namespace: "team", Name: "blueprints.web.main"}

// hubWithDraft returns a hub with a new revision in a git Repository.
func hubWithDraft(t *testing.T, server *gitserver.Server, name string) *crashingHub {
	t.Helper()
	url, err := server.Create(t.Context(), name)
	if err != nil {
		t.Fatal(err)
	}
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	meta := func(name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: draftKey.Namespace, Name: name, UID: "1", Generation: 1}
	}
	revision := &v1alpha1.PackageRevision{ObjectMeta: meta(draftKey.Name), Spec: v1alpha1.PackageRevisionSpec{
		Repository: "blueprints", PackageName: "web", WorkspaceName: "main", Lifecycle: v1alpha1.Draft,
	}}
	builder := fake.NewClientBuilder().WithScheme(scheme).WithStatusSubresource(revision).WithObjects(revision, &v1alpha1.Repository{
		ObjectMeta: meta("blueprints"), Spec: v1alpha1.RepositorySpec{Type: v1alpha1.RepositoryTypeGit, Git: &v1alpha1.GitRepository{Repo: url, Branch: "main"}},
	}, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: draftKey.Namespace}})
	if err := addIndexes(t.Context(), index{builder}); err != nil {
		t.Fatal(err)
	}
	return &crashingHub{WithWatch: builder.Build()}
}

// setLifecycle requests the draft's next lifecycle stage, as a user would.
func setLifecycle(t *testing.T, hub client.Client, next v1alpha1.Lifecycle) {
	t.Helper()
	revision := &v1alpha1.PackageRevision{}
	if err := hub.Get(t.Context(), draftKey, revision); err != nil {
		t.Fatal(err)
	}
	revision.Spec.Lifecycle = next
	revision.Spec.Approval = &v1alpha1.Approval{By: "bob", Resources: revision.Status.Resources}
	revision.Generation++
	if err := hub.Update(t.Context(), revision); err != nil {
		t.Fatal(err)
	}
}

// settle reconciles the draft until there is nothing more to do.
func settle(t *testing.T, process *Reconciler) error {
	t.Helper()
	for {
		if result, err := process.Reconcile(t.Context(), ctrl.Request{NamespacedName: draftKey}); err != nil || result.RequeueAfter == 0 {
			return err
		}
	}
}

// Deleting a revision during its publication also deletes its tag, so that it is not imported again.
func TestDeleteDuringPublish(t *testing.T) {
	server := startGit(t)
	for killedAt := 1; ; killedAt++ {
		name := fmt.Sprint("deleted-", killedAt)
		hub := hubWithDraft(t, server, name)
		process := newProcess(t, hub.client())
		for _, next := range []v1alpha1.Lifecycle{v1alpha1.Draft, v1alpha1.Proposed} {
			setLifecycle(t, hub, next)
			if err := settle(t, process); err != nil {
				t.Fatal(err)
			}
		}
		setLifecycle(t, hub, v1alpha1.Published)
		hub.writes, hub.killedAt = 0, killedAt
		err := settle(t, process)
		if err != nil && !errors.Is(err, errKilled) {
			t.Fatal(err)
		}
		hub.killedAt = 0
		if err := hub.Delete(t.Context(), &v1alpha1.PackageRevision{ObjectMeta: metav1.ObjectMeta{Namespace: draftKey.Namespace, Name: draftKey.Name}}); err != nil {
			t.Fatal(err)
		}
		if err := settle(t, newProcess(t, hub.client())); err != nil {
			t.Fatal(err)
		}
		if tags, err := server.Git(t.Context(), name, "tag"); err != nil || tags != "" {
			t.Errorf("killed at write %d: git still has the tag %q: %v", killedAt, tags, err)
		}
		if err := hub.Get(t.Context(), draftKey, &v1alpha1.PackageRevision{}); !apierrors.IsNotFound(err) {
			t.Errorf("killed at write %d: the revision stays: %v", killedAt, err)
		}
		if err == nil { // it was published before it was deleted
			return
		}
	}
}

// A revision that is deleted while the credentials are missing stays until its tag is gone: otherwise it would come back from git.
func TestDeletionWaitsForCredentials(t *testing.T) {
	server := startGit(t)
	hub := hubWithDraft(t, server, "blueprints")
	process := newProcess(t, hub.client())
	for _, next := range []v1alpha1.Lifecycle{v1alpha1.Draft, v1alpha1.Proposed, v1alpha1.Published} {
		setLifecycle(t, hub, next)
		if err := settle(t, process); err != nil {
			t.Fatal(err)
		}
	}
	repository, secret := &v1alpha1.Repository{}, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: draftKey.Namespace, Name: "git"}}
	if err := hub.Get(t.Context(), client.ObjectKey{Namespace: draftKey.Namespace, Name: "blueprints"}, repository); err != nil {
		t.Fatal(err)
	}
	repository.Spec.Git.SecretRef = &v1alpha1.SecretRef{Name: secret.Name}
	revision := &v1alpha1.PackageRevision{ObjectMeta: metav1.ObjectMeta{Namespace: draftKey.Namespace, Name: draftKey.Name}}
	if err := errors.Join(hub.Update(t.Context(), repository), hub.Delete(t.Context(), revision)); err != nil {
		t.Fatal(err)
	}
	if err := settle(t, process); !apierrors.IsNotFound(err) {
		t.Errorf("without the Secret: got %v", err)
	}
	if err := hub.Get(t.Context(), draftKey, revision); err != nil {
		t.Errorf("the revision is gone, and its tag is not: %v", err)
	}
	if err := hub.Create(t.Context(), secret); err != nil {
		t.Fatal(err)
	}
	if err := settle(t, process); err != nil {
		t.Fatal(err)
	}
	if tags, err := server.Git(t.Context(), "blueprints", "tag"); err != nil || tags != "" {
		t.Errorf("git still has the tag %q: %v", tags, err)
	}
}

func checkPublished(t *testing.T, server *gitserver.Server, name string, hub client.Client) {
	t.Helper()
	revision, contents := &v1alpha1.PackageRevision{}, &v1alpha1.PackageRevisionResourcesList{}
	if err := hub.Get(t.Context(), draftKey, revision); err != nil {
		t.Fatal(err)
	}
	if status := revision.Status; status.Lifecycle != v1alpha1.Published || status.Revision != 1 || status.Resources != "blueprints.web.v1" {
		t.Errorf("killed at %s: it ends as %+v", name, status)
	}
	if err := hub.List(t.Context(), contents); err != nil {
		t.Fatal(err)
	}
	if len(contents.Items) > 2 { // leftover old contents are collected after the next start
		t.Errorf("killed at %s: there are %d contents", name, len(contents.Items))
	}
	commits, err := server.Git(t.Context(), name, "rev-list", "--count", "--all")
	if err != nil || commits != "1" {
		t.Errorf("killed at %s: git has %s commits: %v", name, commits, err)
	}
	if tags, err := server.Git(t.Context(), name, "tag"); err != nil || tags != "web/v1" {
		t.Errorf("killed at %s: git has the tags %q: %v", name, tags, err)
	}
}
