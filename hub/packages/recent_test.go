package packages

import (
	"context"
	"maps"
	"math/rand/v2"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/platform/bytecache"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

// countedContents returns a store, and the number of its live reads.
func countedContents(t *testing.T) (*contents, *int) {
	t.Helper()
	hubClient, reads := newHub(t), new(int)
	hubReader := interceptor.NewClient(hubClient, interceptor.Funcs{
		Get: func(ctx context.Context, hub client.WithWatch, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
			*reads++
			return hub.Get(ctx, key, object, options...)
		},
	})
	return &contents{hubClient: hubClient, hubReader: hubReader, recent: bytecache.NewLasting[recentKey, content.Files](maxRecent)}, reads
}

func TestOnlyDraftsWithChunksAreReadBack(t *testing.T) {
	large := make([]byte, content.MaxArchive+1)
	_, _ = rand.NewChaCha8([32]byte{}).Read(large)
	for name, data := range map[string]string{"small": "a", "large": string(large)} {
		t.Run(name, func(t *testing.T) {
			store, reads := countedContents(t)
			files := content.Files{"data": data}
			contentsName, err := store.Put(t.Context(), &v1alpha1.PackageRevision{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "blueprints.web.main", UID: "1"}}, files, nil)
			testkit.Must(t, err)
			for range 2 {
				clear(files) // they belong to the caller
				if files, err = store.Get(t.Context(), "team", contentsName); err != nil || !maps.Equal(files, content.Files{"data": data}) {
					t.Fatalf("got other files than were stored: %v", err)
				}
			}
			testkit.Must(t, store.Delete(t.Context(), "team", contentsName))
			remaining := &v1alpha1.PackageRevisionResourcesList{}
			testkit.Must(t, store.hubClient.List(t.Context(), remaining))
			if len(remaining.Items) > 0 || (*reads > 0) != (name == "large") {
				t.Errorf("%d objects are left, after %d reads", len(remaining.Items), *reads)
			}
		})
	}
}

// A new revision's contents can reuse the name of a deleted revision's.
func TestPublishedContentsAreReadOncePerRevision(t *testing.T) {
	store, reads := countedContents(t)
	for _, uid := range []string{"deleted", "next"} {
		revision := &v1alpha1.PackageRevision{
			ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "blueprints.web.main", UID: types.UID(uid)},
			Spec:       v1alpha1.PackageRevisionSpec{Repository: "blueprints", PackageName: "web"}, Status: v1alpha1.PackageRevisionStatus{Revision: 1},
		}
		name, err := store.PutPublished(t.Context(), revision, content.Files{"data": uid})
		testkit.Must(t, err)
		revision.Status.Resources, *reads = name, 0
		for range 3 {
			files, err := store.getPublished(t.Context(), revision)
			if err != nil || files["data"] != uid || *reads != 1 {
				t.Fatalf("revision %s has %v, after %d reads: %v", uid, files, *reads, err)
			}
			clear(files)
		}
		testkit.Must(t, store.Delete(t.Context(), "team", name))
	}
}
