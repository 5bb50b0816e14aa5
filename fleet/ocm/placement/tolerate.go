package placement

import (
	"time"

	clusterv1 "open-cluster-management.io/api/cluster/v1"
	clusterv1beta1 "open-cluster-management.io/api/cluster/v1beta1"
)

// validateTolerations returns OCM's message for invalid tolerations, or "".
func validateTolerations(tolerations []clusterv1beta1.Toleration) string {
	for _, toleration := range tolerations {
		switch exists := toleration.Operator == clusterv1beta1.TolerationOpExists; {
		case toleration.Key == "" && !exists:
			return "If the key is empty, operator must be Exists."
		case toleration.Value != "" && exists:
			return "If the operator is Exists, the value should be empty."
		}
	}
	return ""
}

// tolerates reports whether a cluster with these taints may be selected, or stay selected, and for how long. Zero means
// indefinitely.
func tolerates(tolerations []clusterv1beta1.Toleration, taints []clusterv1.Taint, wasSelected bool, now time.Time) (bool, time.Duration) {
	var left time.Duration
	for _, taint := range taints {
		if taint.Effect == clusterv1.TaintEffectPreferNoSelect || taint.Effect == clusterv1.TaintEffectNoSelectIfNew && wasSelected {
			continue
		}
		tolerated := false
		for _, toleration := range tolerations {
			ok, until := tolerate(toleration, taint, now)
			if ok {
				tolerated, left = true, sooner(left, until)
				break
			}
		}
		if !tolerated {
			return false, 0
		}
	}
	return true, left
}

// tolerate is like tolerates for one toleration and one taint.
func tolerate(toleration clusterv1beta1.Toleration, taint clusterv1.Taint, now time.Time) (bool, time.Duration) {
	if toleration.Effect != "" && toleration.Effect != taint.Effect || toleration.Key != "" && toleration.Key != taint.Key {
		return false, 0
	}
	if toleration.Operator != clusterv1beta1.TolerationOpExists && toleration.Value != taint.Value {
		return false, 0
	}
	if toleration.TolerationSeconds == nil {
		return true, 0
	}
	left := taint.TimeAdded.Add(time.Duration(*toleration.TolerationSeconds) * time.Second).Sub(now)
	return left > 0, max(left, 0)
}

// sooner returns the shorter of two durations, treating 0 as infinite.
func sooner(x, y time.Duration) time.Duration {
	if x == 0 || y == 0 {
		return max(x, y)
	}
	return min(x, y)
}
