package space

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"wheelwright.dev/wheelwright/hub/change/gate"
	"wheelwright.dev/wheelwright/internal/component/action"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// nextPause returns the next status.pause. related must have the upstreams of the Space.
func nextPause(space *changev1alpha1.Space, related map[string]*changev1alpha1.Space, now time.Time) *changev1alpha1.SpacePause {
	pausedBy := gate.PausedBy(space, related)
	if pausedBy == "" {
		return nil
	}
	pause := &changev1alpha1.SpacePause{Space: pausedBy, Since: metav1.NewTime(now).Rfc3339Copy()}
	if before := space.Status.Pause; before != nil {
		pause.Since = before.Since
	}
	return pause
}

// setDriftPause merges the drift pauses of the Applications into the Space's status.
func setDriftPause(space *changev1alpha1.Space, existing []released) {
	space.Status.DriftPause = nil
	for _, object := range sortedByName(existing) {
		if app, isApplication := object.Object.(*corev1alpha1.Application); isApplication {
			space.Status.DriftPause = action.MergeDriftPauses(space.Status.DriftPause, app.Status.DriftPause)
		}
	}
}
