package vald

import (
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/api/meta"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	"wheelwright.dev/wheelwright/internal/component/class"
	valdv1 "wheelwright.dev/wheelwright/shared/api/vald/v1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// maxUnhealthy is the length limit of status.unhealthyClusters.
const maxUnhealthy = 50

// unhealthyClusters lists failed clusters first and waiting ones last, so that the limit cuts off those that matter least after a restart.
func unhealthyClusters(progress rollout.Progress) []valdv1.UnhealthyCluster {
	var failed, others, waiting []valdv1.UnhealthyCluster
	for i, member := range progress.Members {
		for _, status := range progress.ObjectStatusesOf(i) {
			feedback := status.Reading
			entry := valdv1.UnhealthyCluster{Cluster: member.Cluster, Reason: feedback.Reason, Revision: feedback.Revision, WasHealthy: status.WasHealthy}
			switch {
			case feedback.State == dispatch.Healthy:
			case member.Phase == rollout.Failed:
				failed = append(failed, entry)
			case class.Of(feedback.Reason) == class.Waiting:
				waiting = append(waiting, entry)
			default:
				others = append(others, entry)
			}
		}
	}
	all := slices.Concat(failed, others, waiting)
	return all[:min(len(all), maxUnhealthy)]
}

// lastStatus extracts the health history that a restarted hub needs from the status.
func lastStatus(status *valdv1.ValdOperatorReleaseStatus) rollout.LastStatus {
	releases, listed := meta.FindStatusCondition(status.Conditions, condition.WaitingCreateVrs), status.UnhealthyClusters
	if releases == nil {
		return rollout.LastStatus{}
	}
	// Earlier releases of the hub wrote no list.
	isComplete := len(listed) > 0 && (len(listed) < maxUnhealthy || class.Of(listed[len(listed)-1].Reason) == class.Waiting)
	last := rollout.LastStatus{
		Revision: strconv.FormatInt(status.ObservedGeneration, 10), OthersWereHealthy: isComplete || releases.Reason != condition.ReasonFailed,
	}
	for _, entry := range listed {
		last.Unhealthy = append(last.Unhealthy, rollout.ObjectStatus{
			Object: onlyObject, Cluster: entry.Cluster, WasHealthy: entry.WasHealthy, Reading: dispatch.Feedback{Reason: entry.Reason, Revision: entry.Revision},
		})
	}
	return last
}
