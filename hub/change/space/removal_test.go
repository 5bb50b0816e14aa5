package space

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"wheelwright.dev/wheelwright/hub/application"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
)

func TestWhatHoldsARemoval(t *testing.T) {
	space := &changev1alpha1.Space{}
	space.Status.Objects = []changev1alpha1.ReleasedObject{{Kind: "Application", Name: "present", UID: "present"}}
	for name, row := range map[string]struct {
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
		}{{metav1.ObjectMeta{UID: "present"}, row.present, false}, {metav1.ObjectMeta{UID: "outdated"}, row.outdated, row.plan.retire}} {
			want.object.Annotations = map[string]string{corev1alpha1.HoldRemovalAnnotation: "before"}
			next := row.plan.next(space, readApplication(&corev1alpha1.Application{ObjectMeta: want.object}), application.Protection{}).(*corev1alpha1.Application)
			if next.Annotations[corev1alpha1.HoldRemovalAnnotation] != want.hold || (next.Spec.Retirement != nil) != want.retires {
				t.Errorf("%s: %s has %v and %+v", name, next.UID, next.Annotations, next.Spec.Retirement)
			}
		}
	}
}

func TestAProtectedValdIsDeletedWhenAllOfItsClustersAreConfirmed(t *testing.T) {
	vald := &valdv1.ValdOperatorRelease{ObjectMeta: metav1.ObjectMeta{UID: "search"}}
	vald.Spec.Infrastructure = []valdv1.Infrastructure{{Clusters: []valdv1.Cluster{{ID: "a"}, {ID: "b"}}}}
	space, plan, there := &changev1alpha1.Space{}, removal{retire: true}, []released{readVald(vald)}
	if plan.next(space, there[0], application.Protection{}) != nil {
		t.Error("it stays without protection")
	}
	protection := application.Protection{Enabled: true, RemovalLimit: intstr.FromInt32(1)}
	describeRemoval(space, there, protection)
	pending := space.Status.PendingRemovals[0]
	for i := range 3 {
		space.Spec.ConfirmedRemovals = &[]corev1alpha1.ClusterRemoval{{ID: pending.ID, Clusters: pending.Clusters[:i]}}
		if deleted := plan.next(space, there[0], protection) == nil; deleted != (i == 2) {
			t.Errorf("with %d clusters confirmed, it is deleted: %t", i, deleted)
		}
	}
}
