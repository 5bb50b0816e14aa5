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

// maxUnhealthy limits the unhealthy components and leaving clusters that a status lists. The counts are not limited.
const maxUnhealthy = 50

// reconcileResult holds the observations from which the status is computed.
type reconcileResult struct {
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
	// tally summarizes progress. It is computed if nil.
	tally    *tally
	left     rollout.Left
	deadline time.Time
	// retry is when a blocked cluster is validated again, or zero.
	retry time.Time
}

// nextStatus computes the status from a reconcile's result. It is pure, except for condition transition times.
func nextStatus(app *corev1alpha1.Application, result reconcileResult) corev1alpha1.ApplicationStatus {
	next := *app.Status.DeepCopy()
	next.ObservedGeneration = app.Generation
	if result.rejected != nil {
		reject(&next, app.Generation, *result.rejected)
		return next
	}
	if result.retiring {
		return retiringStatus(app, result.left)
	}
	next.AcceptedGeneration = app.Generation
	next.DefinitionLocks, next.TraitLocks, next.StepLocks = result.locks.components, result.locks.traits, result.locks.steps
	next.HealthRuleLocks = result.locks.healthRules
	next.NewerDefinitions, next.RefreshTime = result.newer, app.Spec.RefreshTime
	if result.tally == nil {
		result.tally = newTally(result.progress)
	}
	next.Counts, next.UnhealthyComponents = count(result), result.tally.unhealthy()
	setRemoval(&next, app, result.left)
	set := setter(&next, app.Generation)
	set(condition.Accepted, metav1.ConditionTrue, condition.ReasonAccepted, "the spec is valid")
	setSpecWarnings(&next, set, result.warnings)
	if result.misplaced != nil {
		set(condition.Placed, metav1.ConditionFalse, result.misplaced.Reason, result.misplaced.Message)
	} else {
		set(condition.Placed, metav1.ConditionTrue, condition.ReasonPlaced, placedMessage(result))
	}
	setDispatched(set, next.Counts, result.tally)
	next.Rollout = countRollout(app.Status.Rollout, result)
	setRolledOut(set, app, *next.Rollout, result)
	setReady(set, result, next)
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

// reject records why the spec is rejected. Counts and unhealthy components still describe the previous delivery.
func reject(status *corev1alpha1.ApplicationStatus, generation int64, invalid problem) {
	set := setter(status, generation)
	message := invalid.Message
	if status.AcceptedGeneration > 0 {
		message += "; existing deliveries are not changed"
	}
	set(condition.Accepted, metav1.ConditionFalse, invalid.Reason, message)
	set(condition.Ready, metav1.ConditionFalse, invalid.Reason, message)
}

// placedMessage describes how many clusters are selected, and what happens to deselected ones.
func placedMessage(result reconcileResult) string {
	message := condition.Count(result.clusters, "cluster") + " selected"
	if left := result.left.Leaving; len(left) > 0 {
		first := slices.MinFunc(left, func(a, b rollout.Leaving) int { return a.At.Compare(b.At) })
		message += fmt.Sprintf("; %d no longer selected: what was delivered there is deleted, first on %s at %s at the earliest",
			len(left), first.Cluster, first.At.UTC().Format(time.RFC3339))
	}
	return message
}

func count(result reconcileResult) corev1alpha1.ApplicationCounts {
	counts := result.tally.counts
	counts.Clusters, counts.Retained, counts.Leaving = int32(result.clusters), int32(result.left.Retained), int32(len(result.left.Leaving))
	return counts
}

// dispatched reports whether the work carries the desired content.
func dispatched(feedback dispatch.Feedback) bool {
	switch feedback.Reason {
	case dispatch.ReasonNotDispatched, dispatch.ReasonTerminating, dispatch.ReasonAddonNotEnabled, condition.ReasonClaimed,
		condition.ReasonWaitingForDependency, condition.ReasonWaitingForRollout, condition.ReasonDispatchFailed, dispatch.ReasonAgentOutdated:
		return false
	}
	return true
}

const maxSeverity = 5

// severity ranks unhealthy objects, with failures above progress.
func severity(status *rollout.ObjectStatus) int {
	if status.Blocked {
		return 4
	}
	switch reasonClass := class.Of(status.Reading.Reason); {
	case reasonClass == class.Conflict:
		return maxSeverity
	case reasonClass.NeedsAttention():
		return 4
	case reasonClass.IsUnknown():
		return 3
	case status.Reading.Reason == condition.ReasonWaitingForRollout:
		return 0
	case reasonClass == class.Waiting:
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

// setReady sets the Ready condition from the most severe problem.
func setReady(set setCondition, result reconcileResult, next corev1alpha1.ApplicationStatus) {
	counts := next.Counts
	if result.misplaced != nil {
		set(condition.Ready, metav1.ConditionFalse, result.misplaced.Reason, result.misplaced.Message)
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
	if result.tally != nil && result.tally.clusters[first.Cluster].phase == rollout.Blocked {
		set(condition.Ready, metav1.ConditionFalse, first.Reason, message)
		return
	}
	if counts.Waiting > 0 && first.Reason != condition.ReasonWaitingForRollout {
		message = fmt.Sprintf("%d of %d healthy, %d waiting for the rollout; %s on %s: %s",
			counts.Healthy, counts.Desired, counts.Waiting, first.Component, first.Cluster, first.Message)
	}
	switch reasonClass := class.Of(first.Reason); {
	case reasonClass.NeedsAttention():
		set(condition.Ready, metav1.ConditionFalse, first.Reason, message)
	case reasonClass.IsUnknown():
		set(condition.Ready, metav1.ConditionUnknown, first.Reason, message)
	default:
		set(condition.Ready, metav1.ConditionFalse, condition.ReasonProgressing, message)
	}
}

// nextDeadline returns when the next progress deadline, rollout step or removal is due, or zero.
func nextDeadline(progress rollout.Progress, left rollout.Left) time.Time {
	return rollout.Earlier(left.Next, progress.Due)
}
