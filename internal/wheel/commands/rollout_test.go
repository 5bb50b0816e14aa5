package commands

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/application"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Undo must not treat a resume that the hub has not observed yet as the change to revert.
func TestUndoRightAfterResume(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	var err error
	if f.client, err = clusterClient(""); err != nil {
		t.Fatal(err)
	}
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: f.namespace, Name: "shop"}}
	app.Spec.Paused, app.Spec.Placement.Clusters = true, []string{"dev"}
	app.Spec.Components = []corev1alpha1.ApplicationComponent{{Name: "web", Type: "web", Properties: &runtime.RawExtension{Raw: []byte(`{"b": "<1 & 2>", "a": 1.0}`)}}}
	f.create(app)
	for number := range int64(2) {
		if err := f.client.Get(t.Context(), client.ObjectKeyFromObject(app), app); err != nil { // as the hub does
			t.Fatal(err)
		}
		raw, err := json.Marshal(corev1alpha1.ApplicationRevision{Components: app.Spec.Components})
		if err != nil {
			t.Fatal(err)
		}
		f.create(&appsv1.ControllerRevision{
			ObjectMeta: metav1.ObjectMeta{Namespace: f.namespace, Name: fmt.Sprint("shop-", number+1), Labels: map[string]string{
				application.ApplicationUIDLabel: string(app.UID), application.RevisionLabel: fmt.Sprint(number + 1),
			}},
			Data: runtime.RawExtension{Raw: raw}, Revision: number + 1,
		})
	}
	app.Status.ObservedGeneration, app.Status.AcceptedGeneration = app.Generation, app.Generation
	app.Status.Rollout = &corev1alpha1.ApplicationRollout{Revision: 2}
	f.writeStatus(app)
	if out, code := f.wheel(rolloutCommand(), "resume", "application", "shop"); code != 0 {
		t.Fatal(out)
	}
	if out, _ := f.wheel(rolloutCommand(), "undo", "application", "shop"); !strings.Contains(out, "rolls back to revision 1") {
		t.Error(out)
	}
}
