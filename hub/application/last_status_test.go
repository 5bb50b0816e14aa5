package application

import (
	"slices"
	"testing"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestLastStatusOthersWereHealthy(t *testing.T) {
	for name, tc := range map[string]struct {
		unhealthy, failed int32
		last              string
		want              bool
	}{
		"all are listed":             {maxUnhealthy, 1, condition.ReasonProgressDeadlineExceeded, true},
		"waiting ones are cut off":   {100, 1, condition.ReasonWaitingForRollout, true},
		"no cluster has failed":      {100, 0, condition.ReasonProgressing, true},
		"failed ones may be cut off": {100, 60, condition.ReasonProgressing, false},
	} {
		last := lastStatus(&corev1alpha1.ApplicationStatus{
			Counts:              corev1alpha1.ApplicationCounts{Desired: 200, Healthy: 200 - tc.unhealthy},
			Rollout:             &corev1alpha1.ApplicationRollout{Revision: 3, Failed: tc.failed},
			UnhealthyComponents: slices.Repeat([]corev1alpha1.ComponentReading{{Reason: tc.last, WasHealthy: true}}, maxUnhealthy),
		})
		if last.OthersWereHealthy != tc.want || last.Revision != "3" || !last.Unhealthy[0].WasHealthy {
			t.Errorf("%s: got %+v", name, last)
		}
	}
	if lastStatus(&corev1alpha1.ApplicationStatus{}).OthersWereHealthy {
		t.Error("an Application without a status was healthy")
	}
}
