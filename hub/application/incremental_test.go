package application

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/rollout"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// feedback reconciles after an event of a work on a cluster.
func (s *shop) feedback(cluster string) (*corev1alpha1.Application, string) {
	s.t.Helper()
	s.engine.Notice(client.ObjectKey{Namespace: "shop", Name: "store"}, rollout.Change{Cluster: cluster, Work: "component"})
	return s.reconcile()
}

// The queue merges the event of the annotation with those of works.
func TestHoldCoalescedWithFeedback(t *testing.T) {
	s := regionalShop(t)
	s.dispatcher.Sick["a"] = true
	s.label("region", "us", "a", "b")
	app := s.expect("the first wave", "+a/store-front")
	s.dispatcher.Sick["a"] = false
	for _, step := range []struct{ hold, want string }{{"ChangeWindow freeze is closed", ""}, {"", "+b/store-front"}} {
		app.Annotations = map[string]string{corev1alpha1.HoldRemovalAnnotation: step.hold}
		if err := s.hubClient.Update(t.Context(), app); err != nil {
			t.Fatal(err)
		}
		var log string
		if app, log = s.feedback("a"); log != step.want {
			t.Fatalf("with hold %q, it wrote %q, want %q", step.hold, log, step.want)
		}
	}
}

func TestRecoveryClearsRefusedRollback(t *testing.T) {
	s := newShop(t)
	s.spec("onFailure: Rollback\nplacement: {rolloutStrategy: null}")
	s.dispatcher.Sick["a"], s.dispatcher.Late = true, true
	assertCondition(t, s.expect("the failure", onAll), condition.RolledOut, condition.ReasonProgressDeadlineExceeded, "not rolled back")
	s.dispatcher.Sick["a"] = false
	app, _ := s.feedback("a")
	if got := meta.FindStatusCondition(app.Status.Conditions, condition.RolledOut); got.Reason != condition.ReasonReady || strings.Contains(got.Message, "rolled back") {
		t.Errorf("after the recovery: %+v", got)
	}
}

func TestFeedbackAnnouncesNewSibling(t *testing.T) {
	s, space := newShop(t), map[string]string{changev1alpha1.SpaceUIDLabel: "space"}
	s.edit(func(app *corev1alpha1.Application) { app.Labels = space })
	app := s.expect("the first revision", onAll)
	sibling := applicationWith("web")
	sibling.Name, sibling.UID, sibling.Labels = "other", "other", space
	if err := s.hubClient.Create(t.Context(), sibling); err != nil {
		t.Fatal(err)
	}
	s.feedback("a")
	if got := s.memory.Of(app.UID).siblings; len(got) != 1 || got[0].Key.Name != "other" {
		t.Errorf("it has announced the siblings %v", got)
	}
	s.dispatcher.Reads = 0
	if s.feedback("a"); s.dispatcher.Reads != 1 {
		t.Errorf("%d reads for an event after that", s.dispatcher.Reads)
	}
}
