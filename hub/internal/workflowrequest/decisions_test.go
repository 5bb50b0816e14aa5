package workflowrequest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/dispatch/ocm"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

type (
	spec   = corev1alpha1.WorkflowRequestSpec
	target = corev1alpha1.WorkflowRequestTarget
)

var start = time.Unix(1_800_000_000, 0)

func TestCheck(t *testing.T) {
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "shop", UID: "uid", Annotations: map[string]string{
		changev1alpha1.SpaceAnnotation: "team/shop", changev1alpha1.GatedStagesAnnotation: "qa,prod",
	}}}
	skip := func(namespace string, stages ...string) spec {
		return spec{ApplicationUID: "uid", TimeoutSeconds: 60, Action: corev1alpha1.ActionSkip, AuthorizedStages: &corev1alpha1.AuthorizedStages{Namespace: namespace, Names: stages}}
	}
	for name, tc := range map[string]struct {
		spec spec
		want string
	}{
		"a retry":                    {spec{ApplicationUID: "uid", TimeoutSeconds: 60, Action: corev1alpha1.ActionRetry}, "<nil>"},
		"all stages":                 {skip("team", "prod", "qa"), "<nil>"},
		"no stages":                  {spec{ApplicationUID: "uid", TimeoutSeconds: 60, Action: corev1alpha1.ActionResume}, "must list qa, prod of namespace team"},
		"some stages":                {skip("team", "qa"), "must list"},
		"another namespace's stages": {skip("prod", "qa", "prod"), "must list"},
		"a recreated Application":    {spec{ApplicationUID: "former", TimeoutSeconds: 60, Action: corev1alpha1.ActionRetry}, "earlier Application"},
		"a restored request":         {spec{ApplicationUID: "uid", TimeoutSeconds: 30, Action: corev1alpha1.ActionRetry}, "expired"},
	} {
		request := &corev1alpha1.WorkflowRequest{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: metav1.NewTime(start)}, Spec: tc.spec}
		if got := fmt.Sprint(check(request, app, start.Add(30*time.Second))); !strings.Contains(got, tc.want) {
			t.Errorf("%s: got %s, want %q", name, got, tc.want)
		}
	}
}

func TestTargets(t *testing.T) {
	work := func(cluster, name string, healthy, deleting bool) dispatch.Work {
		return dispatch.Work{Cluster: cluster, Object: "Component shop/" + name, Healthy: healthy, Deleting: deleting, Annotations: map[string]string{dispatch.RevisionAnnotation: "r"}}
	}
	works := []dispatch.Work{work("b", "old", false, true), work("a", "web", true, false), work("a", "db", false, false), work("c", "db", true, false)}
	for want, requested := range map[string]spec{
		"a/db@r=Pending b/old@=Pending":       {},
		"a/db@r=Pending c/db@r=NotApplicable": {Clusters: []string{"a", "c"}},
		"a/web@r=Pending":                     {Action: corev1alpha1.ActionRestart, Clusters: []string{"a"}, Components: []string{"web"}},
		"is on mars":                          {Clusters: []string{"a", "mars"}},
		"no Component web":                    {Clusters: []string{"b"}, Components: []string{"web"}},
	} {
		targets, err := chooseTargets(requested, works)
		var got []string
		for _, target := range targets {
			got = append(got, fmt.Sprintf("%s/%s@%s=%s", target.Cluster, target.Component, target.Revision, target.Result))
		}
		if strings.Join(got, " ") != want && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("got %v, %v, want %s", got, err, want)
		}
	}
}

func TestTargetTransitions(t *testing.T) {
	current := target{Result: corev1alpha1.RequestPending}
	replyWith := func(result corev1alpha1.RequestResult, state string) ocm.Reply {
		return ocm.Reply{Answer: corev1alpha1.RequestAnswer{Result: result, State: state}}
	}
	for i, step := range []struct {
		reply       ocm.Reply
		want        target
		whenExpired string
	}{
		{ocm.Reply{Unreachable: "away"}, target{Result: corev1alpha1.RequestPending, Unreachable: true, Message: "away"}, "(away); the action was not applied"},
		{replyWith(corev1alpha1.RequestSucceeded, ""), target{Result: corev1alpha1.RequestPending}, "was not applied"},
		{replyWith(corev1alpha1.RequestPending, "first"), target{Result: corev1alpha1.RequestSent, State: "first"}, "unknown whether"},
		{replyWith(corev1alpha1.RequestPending, "second"), target{Result: corev1alpha1.RequestSent, State: "first"}, "unknown whether"},
		{replyWith(corev1alpha1.RequestRunning, ""), target{Result: corev1alpha1.RequestRunning, State: "first"}, "was applied, and its result is unknown"},
		{replyWith(corev1alpha1.RequestSucceeded, ""), target{Result: corev1alpha1.RequestSucceeded, State: "first"}, ""},
	} {
		if current = applyReply(current, step.reply); current != step.want || !strings.Contains(expire(current).Message, step.whenExpired) {
			t.Fatalf("step %d: got %+v and %+v, want %+v", i, current, expire(current), step.want)
		}
	}
}

func TestStatusAggregatesResults(t *testing.T) {
	for want, results := range map[string][]corev1alpha1.RequestResult{
		condition.ReasonSucceeded:     {corev1alpha1.RequestSucceeded, corev1alpha1.RequestNotApplicable},
		condition.ReasonFailed:        {corev1alpha1.RequestSucceeded, corev1alpha1.RequestExpired},
		condition.ReasonProgressing:   {corev1alpha1.RequestFailed, corev1alpha1.RequestSent},
		condition.ReasonNotApplicable: {corev1alpha1.RequestNotApplicable},
	} {
		var targets []target
		for _, result := range results {
			targets = append(targets, target{Result: result})
		}
		status := statusWith(&corev1alpha1.WorkflowRequest{}, targets, start)
		if ready := meta.FindStatusCondition(status.Conditions, condition.Ready); ready.Reason != want || (status.CompletionTime == nil) != (want == condition.ReasonProgressing) {
			t.Errorf("got %+v, want %s", status, want)
		}
	}
}
