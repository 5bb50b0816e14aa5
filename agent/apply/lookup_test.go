package apply

import (
	"context"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/shared/cue"
)

// fakeWatch caches at most one object.
type fakeWatch struct {
	Live
	cached *unstructured.Unstructured
	behind bool
}

func (w fakeWatch) Get(context.Context, schema.GroupVersionKind, object.Key) (*unstructured.Unstructured, error) {
	return w.cached, nil
}

func (w fakeWatch) Behind(schema.GroupVersionKind, string) bool { return w.behind }

// fakeReader serves at most one object.
type fakeReader struct {
	client.Reader
	stored *unstructured.Unstructured
}

func (r fakeReader) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	if r.stored == nil {
		return apierrors.NewNotFound(schema.GroupResource{}, key.Name)
	}
	r.stored.DeepCopyInto(into.(*unstructured.Unstructured))
	return nil
}

// A watch's resource version advances before its store does, and the store never catches up after a restore from a
// backup.
func TestLookupDetectsStaleCache(t *testing.T) {
	last := applied{hash: "h", uid: "u", generation: 5, resourceVersion: "100"}
	older, newest := liveObject("u", 4, "90"), liveObject("u", 5, "100")
	for name, tc := range map[string]struct {
		watch     fakeWatch
		stored    *unstructured.Unstructured
		known     bool
		want      string
		wantStale bool
	}{
		"cached as applied":           {watch: fakeWatch{cached: newest}, known: true, want: "100"},
		"applied by another process":  {watch: fakeWatch{cached: older}, want: "90"},
		"not cached, never applied":   {watch: fakeWatch{}, stored: newest},
		"not cached yet":              {watch: fakeWatch{behind: true}, stored: newest, known: true, wantStale: true},
		"older, watch behind":         {watch: fakeWatch{cached: older, behind: true}, stored: newest, known: true, want: "90", wantStale: true},
		"exists but is not cached":    {watch: fakeWatch{}, stored: newest, known: true, want: "100"},
		"cache older than the server": {watch: fakeWatch{cached: older}, stored: newest, known: true, want: "100"},
		"deleted":                     {watch: fakeWatch{}, known: true},
		"from a backup":               {watch: fakeWatch{cached: older}, stored: older, known: true, want: "90"},
	} {
		t.Run(name, func(t *testing.T) {
			applier := &Applier{live: tc.watch, spokeReader: fakeReader{stored: tc.stored}}
			desired := Object{Output: cue.Output{Object: &unstructured.Unstructured{}}}
			found, behind, err := applier.lookup(t.Context(), desired, last, tc.known)
			version := ""
			if found != nil {
				version = found.GetResourceVersion()
			}
			if err != nil || version != tc.want || behind != tc.wantStale {
				t.Errorf("got version %q, behind %v, %v; want version %q, behind %v", version, behind, err, tc.want, tc.wantStale)
			}
		})
	}
}
