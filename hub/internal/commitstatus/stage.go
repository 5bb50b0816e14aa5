package commitstatus

import (
	"cmp"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// stageRollout is the rollout state of one base revision across the members of a stage.
type stageRollout struct {
	members int
	// running are the members that deliver the revision. arriving counts members that have published but not yet
	// released it.
	running  []*changev1alpha1.Space
	arriving int
	// isReplaced is set if a member delivers a later revision, and isPaused if a member has paused this one.
	isReplaced, isPaused bool
	// isUndone is set if a member has returned from this revision to an earlier one.
	isUndone bool
	// healthy counts the healthy running members. undecided counts members that were just edited, are in a health gap
	// such as a scale-up, or may run manual changes.
	healthy, undecided int
	// unhealthy is a running member that has failed, and refusing is a member that cannot release the revision. Both
	// can be nil.
	unhealthy, refusing *changev1alpha1.Space
	clusters            changev1alpha1.ClusterCounts
	isHub               bool
}

func (f *facts) rolloutOf(s stage, revision *packagev1alpha1.PackageRevision) stageRollout {
	r := stageRollout{members: len(s.members)}
	for _, member := range s.members {
		r.clusters.Desired, r.isHub = r.clusters.Desired+member.Status.Clusters.Desired, member.TargetsHub()
		released, latest := f.released(member), f.latest(member)
		switch origin := f.original(f.origin(member, released)); {
		case origin != nil && origin.Status.Revision > revision.Status.Revision:
			r.isReplaced = true
		case hasContent(origin, revision):
			r.addRunning(member)
		case f.origin(member, latest) == revision:
			r.arriving++
			isRefused := conditionOf(member.Status.Conditions, condition.Ready).Reason == condition.ReasonReleaseRefused
			if isRefused && (member.TargetsHub() || member.Status.PendingRevision == latest.Status.Revision) {
				r.refusing = cmp.Or(r.refusing, member)
			}
		case released != nil:
			r.isUndone = r.isUndone || slices.ContainsFunc(f.published[member.Spec.Package], func(earlier *packagev1alpha1.PackageRevision) bool {
				return earlier.Status.Revision < released.Status.Revision && f.origin(member, earlier) == revision
			})
		}
	}
	return r
}

// hasContent also accepts an earlier revision with the same files: after a revert, the stages that never got the change get no new release.
func hasContent(origin, wanted *packagev1alpha1.PackageRevision) bool {
	if origin == nil || origin.Spec.Commit == nil || wanted.Spec.Commit == nil {
		return origin == wanted
	}
	return origin.Spec.Commit.ContentHash == wanted.Spec.Commit.ContentHash
}

func (r *stageRollout) addRunning(member *changev1alpha1.Space) {
	status, healthy := member.Status, conditionOf(member.Status.Conditions, condition.Healthy)
	r.running, r.isPaused = append(r.running, member), r.isPaused || status.Release.Paused
	r.clusters.Healthy, r.clusters.Failed, r.clusters.Offline = r.clusters.Healthy+status.Clusters.Healthy, r.clusters.Failed+status.Clusters.Failed, r.clusters.Offline+status.Clusters.Offline
	switch {
	case status.ObservedGeneration != member.Generation, status.DriftPause != nil && healthy.Status == metav1.ConditionTrue:
		r.undecided++
	case healthy.Status == metav1.ConditionTrue:
		r.healthy++
	case status.CannotApply, healthy.Status == metav1.ConditionFalse && healthy.Reason != condition.ReasonProgressing:
		r.unhealthy = cmp.Or(r.unhealthy, member)
	case healthy.Reason == condition.ReasonProgressing && status.HealthGaps != nil:
		r.undecided++
	}
}

// isComplete reports whether the whole stage delivers the revision.
func (r stageRollout) isComplete() bool { return r.members > 0 && len(r.running) == r.members }

func (r stageRollout) counts() string {
	switch {
	case r.isHub && r.healthy == r.members:
		return "applied to the hub"
	case r.isHub:
		return "not completely applied to the hub"
	}
	text := fmt.Sprintf("%d of %d healthy", r.clusters.Healthy, r.clusters.Desired)
	if r.clusters.Failed > 0 {
		text += fmt.Sprintf(", %d failed", r.clusters.Failed)
	}
	if r.clusters.Offline > 0 {
		text += fmt.Sprintf(", %d offline", r.clusters.Offline)
	}
	return text
}
