package ocm

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

func TestTrimPreservesFeedback(t *testing.T) {
	s := newSigningHub(t)
	d := s.component("shop-web", "1", "output: {}")
	s.deliver(d)
	s.answer(t, d)
	for failed := -1; failed < 3; failed++ {
		work := s.work(t, d)
		manifest := work.Status.ResourceStatus.Manifests[0].Conditions
		if failed >= 0 {
			cond := []*metav1.Condition{&work.Status.Conditions[0], &manifest[0], &manifest[1]}[failed]
			cond.Status, cond.Message = metav1.ConditionFalse, "denied"
		}
		want, err := s.readWork(t.Context(), d, work, s.epoch())
		testkit.Must(s.t, err)
		_, err = Trim(work)
		testkit.Must(s.t, err)
		if got, err := s.readWork(t.Context(), d, work, s.epoch()); err != nil || got != want || (got.State == dispatch.Healthy) != (failed < 0) {
			t.Errorf("condition %d: got %+v, want %+v (%v)", failed, got, want, err)
		}
	}
}
