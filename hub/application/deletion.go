package application

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/rollout"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// deletingStatus reports the clusters that deletion is waiting for, and the cause if known.
func deletingStatus(app *corev1alpha1.Application, remaining []dispatch.Work, cause string) corev1alpha1.ApplicationStatus {
	next := *app.Status.DeepCopy()
	next.ObservedGeneration = app.Generation
	clusters := sets.New[string]()
	for _, work := range remaining {
		clusters.Insert(work.Cluster)
	}
	message := fmt.Sprintf("waiting for %s to be deleted from %s", condition.Count(len(remaining), "object"), rollout.Quoted(sets.List(clusters)))
	if wait := rollout.HandoverWait(remaining); wait != "" {
		message += "; " + wait
	}
	if cause != "" {
		message += "; " + cause
	}
	setter(&next, app.Generation)(condition.Ready, metav1.ConditionFalse, condition.ReasonDeleting, message)
	return next
}

// diagnoseDeletion returns why a cluster has not deleted a Component yet, or "", and when to requeue, or zero.
func (r *Reconciler) diagnoseDeletion(ctx context.Context, app *corev1alpha1.Application, remaining []dispatch.Work, fleet rollout.Fleet) (string, time.Time) {
	var entries []corev1alpha1.ComponentReading
	var unavailable []string
	for _, work := range remaining {
		if cluster := fleet.Clusters[work.Cluster]; cluster != nil && !rollout.IsAvailable(cluster) {
			unavailable = append(unavailable, work.Cluster)
			continue
		}
		i := slices.IndexFunc(app.Spec.Components, func(component corev1alpha1.ApplicationComponent) bool {
			return ComponentName(app, component.Name) == work.ObjectName()
		})
		if i >= 0 && work.Deleting && strings.HasPrefix(work.Object, "Component ") {
			entries = append(entries, corev1alpha1.ComponentReading{
				Component: app.Spec.Components[i].Name, Cluster: work.Cluster, Reason: condition.ReasonProgressing, Revision: work.Annotations[dispatch.RevisionAnnotation],
			})
		}
	}
	slices.SortFunc(entries, func(a, b corev1alpha1.ComponentReading) int {
		return cmp.Or(cmp.Compare(a.Cluster, b.Cluster), cmp.Compare(a.Component, b.Component))
	})
	var parts []string
	var next time.Time
	if r.diagnostics != nil {
		causes, due, err := r.askCauses(ctx, app, entries)
		if r.memory.Of(app.UID).causes, next = causes, due; err != nil {
			r.recorder.Eventf(app, corev1.EventTypeWarning, "DiagnosisFailed", "Cannot ask clusters why components are not deleted: %v", err)
			next = rollout.Earlier(next, r.now().Add(diagnoseRetry))
		}
		if i := slices.IndexFunc(entries, func(entry corev1alpha1.ComponentReading) bool { return causes[queryOf(app, entry)].Cause != "" }); i >= 0 {
			parts = append(parts, fmt.Sprintf("%s on %s: %s", entries[i].Component, entries[i].Cluster, strings.TrimSuffix(causes[queryOf(app, entries[i])].Cause, ".")))
		}
	}
	if len(unavailable) > 0 {
		parts = append(parts, "unavailable: "+rollout.Quoted(sets.List(sets.New(unavailable...))))
	}
	return strings.Join(parts, "; "), next
}
