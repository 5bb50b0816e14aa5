package demo

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestProgressHasAdviceOnlyIfLateOrFailed(t *testing.T) {
	const advice = "1 of 4 healthy; for details, run wheel why"
	for _, c := range []struct {
		reason  string
		elapsed time.Duration
		want    string
	}{
		{condition.ReasonProgressing, time.Second, "1 of 4 healthy"},
		{condition.ReasonProgressing, 2 * adviceDelay, advice},
		{condition.ReasonApplyFailed, time.Second, advice},
	} {
		app := &corev1alpha1.Application{Status: corev1alpha1.ApplicationStatus{
			Counts:     corev1alpha1.ApplicationCounts{Healthy: 1, Desired: 4},
			Conditions: []metav1.Condition{{Type: condition.Ready, Reason: c.reason, Message: advice}},
		}}
		if got := progress(app, c.elapsed); got != c.want {
			t.Errorf("%s after %s: got %q, want %q", c.reason, c.elapsed, got, c.want)
		}
	}
}
