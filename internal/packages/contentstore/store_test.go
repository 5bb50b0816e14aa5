package contentstore

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/packages/content"
	"wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
)

type fakeStore struct {
	client.Reader
	objects []*v1alpha1.PackageRevisionResources
}

func (s fakeStore) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	for _, object := range s.objects {
		if object.Name == key.Name {
			object.DeepCopyInto(into.(*v1alpha1.PackageRevisionResources))
			return nil
		}
	}
	return errors.New("not found")
}

func (s fakeStore) head() *v1alpha1.PackageRevisionResources { return s.objects[len(s.objects)-1] }

func (s fakeStore) read(t *testing.T) (Contents, error) {
	return Read(t.Context(), s, client.ObjectKeyFromObject(s.head()))
}

func store(t *testing.T, files content.Files) fakeStore {
	t.Helper()
	objects, err := Split(&v1alpha1.PackageRevisionResources{ObjectMeta: metav1.ObjectMeta{Name: "r.web.v1"}}, files)
	if err != nil {
		t.Fatal(err)
	}
	return fakeStore{objects: objects}
}

func random(size int) content.Files {
	data := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{}).Read(data)
	return content.Files{"random": string(data)}
}

func TestSmallTextKeepsItsFormat(t *testing.T) {
	files := content.Files{"a.yaml": "a: <ü>\n"}
	var want bytes.Buffer
	writer := gzip.NewWriter(&want)
	if err := errors.Join(json.NewEncoder(writer).Encode(files), writer.Close()); err != nil {
		t.Fatal(err)
	}
	stored := store(t, files)
	if !bytes.Equal(stored.head().Spec.Archive, want.Bytes()) {
		t.Error("the archive is not gzipped JSON")
	}
	stored.head().Annotations = nil // as older hubs store it
	if got, err := stored.read(t); err != nil || !got.Legacy || !maps.Equal(got.Files, files) {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestOtherContentsRoundTripAndFailOnOlderClients(t *testing.T) {
	for name, files := range map[string]content.Files{
		"binary":             {"ü/" + strings.Repeat("n", 200): "\xff\x00", "empty": ""},
		"large only as JSON": {"a": strings.Repeat("<", content.MaxUnpacked/6)},
		"compressible":       {"a": strings.Repeat("a", 16<<20)},
		"at the limit":       random(content.MaxSize),
	} {
		stored := store(t, files)
		if got, err := stored.read(t); err != nil || got.Legacy || !maps.Equal(got.Files, files) {
			t.Errorf("%s: got %d bytes, legacy %t: %v", name, got.Files.Size(), got.Legacy, err)
		}
		for _, object := range stored.objects {
			archive := object.Spec.Archive
			if _, err := gzip.NewReader(bytes.NewReader(archive)); err == nil || len(archive) == 0 || len(archive) > content.MaxArchive {
				t.Errorf("%s: %s has %d bytes, and an older client gets the error %v", name, object.Name, len(archive), err)
			}
		}
	}
}

func TestOversizedContentsAreRefused(t *testing.T) {
	_, err := Split(&v1alpha1.PackageRevisionResources{}, content.Files{"a": strings.Repeat("a", content.MaxSize+1)})
	if err == nil || !strings.Contains(err.Error(), "(33554433 bytes), and the limit is 32 MiB") {
		t.Errorf("got %v", err)
	}
}

func TestDamagedContentsAreNeverRead(t *testing.T) {
	for name, damage := range map[string]func(fakeStore){
		"a missing chunk":      func(s fakeStore) { s.objects[1].Name = "other" },
		"a changed chunk":      func(s fakeStore) { s.objects[0].Spec.Archive[1000]++ },
		"a shortened list":     func(s fakeStore) { s.head().Spec.Chunks.Digests = s.head().Spec.Chunks.Digests[:1] },
		"an empty list":        func(s fakeStore) { s.head().Spec.Chunks.Digests = nil },
		"no list":              func(s fakeStore) { s.head().Spec.Chunks = nil },
		"the chunks of others": func(s fakeStore) { s.head().Name = "r.other.v1" },
		"a bomb": func(s fakeStore) {
			archive, err := content.Pack(content.Files{"a": strings.Repeat("\x00", content.MaxSize+1)})
			if err != nil {
				t.Fatal(err)
			}
			s.head().Spec = v1alpha1.PackageRevisionResourcesSpec{Archive: archive}
		},
	} {
		stored := store(t, random(content.MaxArchive))
		damage(stored)
		if got, err := stored.read(t); err == nil {
			t.Errorf("%s: got %d bytes and no error", name, got.Files.Size())
		}
	}
}
