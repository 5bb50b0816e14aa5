package state

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// OfSpace summarizes a Space.
func OfSpace(space *changev1alpha1.Space) Summary {
	status := space.Status
	summary := Summary{
		State: spaceState(space), Removal: removal(status.Conditions), Source: source(status),
		Delivered: find(status.Conditions, condition.Succeeded).Status == metav1.ConditionTrue,
	}
	if release := status.Release; release != nil && summary.Name != Deleting {
		summary.Change, summary.Subject = string(release.UID), string(release.UID)
	}
	return summary
}

func spaceState(space *changev1alpha1.Space) State {
	ready, release := find(space.Status.Conditions, condition.Ready), space.Status.Release
	if release != nil && ready.Reason == find(space.Status.Conditions, condition.Healthy).Reason {
		ready.Message = fmt.Sprintf("revision %d: %s", release.Revision, ready.Message)
	}
	switch {
	case space.DeletionTimestamp != nil:
		return deleting("Space")
	case ready.Status == metav1.ConditionTrue:
		return fromCondition(Ready, ready)
	case ready.Status == metav1.ConditionUnknown:
		return fromCondition(Unknown, ready)
	case ready.Reason == "", ready.Reason == condition.ReasonNotPublished:
		return fromCondition(Pending, ready)
	case ready.Reason == condition.ReasonPaused:
		return fromCondition(Paused, ready)
	case ready.Reason == condition.ReasonProgressing && release != nil && space.Status.HealthGaps == nil:
		return State{Name: Progressing, Reason: ready.Reason, Message: fmt.Sprintf("releasing revision %d", release.Revision)}
	case ready.Reason == condition.ReasonProgressing:
		return fromCondition(Progressing, ready)
	case ready.Reason != condition.ReasonUnhealthy:
		return fromCondition(Blocked, ready)
	case find(space.Status.Conditions, condition.Succeeded).Status == metav1.ConditionTrue:
		return fromCondition(Degraded, ready)
	}
	return fromCondition(Failed, ready)
}

// source is named after the reason of SourceReady. A commit that leaves the content as it is changes no state.
func source(status changev1alpha1.SpaceStatus) State {
	ready := find(status.Conditions, condition.SourceReady)
	found := fromCondition(ready.Reason, ready)
	if status.Git != nil {
		found.Subject = status.Git.PackageRevision
	}
	return found
}
