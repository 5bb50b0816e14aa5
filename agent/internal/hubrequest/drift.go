package hubrequest

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// PausedComponent returns the Component whose drift repair a query pauses, and the expiry. It returns false for any
// other query.
//
// Unlike other actions, a pause is not signed for a state: it changes none, and applies as long as its Observation
// exists.
func PausedComponent(query corev1alpha1.ObservationSpec) (component types.NamespacedName, until time.Time, ok bool) {
	if query.Component == nil || query.Request == nil || query.Request.Action != corev1alpha1.ActionPauseDriftRepair {
		return types.NamespacedName{}, time.Time{}, false
	}
	return types.NamespacedName{Namespace: query.Component.Namespace, Name: query.Component.Name}, time.Unix(query.Request.Expires, 0), true
}

// driftPause confirms a pause. The controller of Components reads the Observation from the same cache, so it is in force already.
func (q Question) driftPause() corev1alpha1.RequestAnswer {
	if q.Last.Result != corev1alpha1.RequestRunning && q.Now.Unix() >= q.Request.Expires {
		return answer(corev1alpha1.RequestRefused, "the request has expired by the cluster's clock")
	}
	return answer(corev1alpha1.RequestRunning, "drift repair is paused")
}
