package hubtarget

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/internal/packages/hubset"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// setStatus records the result of a reconcile in the status. After a failure, the release and its conditions are left
// unchanged.
func setStatus(space *changev1alpha1.Space, result syncResult, failure error) {
	status := &space.Status
	status.ObservedGeneration, status.Hub = space.Generation, cmp.Or(status.Hub, &changev1alpha1.HubStatus{})
	if status.Git != nil && meta.IsStatusConditionTrue(status.Conditions, condition.SourceReady) {
		status.Hub.LastHandledFetch = status.Git.LastHandledFetch
	}
	if failure != nil {
		setCondition(space, condition.Ready, false, condition.ReasonProgressing, "retrying after an error: "+failure.Error())
		return
	}
	if result.release != nil {
		setReleaseStatus(space, result)
	}
	switch {
	case result.refusal != nil && status.Release != nil:
		setCondition(space, condition.Ready, false, condition.ReasonReleaseRefused, fmt.Sprintf("revision %d stays, and the newest commit is not applied: %v", status.Release.Revision, result.refusal))
	case result.refusal != nil:
		setCondition(space, condition.Ready, false, condition.ReasonReleaseRefused, "nothing is applied: "+result.refusal.Error())
	case result.release == nil:
		setCondition(space, condition.Ready, false, condition.ReasonNotPublished, "no commit is published yet: see the condition "+condition.SourceReady)
	}
}

func setReleaseStatus(space *changev1alpha1.Space, result syncResult) {
	status := &space.Status
	if status.Release == nil || status.Release.UID != result.release.UID {
		meta.RemoveStatusCondition(&status.Conditions, condition.Succeeded)
	}
	status.Release, status.Hub.Objects = result.release.DeepCopy(), nil
	status.Release.Generation = space.Generation
	for _, object := range result.build.Objects {
		status.Hub.Objects = append(status.Hub.Objects, hubset.ID(object))
	}
	reason, message := summarize(result)
	isApplied := reason == condition.ReasonApplied
	setCondition(space, condition.Synced, isApplied, reason, message)
	setCondition(space, condition.Healthy, isApplied, reason, message)
	if isApplied {
		setCondition(space, condition.Succeeded, true, condition.ReasonSucceeded, fmt.Sprintf("revision %d was applied to the hub", result.release.Revision))
	} else if !meta.IsStatusConditionTrue(status.Conditions, condition.Succeeded) {
		setCondition(space, condition.Succeeded, false, condition.ReasonProgressing, fmt.Sprintf("revision %d has not been applied completely yet", result.release.Revision))
	}
	if kept := result.removal.kept; len(kept) > 0 {
		message += "; no longer in git, but needed or retained, and kept: " + manifestset.Enumerate(kept)
	}
	if removing := setRemovalStatus(space, result.removal); removing != "" {
		message += "; " + removing
	}
	setCondition(space, condition.Ready, isApplied, reason, message)
}

// summarize returns the reason of the most serious problem, and a message with all of them.
func summarize(result syncResult) (reason, message string) {
	switch {
	case len(result.refused) > 0:
		reason = condition.ReasonApplyFailed
	case len(result.foreign) > 0:
		reason = condition.ReasonOwnedByAnother
	case len(result.waiting) > 0:
		reason = condition.ReasonProgressing
	default:
		return condition.ReasonApplied, fmt.Sprintf("revision %d is applied to the hub: %s", result.release.Revision, condition.Count(len(result.build.Objects), "object"))
	}
	return reason, fmt.Sprintf("revision %d is applied only in part: %s", result.release.Revision, hubset.Summary(slices.Concat(result.refused, result.foreign, result.waiting)))
}

// setRemovalStatus sets the condition Removing, and returns its message.
func setRemovalStatus(space *changev1alpha1.Space, plan removal) (message string) {
	space.Status.PendingRemovals = plan.pending[:min(len(plan.pending), hubset.MaxObjects)]
	switch {
	case len(plan.unconfirmed) > 0:
		message = fmt.Sprintf("no longer in git, and not deleted until you run wheel rollout confirm space %s -n %s: %s", space.Name, space.Namespace, manifestset.Enumerate(plan.unconfirmed))
		setCondition(space, condition.Removing, true, condition.ReasonConfirmationRequired, message)
	case len(plan.leaving) > 0:
		message = "no longer in git, and not gone yet: " + manifestset.Enumerate(plan.leaving)
		setCondition(space, condition.Removing, true, condition.ReasonDeleting, message)
	default:
		meta.RemoveStatusCondition(&space.Status.Conditions, condition.Removing)
	}
	return message
}

func setCondition(space *changev1alpha1.Space, typ string, isTrue bool, reason, message string) {
	status := metav1.ConditionFalse
	if isTrue {
		status = metav1.ConditionTrue
	}
	meta.SetStatusCondition(&space.Status.Conditions, metav1.Condition{
		Type: typ, Status: status, Reason: reason, Message: condition.Message(message), ObservedGeneration: space.Generation,
	})
}
