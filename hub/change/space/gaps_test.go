package space

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestHealthGaps(t *testing.T) {
	minute := func(n int) metav1.Time { return metav1.NewTime(time.Unix(1e9, 0).Add(time.Duration(n) * time.Minute)) }
	// Each letter is a minute: Healthy, Offline, Recovering, Progressing for another reason, or healthy with a New release.
	for minutes, want := range map[string]*changev1alpha1.HealthGaps{
		"PHHH":    nil,
		"PHRRH":   {HealthySince: minute(1), Seconds: 120},
		"HRHHRRH": {HealthySince: minute(0), Seconds: 180},
		"HRHR":    {HealthySince: minute(0), Seconds: 60},
		"PRH":     nil,
		"HRPRH":   nil,
		"HRHPHRH": {HealthySince: minute(4), Seconds: 60},
		"HRHN":    nil,
		"HRHNRH":  {HealthySince: minute(3), Seconds: 60},
		"ORO":     {HealthySince: minute(0), Seconds: 60, Offline: true},
		"ORH":     nil,
		"HRHO":    nil,
	} {
		var gaps *changev1alpha1.HealthGaps
		before, releasedAt := metav1.Condition{}, minute(0)
		for i, state := range minutes {
			after := metav1.Condition{Status: metav1.ConditionFalse, LastTransitionTime: minute(i)}
			switch state {
			case 'N':
				after.Status, releasedAt = metav1.ConditionTrue, minute(i)
			case 'H':
				after.Status = metav1.ConditionTrue
			case 'O':
				after.Status = metav1.ConditionUnknown
			}
			if after.Status == before.Status {
				after = before
			}
			gaps, before = nextGaps(gaps, before, after, state == 'R', releasedAt), after
		}
		if diff := cmp.Diff(want, gaps); diff != "" {
			t.Errorf("%s: %s", minutes, diff)
		}
	}
}

func TestOnlyRecoveringClustersKeepSoak(t *testing.T) {
	app := func(name string, healthy, recovering int32) released {
		ready := metav1.Condition{Type: condition.Ready, Status: metav1.ConditionFalse, Reason: condition.ReasonProgressing}
		if healthy == 2 {
			ready.Status = metav1.ConditionTrue
		}
		return readApplication(&corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Name: name}, Status: corev1alpha1.ApplicationStatus{
			Counts: corev1alpha1.ApplicationCounts{Clusters: 2}, Conditions: []metav1.Condition{ready},
			Rollout: &corev1alpha1.ApplicationRollout{Updated: 2, Healthy: healthy, Recovering: recovering},
		}})
	}
	for recovering, keeps := range map[int32]bool{0: false, 1: false, 2: true} {
		space, revision := &changev1alpha1.Space{}, &packagev1alpha1.PackageRevision{}
		recordRelease(space, revision, nil, metav1.Now())
		setReleaseStatus(space, []released{app("db", 2, 0), app("web", 2, 0)}, nil, revision, "", "")
		setReleaseStatus(space, []released{app("db", 2, 0), app("web", 0, recovering)}, nil, revision, "", "")
		if status := space.Status; (status.HealthGaps != nil) != keeps || status.UnhealthyApplication != "web" || status.PendingRevision != 0 {
			t.Errorf("with %d of 2 clusters recovering, the status is %+v", recovering, status)
		}
	}
}

func TestCompletedValdCanFail(t *testing.T) {
	for reason, want := range map[string]string{
		condition.ReasonProgressDeadlineExceeded: condition.ReasonUnhealthy, condition.ReasonDispatchFailed: condition.ReasonProgressing,
	} {
		vald := &valdv1.ValdOperatorRelease{Status: valdv1.ValdOperatorReleaseStatus{
			Phase: condition.WaitingCreateVrs, UnhealthyClusters: []valdv1.UnhealthyCluster{{Cluster: "a", Reason: reason}},
			Conditions: []metav1.Condition{
				{Type: condition.WaitingCreateVrs, Status: metav1.ConditionFalse, Reason: condition.ReasonFailed},
				{Type: condition.Completed, Status: metav1.ConditionUnknown, Reason: condition.ReasonProgressing},
			},
		}}
		if got := healthOf(readVald(vald)).Reason; got != want {
			t.Errorf("with %s, the Space is %s, want %s", reason, got, want)
		}
	}
}
