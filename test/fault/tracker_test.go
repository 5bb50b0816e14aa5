package fault

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// trackerEdits lists manual edits to a tracker.
var trackerEdits = []struct {
	name   string
	change func(*corev1alpha1.ResourceTracker)
}{
	{name: "deleted"},
	{name: "emptied", change: func(tracker *corev1alpha1.ResourceTracker) { tracker.Spec.Resources = nil }},
	{name: "foreign-added", change: func(tracker *corev1alpha1.ResourceTracker) {
		tracker.Spec.Resources = append(tracker.Spec.Resources, corev1alpha1.TrackedResource{
			Version: "v1", Kind: "ConfigMap", Namespace: tracker.Spec.Component.Namespace, Name: "foreign",
		})
	}},
	{name: "owner-changed", change: func(tracker *corev1alpha1.ResourceTracker) { tracker.Spec.Component.UID = "other-uid" }},
	{name: "hash-changed", change: func(tracker *corev1alpha1.ResourceTracker) { tracker.Spec.RenderHash = "none" }},
}

// The tracker is edited during an upgrade that prunes an output.
func TestEditedTrackerIsRebuilt(t *testing.T) {
	t.Parallel()
	e := newTestEnv(t)
	e.start()
	e.create(&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: e.ns, Name: "foreign"}})
	for _, edit := range trackerEdits {
		e.create(e.fullComponent(edit.name, "r1", "a"))
		e.awaitHealthy(edit.name, "r1")
		held := e.hold()
		e.dispatch(edit.name, "r2", e.fullProperties("b"))
		held.await()
		e.editTracker(edit.name, edit.change)
		held.resume()
		e.awaitHealthy(edit.name, "r2")
		e.eventually(edit.name+": the removed output is pruned", func() string {
			if left := e.config(edit.name + "-a"); left != nil {
				return left.Name + " is left"
			}
			return ""
		})
		e.wantEffects(edit.name, "upgrade", edit.name)
		e.wantDeleted(edit.name)
	}
	if e.config("foreign") == nil {
		t.Error("an object that no Component rendered is gone")
	}
}

// editTracker changes the tracker of a Component, or deletes it if change is nil.
func (e *testEnv) editTracker(name string, change func(*corev1alpha1.ResourceTracker)) {
	e.t.Helper()
	tracker := &corev1alpha1.ResourceTracker{}
	testkit.Must(e.t, shared.client.Get(context.Background(), client.ObjectKey{Name: e.ns + "." + name}, tracker))
	if change == nil {
		testkit.Must(e.t, shared.client.Delete(context.Background(), tracker))
		return
	}
	before := tracker.DeepCopy()
	change(tracker)
	testkit.Must(e.t, shared.client.Patch(context.Background(), tracker, client.MergeFrom(before)))
}
