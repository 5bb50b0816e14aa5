package component

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/delivery"
	"wheelwright.dev/wheelwright/agent/health"
	"wheelwright.dev/wheelwright/agent/render"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
	"wheelwright.dev/wheelwright/shared/cue"
	"wheelwright.dev/wheelwright/shared/evaluate"
	"wheelwright.dev/wheelwright/shared/worker"
)

// completePass returns a pass that completed every stage.
func completePass(revision string, verdict health.Verdict) *pass {
	component := &corev1alpha1.Component{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web", Generation: 7}}
	component.Spec.Revision = revision
	return &pass{
		component: component,
		rendering: &render.Rendering{Outputs: []cue.Output{{Name: "config"}}},
		delivery:  &delivery.Delivery{States: []apply.State{{}}},
		verdict:   &verdict,
	}
}

func haltedPass(revision string, h *halt) *pass {
	stopped := completePass(revision, health.Verdict{})
	stopped.halt, stopped.verdict = h, nil
	return stopped
}

var healthy = health.Verdict{Healthy: true, Reason: condition.ReasonHealthy, Message: "Fine.", Exports: map[string]any{"port": int64(80)}}

func TestStatusAfter(t *testing.T) {
	broken := healthy
	broken.ExportsError = errors.New("exports.a: conflict")
	cases := map[string]struct {
		pass *pass
		// want is "<health entry> <isHealthy> Rendered Applied Healthy Ready", each condition as status/reason.
		want string
	}{
		"healthy":        {completePass("r1", healthy), "r1=true true True/Rendered True/Applied True/Healthy True/Ready"},
		"standalone":     {completePass("", healthy), "none true True/Rendered True/Applied True/Healthy True/Ready"},
		"broken exports": {completePass("r1", broken), "r1=true true True/Rendered True/Applied True/Healthy False/ExportsFailed"},
		"rolling out": {completePass("r1", health.Verdict{Reason: condition.ReasonRollingOut, Message: "Wait."}),
			"r1=false false True/Rendered True/Applied False/RollingOut False/RollingOut"},
		"unhealthy": {completePass("r1", health.Verdict{Reason: condition.ReasonUnhealthy, Message: "No."}),
			"r1=false false True/Rendered True/Applied False/Unhealthy False/Unhealthy"},
		"render failed": {haltedPass("r1", stop(condition.Rendered, condition.ReasonRenderFailed, "No")),
			"r1=false false False/RenderFailed False/RenderFailed False/RenderFailed False/RenderFailed"},
		"apply failed": {haltedPass("r1", stop(condition.Applied, condition.ReasonApplyFailed, "No")),
			"r1=false false True/Rendered False/ApplyFailed False/ApplyFailed False/ApplyFailed"},
		"health check failed": {haltedPass("r1", stop(condition.Healthy, condition.ReasonHealthCheckFailed, "No")),
			"r1=false false True/Rendered True/Applied False/HealthCheckFailed False/HealthCheckFailed"},
		"waiting": {haltedPass("", stop(condition.Applied, condition.ReasonWaitingForDependency, "Wait").waiting()),
			"none nil True/Rendered False/WaitingForDependency Unknown/WaitingForDependency False/WaitingForDependency"},
		"evaluation exceeded": {haltedPass("r1", exceeded(condition.Healthy, &evaluate.LimitError{Name: "web", Err: errors.New("took long")})),
			"r1=false false True/Rendered True/Applied False/EvaluationExceeded False/EvaluationExceeded"},
		"evaluator busy": {haltedPass("r1", exceeded(condition.Healthy, worker.ErrBusy)),
			"none nil True/Rendered True/Applied Unknown/EvaluationExceeded False/EvaluationExceeded"},
		"evaluator cannot start": {haltedPass("r1", exceeded(condition.Rendered, fmt.Errorf("%w: no memory", worker.ErrNoWorker))),
			"none nil False/EvaluationExceeded Unknown/EvaluationExceeded Unknown/EvaluationExceeded False/EvaluationExceeded"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			status := statusAfter(tc.pass)
			if diff := cmp.Diff(tc.want, describeStatus(status)); diff != "" {
				t.Errorf("status (-want +got):\n%s", diff)
			}
			for _, cond := range status.Conditions {
				if cond.ObservedGeneration != 7 || !strings.HasSuffix(cond.Message, ".") {
					t.Errorf("condition %s has generation %d and message %q", cond.Type, cond.ObservedGeneration, cond.Message)
				}
			}
		})
	}
}

func describeStatus(status corev1alpha1.ComponentStatus) string {
	words := []string{"none", "nil"}
	for _, entry := range status.Health {
		words[0] = entry.Revision + "=" + map[bool]string{true: "true", false: "false"}[entry.IsHealthy]
	}
	if status.IsHealthy != nil {
		words[1] = map[bool]string{true: "true", false: "false"}[*status.IsHealthy]
	}
	for _, typ := range []string{condition.Rendered, condition.Applied, condition.Healthy, condition.Ready} {
		cond := conditionOf(status, typ)
		words = append(words, string(cond.Status)+"/"+cond.Reason)
	}
	return strings.Join(words, " ")
}

func TestStatusIsStable(t *testing.T) {
	first := completePass("r1", healthy)
	status := statusAfter(first)
	again := completePass("r1", healthy)
	again.component.Status = status
	// The API server may reformat the exports.
	again.component.Status.Exports = &runtime.RawExtension{Raw: []byte(`{ "port": 80 }`)}
	if diff := cmp.Diff(again.component.Status, statusAfter(again)); diff != "" {
		t.Errorf("the status changed, though nothing did (-before +after):\n%s", diff)
	}
}

func TestExportsAreClearedWhenUnhealthy(t *testing.T) {
	before := completePass("r1", healthy)
	after := completePass("r1", health.Verdict{Reason: condition.ReasonUnhealthy, Message: "No."})
	after.component.Status = statusAfter(before)
	if got := statusAfter(after).Exports; got != nil {
		t.Errorf("exports are kept without health: %s", got.Raw)
	}
}

func TestLongMessagesAreTruncated(t *testing.T) {
	status := statusAfter(haltedPass("r1", stop(condition.Rendered, condition.ReasonRenderFailed, "%s", strings.Repeat("ä", 40_000))))
	if got := len(conditionOf(status, condition.Rendered).Message); got > condition.MaxMessage+len("…") {
		t.Errorf("the message has %d bytes", got)
	}
}

func statusWith(typ string, status metav1.ConditionStatus, reason string) corev1alpha1.ComponentStatus {
	return corev1alpha1.ComponentStatus{Conditions: []metav1.Condition{{Type: typ, Status: status, Reason: reason, Message: "Any."}}}
}

func TestEventsBetween(t *testing.T) {
	running := statusWith(condition.Workflow, metav1.ConditionUnknown, condition.ReasonWorkflowRunning)
	suspended := statusWith(condition.Workflow, metav1.ConditionUnknown, condition.ReasonWorkflowSuspended)
	done := statusWith(condition.Workflow, metav1.ConditionTrue, condition.ReasonWorkflowSucceeded)
	stalled := statusWith(condition.Stalled, metav1.ConditionTrue, condition.ReasonProgressDeadlineExceeded)
	empty := corev1alpha1.ComponentStatus{}
	ready := statusAfter(completePass("r1", healthy))
	rolling := statusAfter(completePass("r2", health.Verdict{Reason: condition.ReasonRollingOut, Message: "Wait."}))
	unhealthy := statusAfter(completePass("r1", health.Verdict{Reason: condition.ReasonUnhealthy, Message: "No."}))
	failed := statusAfter(haltedPass("r1", stop(condition.Rendered, condition.ReasonRenderFailed, "No")))
	other := statusAfter(haltedPass("r1", stop(condition.Rendered, condition.ReasonRenderFailed, "Neither")))
	waiting := statusAfter(haltedPass("", stop(condition.Applied, condition.ReasonWaitingForDependency, "Wait").waiting()))
	cases := map[string]struct {
		before, after corev1alpha1.ComponentStatus
		want          []string
	}{
		"became healthy":          {rolling, ready, []string{condition.ReasonHealthy}},
		"immediately healthy":     {empty, ready, []string{condition.ReasonHealthy}},
		"still healthy":           {ready, ready, nil},
		"became unhealthy":        {ready, unhealthy, []string{condition.ReasonUnhealthy}},
		"still unhealthy":         {unhealthy, unhealthy, nil},
		"unhealthy after rollout": {rolling, unhealthy, nil},
		"rolling out":             {ready, rolling, nil},
		"failed to render":        {ready, failed, []string{condition.ReasonRenderFailed}},
		"fails in the same way":   {failed, failed, nil},
		"fails in another way":    {failed, other, []string{condition.ReasonRenderFailed}},
		"waits":                   {empty, waiting, nil},
		"workflow runs":           {empty, running, nil},
		"workflow suspended":      {running, suspended, []string{condition.ReasonWorkflowSuspended}},
		"workflow resumed":        {suspended, running, nil},
		"workflow has succeeded":  {running, done, []string{condition.ReasonWorkflowSucceeded}},
		"no workflow to run":      {empty, done, nil},
		"stalled":                 {rolling, stalled, []string{condition.ReasonProgressDeadlineExceeded}},
		"still stalled":           {stalled, stalled, nil},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var got []string
			for _, event := range eventsBetween(tc.before, tc.after) {
				got = append(got, event.reason)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("events (-want +got):\n%s", diff)
			}
		})
	}
}
