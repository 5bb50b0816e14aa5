package action

import (
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// maxPausedClusters is how many clusters a DriftPause names.
const maxPausedClusters = 50

// Expiry returns when a request times out.
func Expiry(request *corev1alpha1.WorkflowRequest) time.Time {
	return request.CreationTimestamp.Add(time.Duration(request.Spec.TimeoutSeconds) * time.Second)
}

// PausesDriftRepair reports whether request is an active PauseDriftRepair request for the Application.
func PausesDriftRepair(request *corev1alpha1.WorkflowRequest, app *corev1alpha1.Application) bool {
	return request.Spec.Action == corev1alpha1.ActionPauseDriftRepair && request.Spec.ApplicationUID == app.UID &&
		request.Status.CompletionTime == nil && request.DeletionTimestamp.IsZero()
}

// DriftPauseOf summarizes the requests that pause drift repair for an Application. It returns nil if there are none.
func DriftPauseOf(app *corev1alpha1.Application, requests []corev1alpha1.WorkflowRequest) *corev1alpha1.DriftPause {
	pause, clusters := &corev1alpha1.DriftPause{}, sets.New[string]()
	for i := range requests {
		request := &requests[i]
		if !PausesDriftRepair(request, app) {
			continue
		}
		for _, target := range request.Status.Targets {
			if !target.Result.IsFinal() {
				clusters.Insert(target.Cluster)
				extend(pause, Expiry(request), request.Spec.RequestedBy)
			}
		}
	}
	if len(clusters) == 0 {
		return nil
	}
	pause.Count, pause.Clusters = int32(len(clusters)), sets.List(clusters)[:min(len(clusters), maxPausedClusters)]
	return pause
}

// extend keeps the latest expiry. It is order-independent, so that the status is stable.
func extend(pause *corev1alpha1.DriftPause, until time.Time, by string) {
	if until.After(pause.Until.Time) || until.Equal(pause.Until.Time) && by < pause.By {
		pause.Until, pause.By = metav1.NewTime(until), by
	}
}

// MergeDriftPauses combines the pauses of two Applications. Either may be nil. Beyond the named clusters, the count is a lower bound.
func MergeDriftPauses(a, b *corev1alpha1.DriftPause) *corev1alpha1.DriftPause {
	if a == nil {
		return b.DeepCopy()
	}
	merged := a.DeepCopy()
	if b != nil {
		clusters := slices.Compact(slices.Sorted(slices.Values(slices.Concat(a.Clusters, b.Clusters))))
		merged.Count, merged.Clusters = max(a.Count, b.Count, int32(len(clusters))), clusters[:min(len(clusters), maxPausedClusters)]
		extend(merged, b.Until.Time, b.By)
	}
	return merged
}

// DescribeDriftPause returns a one-line summary of a pause: its requester, clusters and expiry.
func DescribeDriftPause(pause *corev1alpha1.DriftPause) string {
	return fmt.Sprintf("%s has paused drift repair on %s (%s) until %s", pause.By, condition.Count(int(pause.Count), "cluster"),
		abbreviate(pause.Clusters, pause.Count), pause.Until.UTC().Format(time.RFC3339))
}
