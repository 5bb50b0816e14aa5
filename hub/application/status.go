package application

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/component/class"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// maxUnhealthy is how many pairs, and how many clusters that leave, a status names; its counts hold the whole number.
const maxUnhealthy = 50

// outcome is what one reconcile found, from which the status is made.
type outcome struct {
	// rejected is set when the spec was not accepted; existing deliveries are not changed.
	rejected *problem
	// retiring is set for an Application with spec.retirement. Only left and deadline are set then.
	retiring bool
	// misplaced is set when the placement cannot be followed as written.
	misplaced *rollout.Problem
	locks     locks
	warnings  string
	newer     []corev1alpha1.NewerDefinition
	clusters  int
	revision  int64
	rollback  rollback
	progress  rollout.Progress
	// tally is that of the progress. If it is nil, it is computed.
	tally    *tally
	left     rollout.Left
	deadline time.Time
	// retry is when a blocked cluster is validated again, or zero.
	retry time.Time
}

// nextStatus is the status that follows from the outcome. It is a pure function of its arguments, but for the transition
// times of conditions.
func nextStatus(app *corev1alpha1.Application, found outcome) corev1alpha1.ApplicationStatus {
	next := *app.Status.DeepCopy()
	next.ObservedGeneration = app.Generation
	if found.rejected != nil {
		reject(&next, app.Generation, *found.rejected)
		return next
	}
	if found.retiring {
		return retiringStatus(app, found.left)
	}
	next.AcceptedGeneration = app.Generation
	next.DefinitionLocks, next.TraitLocks, next.StepLocks = found.locks.components, found.locks.traits, found.locks.steps
	next.HealthRuleLocks = found.locks.healthRules
	next.NewerDefinitions, next.RefreshTime = found.newer, app.Spec.RefreshTime
	if found.tally == nil {
		found.tally = newTally(found.progress)
	}
	next.Counts, next.UnhealthyComponents = count(found), found.tally.unhealthy()
	setRemoval(&next, app, found.left)
	set := setter(&next, app.Generation)
	set(condition.Accepted, metav1.ConditionTrue, condition.ReasonAccepted, "the spec is valid")
	setSpecWarnings(&next, set, found.warnings)
	if found.misplaced != nil {
		set(condition.Placed, metav1.ConditionFalse, found.misplaced.Reason, found.misplaced.Message)
	} else {
		set(condition.Placed, metav1.ConditionTrue, condition.ReasonPlaced, placed(found))
	}
	setDispatched(set, next.Counts, found.tally)
	next.Rollout = countRollout(app.Status.Rollout, found)
	setRolledOut(set, app, *next.Rollout, found)
	setReady(set, found, next)
	return next
}

type setCondition func(typ string, status metav1.ConditionStatus, reason, message string)

func setter(status *corev1alpha1.ApplicationStatus, generation int64) setCondition {
	return func(typ string, value metav1.ConditionStatus, reason, message string) {
		meta.SetStatusCondition(&status.Conditions, metav1.Condition{
			Type: typ, Status: value, Reason: reason, Message: condition.Message(message), ObservedGeneration: generation,
		})
		if typ == condition.Ready {
			setStalled(&status.Conditions)
		}
	}
}

// reject says why the spec is refused. Counts and unhealthy components go on telling of what was delivered before.
func reject(status *corev1alpha1.ApplicationStatus, generation int64, wrong problem) {
	set := setter(status, generation)
	message := wrong.Message
	if status.AcceptedGeneration > 0 {
		message += "; existing deliveries are not changed"
	}
	set(condition.Accepted, metav1.ConditionFalse, wrong.Reason, message)
	set(condition.Ready, metav1.ConditionFalse, wrong.Reason, message)
}

// placed says how many clusters are selected, and what happens to those that are not any more.
func placed(found outcome) string {
	message := condition.Count(found.clusters, "cluster") + " selected"
	if left := found.left.Leaving; len(left) > 0 {
		first := slices.MinFunc(left, func(a, b rollout.Leaving) int { return a.At.Compare(b.At) })
		message += fmt.Sprintf("; %d no longer selected: what was delivered there is deleted, first on %s at %s at the earliest",
			len(left), first.Cluster, first.At.UTC().Format(time.RFC3339))
	}
	return message
}

func count(found outcome) corev1alpha1.ApplicationCounts {
	counts := found.tally.counts
	counts.Clusters, counts.Retained, counts.Leaving = int32(found.clusters), int32(found.left.Retained), int32(len(found.left.Leaving))
	return counts
}

// dispatched: the pair's work carries the wanted content.
func dispatched(reading dispatch.Reading) bool {
	switch reading.Reason {
	case dispatch.ReasonNotDispatched, dispatch.ReasonTerminating, dispatch.ReasonAddonNotEnabled, condition.ReasonClaimed,
		condition.ReasonWaitingForDependency, condition.ReasonWaitingForRollout, condition.ReasonDispatchFailed, dispatch.ReasonAgentOutdated:
		return false
	}
	return true
}

const maxSeverity = 5

// severity ranks what is not healthy: failures come before what is only in progress.
func severity(standing *rollout.Standing) int {
	if standing.Blocked {
		return 4
	}
	switch of := class.Of(standing.Reading.Reason); {
	case of == class.Conflict:
		return maxSeverity
	case of.NeedsAttention():
		return 4
	case of.IsUnknown():
		return 3
	case standing.Reading.Reason == condition.ReasonWaitingForRollout:
		return 0
	case of == class.Waiting:
		return 1
	}
	return 2
}

func setDispatched(set setCondition, counts corev1alpha1.ApplicationCounts, t *tally) {
	if counts.Dispatched == counts.Desired {
		set(condition.Dispatched, metav1.ConditionTrue, condition.ReasonDispatched,
			fmt.Sprintf("%d of %d ManifestWorks have this generation", counts.Dispatched, counts.Desired))
		return
	}
	set(condition.Dispatched, metav1.ConditionFalse, t.obstacle(),
		fmt.Sprintf("%d of %d ManifestWorks have this generation", counts.Dispatched, counts.Desired))
}

// setReady sums everything up, the worst first.
func setReady(set setCondition, found outcome, next corev1alpha1.ApplicationStatus) {
	counts := next.Counts
	if found.misplaced != nil {
		set(condition.Ready, metav1.ConditionFalse, found.misplaced.Reason, found.misplaced.Message)
		return
	}
	if counts.Healthy == counts.Desired {
		message := "all components are healthy on " + condition.Count(int(counts.Clusters), "cluster")
		if removing := meta.FindStatusCondition(next.Conditions, condition.Removing); removing != nil {
			message += "; " + removing.Message
		}
		set(condition.Ready, metav1.ConditionTrue, condition.ReasonReady, message)
		return
	}
	first := next.UnhealthyComponents[0]
	message := fmt.Sprintf("%d of %d healthy; %s on %s: %s", counts.Healthy, counts.Desired, first.Component, first.Cluster, first.Message)
	if found.tally != nil && found.tally.clusters[first.Cluster].phase == rollout.Blocked {
		set(condition.Ready, metav1.ConditionFalse, first.Reason, message)
		return
	}
	if counts.Waiting > 0 && first.Reason != condition.ReasonWaitingForRollout {
		message = fmt.Sprintf("%d of %d healthy, %d waiting for the rollout; %s on %s: %s",
			counts.Healthy, counts.Desired, counts.Waiting, first.Component, first.Cluster, first.Message)
	}
	switch of := class.Of(first.Reason); {
	case of.NeedsAttention():
		set(condition.Ready, metav1.ConditionFalse, first.Reason, message)
	case of.IsUnknown():
		set(condition.Ready, metav1.ConditionUnknown, first.Reason, message)
	default:
		set(condition.Ready, metav1.ConditionFalse, condition.ReasonProgressing, message)
	}
}

// nextDeadline is when something is due by itself: the first progressing pair becomes a failed one, the rollout goes on, or a cluster loses
// what it has. Zero when nothing is.
func nextDeadline(progress rollout.Progress, left rollout.Left) time.Time {
	return rollout.Earlier(left.Next, progress.Due)
}
