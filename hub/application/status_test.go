package application

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

func newFeedback(state dispatch.State, reason string) dispatch.Feedback {
	return dispatch.Feedback{State: state, Reason: reason, Message: "says " + reason}
}

func statusOn(cluster, component string, feedback dispatch.Feedback) rollout.ObjectStatus {
	return rollout.ObjectStatus{Cluster: cluster, Object: component, Reading: feedback}
}

func TestReadyReportsWorstProblem(t *testing.T) {
	healthy := newFeedback(dispatch.Healthy, condition.ReasonHealthy)
	misplaced := &rollout.Problem{Reason: condition.ReasonNoClusters, Message: "nothing selected"}
	cases := map[string]struct {
		result reconcileResult
		status metav1.ConditionStatus
		reason string
	}{
		"AllHealthy": {reconcileResult{clusters: 2, progress: rollout.Progress{Standings: []rollout.ObjectStatus{statusOn("a", "web", healthy), statusOn("b", "web", healthy)}}}, metav1.ConditionTrue, condition.ReasonReady},
		"OneNotProcessed": {reconcileResult{clusters: 1, progress: rollout.Progress{Standings: []rollout.ObjectStatus{statusOn("a", "web", healthy), statusOn("a", "db", newFeedback(dispatch.Unknown, dispatch.ReasonNotProcessed))}}},
			metav1.ConditionFalse, condition.ReasonProgressing},
		"OneUnhealthy": {reconcileResult{clusters: 1, progress: rollout.Progress{Standings: []rollout.ObjectStatus{statusOn("a", "web", newFeedback(dispatch.Unhealthy, condition.ReasonProgressing))}}},
			metav1.ConditionFalse, condition.ReasonProgressing},
		"OneTooLong": {reconcileResult{clusters: 2, progress: rollout.Progress{Standings: []rollout.ObjectStatus{statusOn("a", "web", newFeedback(dispatch.Unknown, dispatch.ReasonClusterUnavailable)),
			statusOn("b", "web", newFeedback(dispatch.Unhealthy, condition.ReasonProgressDeadlineExceeded))}}}, metav1.ConditionFalse, condition.ReasonProgressDeadlineExceeded},
		"Claimed": {reconcileResult{clusters: 1, progress: rollout.Progress{Standings: []rollout.ObjectStatus{statusOn("a", "web", newFeedback(dispatch.Unknown, condition.ReasonClaimed)),
			statusOn("a", "db", newFeedback(dispatch.Unhealthy, condition.ReasonProgressDeadlineExceeded))}}}, metav1.ConditionFalse, condition.ReasonClaimed},
		"ClusterDown": {reconcileResult{clusters: 1, progress: rollout.Progress{Standings: []rollout.ObjectStatus{statusOn("a", "web", newFeedback(dispatch.Unknown, dispatch.ReasonClusterUnavailable))}}}, metav1.ConditionUnknown, dispatch.ReasonClusterUnavailable},
		"WriteFailed": {reconcileResult{clusters: 1, progress: rollout.Progress{Standings: []rollout.ObjectStatus{statusOn("a", "web", newFeedback(dispatch.Unknown, condition.ReasonDispatchFailed))}}}, metav1.ConditionFalse, condition.ReasonDispatchFailed},
		"NoClusters":  {reconcileResult{misplaced: misplaced}, metav1.ConditionFalse, condition.ReasonNoClusters},
		"Rejected":    {reconcileResult{rejected: &problem{Reason: condition.ReasonInvalidProperties, Message: "no"}}, metav1.ConditionFalse, condition.ReasonInvalidProperties},
		"ClusterGoneOfTwo": {reconcileResult{misplaced: &rollout.Problem{Reason: condition.ReasonUnknownCluster, Message: "gone"}, clusters: 1, progress: rollout.Progress{Standings: []rollout.ObjectStatus{statusOn("a", "web", healthy)}}},
			metav1.ConditionFalse, condition.ReasonUnknownCluster},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Generation: 3}}
			next := nextStatus(app, c.result)
			ready := meta.FindStatusCondition(next.Conditions, condition.Ready)
			if ready == nil || ready.Status != c.status || ready.Reason != c.reason || ready.ObservedGeneration != 3 {
				t.Errorf("got %+v, want %s/%s", ready, c.status, c.reason)
			}
			if next.ObservedGeneration != 3 {
				t.Errorf("observedGeneration is %d", next.ObservedGeneration)
			}
		})
	}
}

func TestRejectionKeepsAcceptedState(t *testing.T) {
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Generation: 5}}
	app.Status.AcceptedGeneration = 4
	app.Status.DefinitionLocks = []corev1alpha1.DefinitionLock{{Type: "webservice"}}
	next := nextStatus(app, reconcileResult{rejected: &problem{Reason: condition.ReasonDependencyCycle, Message: "a → a"}})
	if next.AcceptedGeneration != 4 || len(next.DefinitionLocks) != 1 || next.ObservedGeneration != 5 {
		t.Errorf("got %+v", next)
	}
}

func TestStatusIsBounded(t *testing.T) {
	var statuses []rollout.ObjectStatus
	for i := range 1000 {
		statuses = append(statuses, statusOn(fmt.Sprintf("c%04d", i), "web", newFeedback(dispatch.Unknown, dispatch.ReasonNotProcessed)))
	}
	statuses[999].Reading = newFeedback(dispatch.Unhealthy, condition.ReasonProgressDeadlineExceeded)
	next := nextStatus(&corev1alpha1.Application{}, reconcileResult{clusters: 1000, progress: rollout.Progress{Standings: statuses}})
	if len(next.UnhealthyComponents) != maxUnhealthy || next.Counts.Desired != 1000 || next.Counts.Unknown != 999 || next.Counts.Unhealthy != 1 {
		t.Errorf("got %d unhealthy and %+v", len(next.UnhealthyComponents), next.Counts)
	}
	if next.UnhealthyComponents[0].Cluster != "c0999" {
		t.Errorf("the failed one is not named first but %+v", next.UnhealthyComponents[0])
	}
}

func TestWaitingComponentsAreCountedSeparately(t *testing.T) {
	statuses := []rollout.ObjectStatus{
		statusOn("a", "web", newFeedback(dispatch.Unknown, dispatch.ReasonNotProcessed)), statusOn("b", "web", newFeedback(dispatch.Unknown, condition.ReasonWaitingForRollout)),
		statusOn("a", "db", newFeedback(dispatch.Healthy, "")), statusOn("b", "db", newFeedback(dispatch.Healthy, "")),
	}
	next := nextStatus(&corev1alpha1.Application{}, reconcileResult{clusters: 2, progress: rollout.Progress{Standings: statuses}})
	if want := (corev1alpha1.ApplicationCounts{Clusters: 2, Desired: 4, Dispatched: 3, Healthy: 2, Unknown: 1, Waiting: 1}); next.Counts != want {
		t.Errorf("got %+v, want %+v", next.Counts, want)
	}
	ready := meta.FindStatusCondition(next.Conditions, condition.Ready)
	if want := "2 of 4 healthy, 1 waiting for the rollout; web on a: "; !strings.HasPrefix(ready.Message, want) {
		t.Errorf("Ready says %q, want %q", ready.Message, want)
	}
}

func TestOnlyCountChangesAreDeferred(t *testing.T) {
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Generation: 1}}
	noneHealthy := nextStatus(app, reconcileResult{clusters: 2, progress: rollout.Progress{Standings: []rollout.ObjectStatus{statusOn("a", "w", newFeedback(dispatch.Unknown, "X")), statusOn("b", "w", newFeedback(dispatch.Unknown, "X"))}}})
	oneHealthy := nextStatus(app, reconcileResult{clusters: 2, progress: rollout.Progress{Standings: []rollout.ObjectStatus{statusOn("a", "w", newFeedback(dispatch.Healthy, "")), statusOn("b", "w", newFeedback(dispatch.Unknown, "X"))}}})
	allHealthy := nextStatus(app, reconcileResult{clusters: 2, progress: rollout.Progress{Standings: []rollout.ObjectStatus{statusOn("a", "w", newFeedback(dispatch.Healthy, "")), statusOn("b", "w", newFeedback(dispatch.Healthy, ""))}}})
	if significant(noneHealthy, oneHealthy) {
		t.Error("one more healthy cluster of several is written immediately")
	}
	if !significant(oneHealthy, allHealthy) {
		t.Error("becoming ready is deferred")
	}
}

// Messages can quote user input of any length. The API server would reject the whole status if one were too long.
func TestLongMessagesAreTruncated(t *testing.T) {
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Generation: 3}}
	next := nextStatus(app, reconcileResult{rejected: &problem{Reason: condition.ReasonInvalidProperties, Message: strings.Repeat("ä", 40_000)}})
	for _, cond := range next.Conditions {
		if len(cond.Message) > condition.MaxMessage+len("…") {
			t.Errorf("the message of %s has %d bytes", cond.Type, len(cond.Message))
		}
	}
}
