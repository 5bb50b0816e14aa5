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

func reading(state dispatch.State, reason string) dispatch.Reading {
	return dispatch.Reading{State: state, Reason: reason, Message: "says " + reason}
}

func on(cluster, component string, reading dispatch.Reading) rollout.Standing {
	return rollout.Standing{Cluster: cluster, Object: component, Reading: reading}
}

func TestReadySumsUpTheWorstFirst(t *testing.T) {
	healthy := reading(dispatch.Healthy, condition.ReasonHealthy)
	misplaced := &rollout.Problem{Reason: condition.ReasonNoClusters, Message: "nothing selected"}
	cases := map[string]struct {
		found  outcome
		status metav1.ConditionStatus
		reason string
	}{
		"AllHealthy": {outcome{clusters: 2, progress: rollout.Progress{Standings: []rollout.Standing{on("a", "web", healthy), on("b", "web", healthy)}}}, metav1.ConditionTrue, condition.ReasonReady},
		"OneNotProcessed": {outcome{clusters: 1, progress: rollout.Progress{Standings: []rollout.Standing{on("a", "web", healthy), on("a", "db", reading(dispatch.Unknown, dispatch.ReasonNotProcessed))}}},
			metav1.ConditionFalse, condition.ReasonProgressing},
		"OneUnhealthy": {outcome{clusters: 1, progress: rollout.Progress{Standings: []rollout.Standing{on("a", "web", reading(dispatch.Unhealthy, condition.ReasonProgressing))}}},
			metav1.ConditionFalse, condition.ReasonProgressing},
		"OneTooLong": {outcome{clusters: 2, progress: rollout.Progress{Standings: []rollout.Standing{on("a", "web", reading(dispatch.Unknown, dispatch.ReasonClusterUnavailable)),
			on("b", "web", reading(dispatch.Unhealthy, condition.ReasonProgressDeadlineExceeded))}}}, metav1.ConditionFalse, condition.ReasonProgressDeadlineExceeded},
		"Claimed": {outcome{clusters: 1, progress: rollout.Progress{Standings: []rollout.Standing{on("a", "web", reading(dispatch.Unknown, condition.ReasonClaimed)),
			on("a", "db", reading(dispatch.Unhealthy, condition.ReasonProgressDeadlineExceeded))}}}, metav1.ConditionFalse, condition.ReasonClaimed},
		"ClusterDown": {outcome{clusters: 1, progress: rollout.Progress{Standings: []rollout.Standing{on("a", "web", reading(dispatch.Unknown, dispatch.ReasonClusterUnavailable))}}}, metav1.ConditionUnknown, dispatch.ReasonClusterUnavailable},
		"WriteFailed": {outcome{clusters: 1, progress: rollout.Progress{Standings: []rollout.Standing{on("a", "web", reading(dispatch.Unknown, condition.ReasonDispatchFailed))}}}, metav1.ConditionFalse, condition.ReasonDispatchFailed},
		"NoClusters":  {outcome{misplaced: misplaced}, metav1.ConditionFalse, condition.ReasonNoClusters},
		"Rejected":    {outcome{rejected: &problem{Reason: condition.ReasonInvalidProperties, Message: "no"}}, metav1.ConditionFalse, condition.ReasonInvalidProperties},
		"ClusterGoneOfTwo": {outcome{misplaced: &rollout.Problem{Reason: condition.ReasonUnknownCluster, Message: "gone"}, clusters: 1, progress: rollout.Progress{Standings: []rollout.Standing{on("a", "web", healthy)}}},
			metav1.ConditionFalse, condition.ReasonUnknownCluster},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Generation: 3}}
			next := nextStatus(app, c.found)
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

func TestRejectionKeepsWhatWasAccepted(t *testing.T) {
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Generation: 5}}
	app.Status.AcceptedGeneration = 4
	app.Status.DefinitionLocks = []corev1alpha1.DefinitionLock{{Type: "webservice"}}
	next := nextStatus(app, outcome{rejected: &problem{Reason: condition.ReasonDependencyCycle, Message: "a → a"}})
	if next.AcceptedGeneration != 4 || len(next.DefinitionLocks) != 1 || next.ObservedGeneration != 5 {
		t.Errorf("got %+v", next)
	}
}

func TestStatusIsBounded(t *testing.T) {
	var standings []rollout.Standing
	for i := range 1000 {
		standings = append(standings, on(fmt.Sprintf("c%04d", i), "web", reading(dispatch.Unknown, dispatch.ReasonNotProcessed)))
	}
	standings[999].Reading = reading(dispatch.Unhealthy, condition.ReasonProgressDeadlineExceeded)
	next := nextStatus(&corev1alpha1.Application{}, outcome{clusters: 1000, progress: rollout.Progress{Standings: standings}})
	if len(next.UnhealthyComponents) != maxUnhealthy || next.Counts.Desired != 1000 || next.Counts.Unknown != 999 || next.Counts.Unhealthy != 1 {
		t.Errorf("got %d unhealthy and %+v", len(next.UnhealthyComponents), next.Counts)
	}
	if next.UnhealthyComponents[0].Cluster != "c0999" {
		t.Errorf("the failed one is not named first but %+v", next.UnhealthyComponents[0])
	}
}

func TestWhatWaitsForTheRolloutIsCountedApart(t *testing.T) {
	standings := []rollout.Standing{
		on("a", "web", reading(dispatch.Unknown, dispatch.ReasonNotProcessed)), on("b", "web", reading(dispatch.Unknown, condition.ReasonWaitingForRollout)),
		on("a", "db", reading(dispatch.Healthy, "")), on("b", "db", reading(dispatch.Healthy, "")),
	}
	next := nextStatus(&corev1alpha1.Application{}, outcome{clusters: 2, progress: rollout.Progress{Standings: standings}})
	if want := (corev1alpha1.ApplicationCounts{Clusters: 2, Desired: 4, Dispatched: 3, Healthy: 2, Unknown: 1, Waiting: 1}); next.Counts != want {
		t.Errorf("got %+v, want %+v", next.Counts, want)
	}
	ready := meta.FindStatusCondition(next.Conditions, condition.Ready)
	if want := "2 of 4 healthy, 1 waiting for the rollout; web on a: "; !strings.HasPrefix(ready.Message, want) {
		t.Errorf("Ready says %q, want %q", ready.Message, want)
	}
}

func TestOnlyCountsArePutOff(t *testing.T) {
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Generation: 1}}
	two := nextStatus(app, outcome{clusters: 2, progress: rollout.Progress{Standings: []rollout.Standing{on("a", "w", reading(dispatch.Unknown, "X")), on("b", "w", reading(dispatch.Unknown, "X"))}}})
	one := nextStatus(app, outcome{clusters: 2, progress: rollout.Progress{Standings: []rollout.Standing{on("a", "w", reading(dispatch.Healthy, "")), on("b", "w", reading(dispatch.Unknown, "X"))}}})
	all := nextStatus(app, outcome{clusters: 2, progress: rollout.Progress{Standings: []rollout.Standing{on("a", "w", reading(dispatch.Healthy, "")), on("b", "w", reading(dispatch.Healthy, ""))}}})
	if significant(two, one) {
		t.Error("one more healthy cluster of several is written at once")
	}
	if !significant(one, all) {
		t.Error("becoming ready is put off")
	}
}

// What people write has any length, and so do the messages that repeat it; one that is too long would be refused with the
// whole status.
func TestLongMessagesAreCut(t *testing.T) {
	app := &corev1alpha1.Application{ObjectMeta: metav1.ObjectMeta{Generation: 3}}
	next := nextStatus(app, outcome{rejected: &problem{Reason: condition.ReasonInvalidProperties, Message: strings.Repeat("ä", 40_000)}})
	for _, one := range next.Conditions {
		if len(one.Message) > condition.MaxMessage+len("…") {
			t.Errorf("the message of %s has %d bytes", one.Type, len(one.Message))
		}
	}
}
