package space

import (
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"wheelwright.dev/wheelwright/hub/application"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestRemovalHolds(t *testing.T) {
	space := &changev1alpha1.Space{}
	space.Status.Objects = []changev1alpha1.ReleasedObject{{Kind: "Application", Name: "present", UID: "present"}}
	for name, tc := range map[string]struct {
		plan              removal
		present, outdated string
	}{
		"nothing":                     {removal{retire: true}, "", ""},
		"a window":                    {removal{frozen: "window"}, "window", "window"},
		"a window with an exception":  {removal{frozen: "window", retire: true}, "window", ""},
		"a paused order":              {removal{stopped: "order"}, "", "order"},
		"a release that is half done": {removal{}, "", ""},
	} {
		for _, want := range []struct {
			object  metav1.ObjectMeta
			hold    string
			retires bool
		}{{metav1.ObjectMeta{UID: "present"}, tc.present, false}, {metav1.ObjectMeta{UID: "outdated"}, tc.outdated, tc.plan.retire}} {
			want.object.Annotations = map[string]string{corev1alpha1.HoldRemovalAnnotation: "before"}
			next := tc.plan.next(space, readApplication(&corev1alpha1.Application{ObjectMeta: want.object}), application.Protection{}).(*corev1alpha1.Application)
			if next.Annotations[corev1alpha1.HoldRemovalAnnotation] != want.hold || (next.Spec.Retirement != nil) != want.retires {
				t.Errorf("%s: %s has %v and %+v", name, next.UID, next.Annotations, next.Spec.Retirement)
			}
		}
	}
}

// A revision that only drops an Application must not count as proven in a stage that still runs it.
func TestReleaseUnhealthyWhileDroppedObjectsRemain(t *testing.T) {
	dropped := func(reason string, observed int64) released {
		app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Name: "dropped", UID: "dropped", Generation: 2}}
		app.Status.ObservedGeneration, app.Status.Conditions = observed, []metav1.Condition{{Type: condition.Ready, Reason: reason}}
		if reason != condition.ReasonHealthy {
			app.Spec.Retirement = &corev1alpha1.Retirement{}
		}
		return readApplication(app)
	}
	kept := released{Object: &corev1alpha1.Application{}, current: true, synced: true, ready: metav1.Condition{Status: metav1.ConditionTrue}}
	for name, tc := range map[string]struct {
		plan    removal
		object  released
		healthy bool
	}{
		"just dropped":                 {removal{retire: true}, dropped(condition.ReasonHealthy, 2), false},
		"retiring":                     {removal{retire: true}, dropped(condition.ReasonRetiring, 2), false},
		"held by a window":             {removal{frozen: "window"}, dropped(condition.ReasonRetiring, 2), false},
		"an outdated status":           {removal{retire: true}, dropped(condition.ReasonClustersOffline, 1), false},
		"only on unavailable clusters": {removal{retire: true}, dropped(condition.ReasonClustersOffline, 2), true},
		"retired":                      {removal{retire: true}, dropped(condition.ReasonRetired, 2), true},
		"refused release":              {removal{}, dropped(condition.ReasonHealthy, 2), true},
	} {
		space := &changev1alpha1.Space{Status: changev1alpha1.SpaceStatus{Release: &changev1alpha1.Release{}}}
		setReleaseStatus(space, []released{kept}, tc.plan.remaining(space, []released{tc.object}), &packagev1alpha1.PackageRevision{}, "", "")
		for _, typ := range []string{condition.Healthy, condition.Succeeded, condition.Ready} {
			if got := meta.IsStatusConditionTrue(space.Status.Conditions, typ); got != tc.healthy {
				t.Errorf("%s: %s is %t, want %t", name, typ, got, tc.healthy)
			}
		}
	}
}

func TestProtectedValdRemovalNeedsConfirmation(t *testing.T) {
	vald := &valdv1.ValdOperatorRelease{ObjectMeta: metav1.ObjectMeta{UID: "search"}}
	vald.Spec.Infrastructure = []valdv1.Infrastructure{{Clusters: []valdv1.Cluster{{ID: "a"}, {ID: "b"}}}}
	space, plan, existing := &changev1alpha1.Space{}, removal{retire: true}, []released{readVald(vald)}
	if plan.next(space, existing[0], application.Protection{}) != nil {
		t.Error("an unprotected release is not deleted")
	}
	protection := application.Protection{Enabled: true, RemovalLimit: intstr.FromInt32(1)}
	setRemovalStatus(space, existing, protection)
	pending := space.Status.PendingRemovals[0]
	for i := range 3 {
		space.Spec.ConfirmedRemovals = &[]corev1alpha1.ClusterRemoval{{ID: pending.ID, Clusters: pending.Clusters[:i]}}
		if deleted := plan.next(space, existing[0], protection) == nil; deleted != (i == 2) {
			t.Errorf("with %d clusters confirmed, it is deleted: %t", i, deleted)
		}
	}
}
