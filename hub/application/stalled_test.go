package application

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	kstatus "sigs.k8s.io/cli-utils/pkg/kstatus/status"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func TestKstatus(t *testing.T) {
	delivered := func(state dispatch.State, reason string) reconcileResult {
		return reconcileResult{clusters: 1, progress: rollout.Progress{Standings: []rollout.ObjectStatus{statusOn("a", "web", newFeedback(state, reason))}}}
	}
	app := &corev1alpha1.Application{}
	for i, step := range []struct {
		result reconcileResult
		want   kstatus.Status
	}{
		{reconcileResult{rejected: &problem{Reason: condition.ReasonInvalidProperties, Message: "no"}}, kstatus.FailedStatus},
		{delivered(dispatch.Unhealthy, condition.ReasonProgressing), kstatus.InProgressStatus},
		{delivered(dispatch.Unhealthy, condition.ReasonProgressDeadlineExceeded), kstatus.FailedStatus},
		{delivered(dispatch.Unknown, dispatch.ReasonClusterUnavailable), kstatus.InProgressStatus},
		{delivered(dispatch.Unknown, condition.ReasonClaimed), kstatus.FailedStatus},
		{delivered(dispatch.Healthy, condition.ReasonHealthy), kstatus.CurrentStatus},
	} {
		app.Generation++
		app.Status = nextStatus(app, step.result)
		object, err := runtime.DefaultUnstructuredConverter.ToUnstructured(app)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := kstatus.Compute(&unstructured.Unstructured{Object: object}); err != nil || got.Status != step.want {
			t.Errorf("step %d: got %+v, %v, want %s", i, got, err, step.want)
		}
	}
}
