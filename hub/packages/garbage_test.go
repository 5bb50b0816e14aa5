package packages

import (
	"context"
	"crypto/sha256"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/contentstore"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

func TestCollectDeletesUnreferencedContents(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	start := time.Unix(1_700_000_000, 0)
	draft := &v1alpha1.PackageRevision{
		ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "blueprints.web.main"},
		Spec:       v1alpha1.PackageRevisionSpec{Repository: "blueprints", PackageName: "web", Resources: "push-next"},
		Status: v1alpha1.PackageRevisionStatus{
			Resources: "present", History: []v1alpha1.Change{{Resources: "present"}, {Resources: "earlier"}}, Pushed: "push-taken",
		},
	}
	publishing := draft.DeepCopy()
	publishing.Name, publishing.Spec.Resources, publishing.Status = "blueprints.web.other", "push-taken", v1alpha1.PackageRevisionStatus{Revision: 3, Pushed: "push-taken"}
	builder := fake.NewClientBuilder().WithScheme(scheme).WithObjects(draft, publishing)
	for name, created := range map[string]time.Time{
		"present": start, "earlier": start, "push-next": start, "blueprints.web.v3": start, "new": start.Add(time.Hour),
		"orphan": start, "push-taken": start, "push-forgotten": start,
	} {
		builder.WithObjects(&v1alpha1.PackageRevisionResources{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: name, CreationTimestamp: metav1.NewTime(created)}})
	}
	hubClient := builder.Build()
	if err := (&collector{contents: &contents{hubClient: hubClient, hubReader: hubClient}}).collect(t.Context(), start.Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	remaining := &v1alpha1.PackageRevisionResourcesList{}
	if err := hubClient.List(t.Context(), remaining, client.InNamespace("team")); err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, item := range remaining.Items {
		names = append(names, item.Name)
	}
	slices.Sort(names)
	if diff := cmp.Diff([]string{"blueprints.web.v3", "earlier", "new", "present", "push-next"}, names); diff != "" {
		t.Errorf("remaining contents (-want +got):\n%s", diff)
	}
}

// Old contents can be needed again: a user references them while the cache is stale, or a restarted hub resumes a step.
func TestCollectKeepsReusedContents(t *testing.T) {
	draft := &v1alpha1.PackageRevision{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "blueprints.web.main", UID: "1"}}
	earlier := newHub(t, draft)
	hubClient := newHub(t, draft)
	files := content.Files{"a.yaml": "a"}
	name, err := (&contents{hubClient: hubClient, hubReader: hubClient}).Put(t.Context(), draft, files, nil)
	if err != nil {
		t.Fatal(err)
	}
	pushed := &v1alpha1.PackageRevisionResources{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "push-late"}}
	named := draft.DeepCopy()
	named.Spec.Resources = pushed.Name
	if err := errors.Join(hubClient.Create(t.Context(), pushed), hubClient.Update(t.Context(), named)); err != nil {
		t.Fatal(err)
	}
	stale := interceptor.NewClient(hubClient, interceptor.Funcs{List: func(ctx context.Context, _ client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
		return earlier.List(ctx, list, options...)
	}})
	next := &contents{hubClient: stale, hubReader: hubClient} // after a restart
	if again, err := next.Put(t.Context(), draft, files, nil); err != nil || again != name {
		t.Fatalf("got %s, want %s: %v", again, name, err)
	}
	if err := (&collector{contents: next}).collect(t.Context(), time.Now().Add(-time.Minute)); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{name, pushed.Name} {
		if err := hubClient.Get(t.Context(), client.ObjectKey{Namespace: "team", Name: name}, pushed); err != nil {
			t.Error(err)
		}
	}
}

// Contents that are abandoned while the hub runs are collected too.
func TestCollectRunsPeriodically(t *testing.T) {
	hubClient := newHub(t)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() {
		done <- (&collector{contents: &contents{hubClient: hubClient, hubReader: hubClient}, after: time.Millisecond, every: time.Millisecond}).Start(ctx)
	}()
	for range 2 {
		pushed := &v1alpha1.PackageRevisionResources{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "push-refused"}}
		if err := hubClient.Create(t.Context(), pushed); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, time.Minute, func() string {
			if err := hubClient.Get(t.Context(), client.ObjectKeyFromObject(pushed), pushed); !apierrors.IsNotFound(err) {
				return "the rejected push still exists"
			}
			return ""
		})
	}
	cancel()
	if err := <-done; err != nil {
		t.Error(err)
	}
}

// An approval references contents by name. Finding a collision must take about 2^55 attempts.
func TestContentNamesResistCollisions(t *testing.T) {
	const longest = 63 + 1 + 120 + 1 + 45 // repository, package and workspace
	draft := &v1alpha1.PackageRevision{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: strings.Repeat("a", longest), UID: "1"}}
	hubClient := newHub(t, draft)
	files := content.Files{"a.yaml": "a"}
	name, err := (&contents{hubClient: hubClient, hubReader: hubClient}).Put(t.Context(), draft, files, nil)
	if err != nil {
		t.Fatal(err)
	}
	hash := strings.TrimPrefix(name, draft.Name+".")
	if problems := validation.IsDNS1123Subdomain(name); len(problems) > 0 || len(hash) < 22 || len(files.Hash()) < 2*sha256.Size {
		t.Errorf("the contents with the hash %s are named %s: %v", files.Hash(), hash, problems)
	}
}

func TestCollectKeepsReferencedChunks(t *testing.T) {
	draft := &v1alpha1.PackageRevision{
		ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "blueprints.web.main"}, Status: v1alpha1.PackageRevisionStatus{Resources: "needed"},
	}
	stored := []client.Object{draft}
	var want []string
	for i, test := range []struct {
		head          string
		hasHead, kept bool
	}{{"needed", true, true}, {"needed", false, false}, {"unneeded", true, false}, {"push-interrupted", false, false}} {
		data := make([]byte, content.MaxArchive+1)
		_, _ = rand.NewChaCha8([32]byte{byte(i)}).Read(data)
		head := &v1alpha1.PackageRevisionResources{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: test.head}}
		objects, err := contentstore.Split(head, content.Files{"data": string(data)})
		if err != nil || len(objects) != 3 {
			t.Fatalf("got %d objects, want two chunks and a head: %v", len(objects), err)
		}
		for _, object := range objects {
			if object != head || test.hasHead {
				stored = append(stored, object)
			}
			if test.kept {
				want = append(want, object.Name)
			}
		}
	}
	hubClient, remaining := newHub(t, stored...), &v1alpha1.PackageRevisionResourcesList{}
	collect := (&collector{contents: &contents{hubClient: hubClient, hubReader: hubClient}}).collect
	if err := errors.Join(collect(t.Context(), time.Now()), hubClient.List(t.Context(), remaining)); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, item := range remaining.Items {
		got = append(got, item.Name)
	}
	if diff := cmp.Diff(slices.Sorted(slices.Values(want)), slices.Sorted(slices.Values(got))); diff != "" {
		t.Errorf("remaining contents (-want +got):\n%s", diff)
	}
}

func newHub(t *testing.T, objects ...client.Object) client.WithWatch {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	return fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).Build()
}
