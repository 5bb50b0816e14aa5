package conformance

import (
	"encoding/json"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// record reads the work's AppliedManifestWork.
func (f *fixture) record(name string) (*workv1.AppliedManifestWork, error) {
	record := &workv1.AppliedManifestWork{}
	return record, spoke.Get(f.Context(), client.ObjectKey{Name: f.recordName(name)}, record)
}

func (f *fixture) mustRecord(name string) *workv1.AppliedManifestWork {
	f.Helper()
	record, err := f.record(name)
	f.must(err)
	return record
}

// awaitRecord waits until the work's record satisfies all checks, and returns it.
func (f *fixture) awaitRecord(name string, checks ...func(*workv1.AppliedManifestWork) error) *workv1.AppliedManifestWork {
	f.Helper()
	var record *workv1.AppliedManifestWork
	f.await("record of work "+name, func() (err error) {
		if record, err = f.record(name); err != nil {
			return err
		}
		return all(record, checks)
	})
	return record
}

func (f *fixture) awaitRecordGone(name string) {
	f.Helper()
	f.await("record of work "+name, func() error {
		record, err := f.record(name)
		return gone(record, err)
	})
}

// live reads from the spoke the object that the manifest describes.
func (f *fixture) live(manifest object) (object, error) {
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(manifest.GroupVersionKind())
	return live, spoke.Get(f.Context(), client.ObjectKeyFromObject(manifest), live)
}

func (f *fixture) mustLive(manifest object) object {
	f.Helper()
	live, err := f.live(manifest)
	f.must(err)
	return live
}

// awaitLive waits until the object is on the spoke and satisfies all checks.
func (f *fixture) awaitLive(manifest object, checks ...func(object) error) object {
	f.Helper()
	var live object
	f.await(manifest.GetKind()+" "+manifest.GetName(), func() (err error) {
		if live, err = f.live(manifest); err != nil {
			return err
		}
		return all(live, checks)
	})
	return live
}

func (f *fixture) awaitLiveGone(manifest object) {
	f.Helper()
	f.await(manifest.GetKind()+" "+manifest.GetName(), func() error {
		live, err := f.live(manifest)
		return gone(live, err)
	})
}

// mustNotLive fails the test if the object exists on the spoke.
func (f *fixture) mustNotLive(manifest object) {
	f.Helper()
	live, err := f.live(manifest)
	f.must(gone(live, err))
}

// edit merges fields into an object on the spoke, as another writer.
func (f *fixture) edit(manifest object, fields map[string]any) {
	f.Helper()
	f.must(spoke.Patch(f.Context(), manifest.DeepCopy(), mergePatch(fields)))
}

// report merges fields into the status of an object on the spoke, as its controller would.
func (f *fixture) report(manifest object, status map[string]any) {
	f.Helper()
	f.must(spoke.Status().Patch(f.Context(), manifest.DeepCopy(), mergePatch(map[string]any{"status": status})))
}

func mergePatch(fields map[string]any) client.Patch {
	encoded, err := json.Marshal(fields)
	if err != nil {
		panic(err) // test literals always encode
	}
	return client.RawPatch("application/merge-patch+json", encoded)
}
