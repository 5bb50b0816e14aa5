package space

import (
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"wheelwright.dev/wheelwright/hub/owner"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestReleaseStatusSurvivesOnlyConflictsWithSource(t *testing.T) {
	for name, tc := range map[string]struct {
		edit         func(*changev1alpha1.Space)
		wantConflict bool
	}{
		"source only":     {func(*changev1alpha1.Space) {}, false},
		"another release": {func(s *changev1alpha1.Space) { s.Status.Release = &changev1alpha1.Release{Revision: 3} }, true},
		"spec":            {func(s *changev1alpha1.Space) { s.Spec.Upstream = "base" }, true},
	} {
		t.Run(name, func(t *testing.T) {
			before := &changev1alpha1.Space{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "shop"}}
			before.Status.Conditions = []metav1.Condition{{Type: condition.SourceReady, Status: metav1.ConditionFalse}}
			hub := fake.NewClientBuilder().WithScheme(hubWith(t).Scheme()).WithObjects(before).WithStatusSubresource(before).Build()
			testkit.Must(t, hub.Get(t.Context(), client.ObjectKeyFromObject(before), before))
			live, next := before.DeepCopy(), before.DeepCopy()
			tc.edit(live)
			testkit.Must(t, hub.Update(t.Context(), live))
			tc.edit(live) // Update has reset the status
			live.Status.Git, live.Status.Conditions[0].Status = &changev1alpha1.GitSourceStatus{Commit: "abc"}, metav1.ConditionTrue
			testkit.Must(t, hub.Status().Update(t.Context(), live))

			next.Status.Release = &changev1alpha1.Release{Revision: 2}
			meta.SetStatusCondition(&next.Status.Conditions, metav1.Condition{Type: condition.Ready, Status: metav1.ConditionFalse})
			r := &Reconciler{hubReader: hub, writer: owner.NewWriter[*changev1alpha1.Space](hub, "Space", changev1alpha1.SpaceFinalizer, time.Now)}
			_, err := r.writeStatus(t.Context(), before, next)

			testkit.Must(t, hub.Get(t.Context(), client.ObjectKeyFromObject(live), live))
			recorded := live.Status.Release != nil && live.Status.Release.Revision == 2
			if apierrors.IsConflict(err) != tc.wantConflict || recorded == tc.wantConflict {
				t.Errorf("got release %+v and error %v, want conflict: %t", live.Status.Release, err, tc.wantConflict)
			}
			if live.Status.Git == nil || !meta.IsStatusConditionTrue(live.Status.Conditions, condition.SourceReady) {
				t.Errorf("the source's status was overwritten: %+v", live.Status)
			}
		})
	}
}
