package application

import (
	"strconv"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/component/class"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// lastStatus returns what a restarted hub needs to know which components have been healthy.
func lastStatus(status *corev1alpha1.ApplicationStatus) rollout.LastStatus {
	if status.Rollout == nil {
		return rollout.LastStatus{}
	}
	revision, listed := status.Rollout.Revision, status.UnhealthyComponents
	if status.Rollback != nil {
		revision = status.Rollback.ToRevision
	}
	// The list is sorted by severity, so only waiting components are cut off after a waiting one.
	isComplete := int(status.Counts.Desired-status.Counts.Healthy) <= len(listed) || len(listed) > 0 && class.Of(listed[len(listed)-1].Reason) == class.Waiting
	last := rollout.LastStatus{Revision: strconv.FormatInt(revision, 10), OthersWereHealthy: isComplete || status.Rollout.Failed == 0}
	for _, entry := range listed {
		last.Unhealthy = append(last.Unhealthy, rollout.ObjectStatus{
			Object: entry.Component, Cluster: entry.Cluster, WasHealthy: entry.WasHealthy,
			Reading: dispatch.Feedback{Reason: entry.Reason, Revision: entry.Revision},
		})
	}
	return last
}
