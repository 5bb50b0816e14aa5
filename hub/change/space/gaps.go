package space

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

// isRecovering reports whether the only unhealthy reachable clusters are in a health gap, which pauses soaks.
func isRecovering(objects []released) bool {
	anyRecovering := false
	for _, object := range objects {
		counts := object.clusters
		if !object.current || counts.Healthy+counts.Offline+object.recovering != counts.Desired {
			return false
		}
		anyRecovering = anyRecovering || object.recovering > 0
	}
	return anyRecovering
}

// nextGaps returns status.healthGaps after the condition Healthy has gone from before to after. Nil restarts soaks at its last transition.
// A status of Unknown means that clusters are offline, and the others healthy, which is enough for some stages.
func nextGaps(gaps *changev1alpha1.HealthGaps, before, after metav1.Condition, recovering bool, releasedAt metav1.Time) *changev1alpha1.HealthGaps {
	if gaps != nil && releasedAt.After(gaps.HealthySince.Time) {
		gaps = nil
	}
	wasDown, isDown := before.Status == metav1.ConditionFalse, after.Status == metav1.ConditionFalse
	switch {
	case before.Status == "", isDown && !recovering:
		return nil
	case isDown && !wasDown && gaps == nil:
		since := before.LastTransitionTime
		if releasedAt.After(since.Time) {
			since = releasedAt
		}
		return &changev1alpha1.HealthGaps{HealthySince: since, Offline: before.Status == metav1.ConditionUnknown}
	case isDown, gaps == nil:
		return gaps
	case gaps.Offline != (after.Status == metav1.ConditionUnknown):
		return nil
	case wasDown:
		gaps = gaps.DeepCopy()
		gaps.Seconds += max(after.LastTransitionTime.Unix()-before.LastTransitionTime.Unix(), 0)
	}
	return gaps
}
