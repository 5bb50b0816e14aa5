package overview

import (
	"wheelwright.dev/wheelwright/internal/component/deliveries"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Load counts the Applications on one cluster.
type Load struct{ Healthy, Total int }

// Loads returns the load of each cluster that has or is about to get one of the Applications. The warnings name skipped Applications.
func Loads(apps []*corev1alpha1.Application) (loads map[string]Load, warnings []string) {
	loads = map[string]Load{}
	for _, app := range apps {
		groups, err := deliveries.Of(app)
		if err != nil {
			warnings = append(warnings, unknownClusters(app, err))
		}
		isUnhealthy := map[string]bool{}
		for _, group := range groups {
			for _, cluster := range group.Clusters {
				isUnhealthy[cluster] = isUnhealthy[cluster] || !group.Deleting && !group.Healthy.Has(cluster)
			}
		}
		for _, feedback := range app.Status.UnhealthyComponents {
			_, isDelivered := isUnhealthy[feedback.Cluster]
			isUnhealthy[feedback.Cluster] = isUnhealthy[feedback.Cluster] || !isDelivered || feedbackStatus(feedback).State != Waiting
		}
		for cluster, unhealthy := range isUnhealthy {
			load := loads[cluster]
			if load.Total++; !unhealthy {
				load.Healthy++
			}
			loads[cluster] = load
		}
	}
	return loads, warnings
}
