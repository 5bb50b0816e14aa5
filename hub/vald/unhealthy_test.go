package vald

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestLastStatusOthersWereHealthy(t *testing.T) {
	for name, tc := range map[string]struct {
		reason string
		listed int
		want   bool
	}{
		"completed":                   {condition.ReasonSucceeded, 0, true},
		"failed under an earlier hub": {condition.ReasonFailed, 0, false},
		"all are listed":              {condition.ReasonFailed, 1, true},
		"failed ones may be cut off":  {condition.ReasonFailed, maxUnhealthy, false},
		"no cluster has failed":       {condition.ReasonProgressing, maxUnhealthy, true},
	} {
		last := lastStatus(&valdv1.ValdOperatorReleaseStatus{
			Conditions:        []metav1.Condition{{Type: condition.WaitingCreateVrs, Reason: tc.reason}},
			UnhealthyClusters: slices.Repeat([]valdv1.UnhealthyCluster{{Reason: condition.ReasonProgressing}}, tc.listed),
		})
		if last.OthersWereHealthy != tc.want || len(last.Unhealthy) != tc.listed {
			t.Errorf("%s: got %+v", name, last)
		}
	}
}
