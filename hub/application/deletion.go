package application

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// deletingStatus names the clusters that are waited for.
func deletingStatus(app *corev1alpha1.Application, left []dispatch.Work) corev1alpha1.ApplicationStatus {
	next := *app.Status.DeepCopy()
	next.ObservedGeneration = app.Generation
	clusters := sets.New[string]()
	for _, work := range left {
		clusters.Insert(work.Cluster)
	}
	message := fmt.Sprintf("waiting for %s to be deleted from %s", condition.Count(len(left), "object"), rollout.Quoted(sets.List(clusters)))
	if wait := rollout.HandoverWait(left); wait != "" {
		message += "; " + wait
	}
	setter(&next, app.Generation)(condition.Ready, metav1.ConditionFalse, condition.ReasonDeleting, message)
	return next
}
