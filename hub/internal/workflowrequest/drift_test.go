package workflowrequest

import (
	"testing"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/dispatch/ocm"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

func TestDriftPauseRunsUntilExpiry(t *testing.T) {
	work := dispatch.Work{Cluster: "a", Object: "Component shop/web", Healthy: true, Annotations: map[string]string{dispatch.RevisionAnnotation: "r1"}}
	targets, err := chooseTargets(corev1alpha1.WorkflowRequestSpec{Action: corev1alpha1.ActionPauseDriftRepair}, []dispatch.Work{work})
	if testkit.Must(t, err); len(targets) != 1 || targets[0].Result != corev1alpha1.RequestPending || targets[0].Revision != "" {
		t.Fatalf("want one pending target without a revision, got %+v", targets)
	}
	running := applyPauseReply(targets[0], ocm.Reply{Answer: corev1alpha1.RequestAnswer{Result: corev1alpha1.RequestRunning}})
	for name, tc := range map[string]struct {
		got  corev1alpha1.WorkflowRequestTarget
		want corev1alpha1.RequestResult
	}{
		"confirmed":            {running, corev1alpha1.RequestRunning},
		"disconnected":         {applyPauseReply(running, ocm.Reply{Unreachable: "it is offline"}), corev1alpha1.RequestRunning},
		"an old agent":         {applyPauseReply(targets[0], ocm.Reply{Refusal: "too old"}), corev1alpha1.RequestRefused},
		"expired":              {expirePause(running), corev1alpha1.RequestSucceeded},
		"expired, unconfirmed": {expirePause(targets[0]), corev1alpha1.RequestExpired},
	} {
		if tc.got.Result != tc.want {
			t.Errorf("%s: got %+v, want %s", name, tc.got, tc.want)
		}
	}
}
