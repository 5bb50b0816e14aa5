package application

import (
	"context"
	"time"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/internal/revisions"
	"wheelwright.dev/wheelwright/internal/component/deliveries"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// summaryInterval is the minimum time between summaries in incremental reconciles, because each summary reads all
// works.
const summaryInterval = time.Second

// summaryWait returns how long an incremental reconcile must defer its status write, or 0.
func (r *Reconciler) summaryWait(app *corev1alpha1.Application) time.Duration {
	cached, now := r.memory.Of(app.UID), r.now()
	if wait := summaryInterval - now.Sub(cached.summarized); wait > 0 {
		return wait
	}
	cached.summarized = now
	return 0
}

// setDeliveries summarizes the works of an Application in its next status. After an error, the last summary stays.
func (r *Reconciler) setDeliveries(ctx context.Context, app *corev1alpha1.Application, next *corev1alpha1.ApplicationStatus) error {
	works, err := r.engine.Works(ctx, ownerOf(app))
	if err != nil {
		return err
	}
	all := make([]deliveries.Work, 0, len(works)*len(app.Spec.Components))
	for cluster, clusterWorks := range works {
		for _, work := range clusterWorks {
			all = append(all, deliveries.Work{
				Cluster: cluster, Hash: work.Annotations[dispatch.ContentHashAnnotation], Healthy: work.Healthy, Written: work.WrittenAt(),
				Source: deliveries.Source{
					FullName: work.ObjectName(), Deleting: work.Deleting,
					Revision: revisions.RevisionOf(work), ClusterValues: revisions.RecordOf(work), DefaultAccount: work.Annotations[defaultAccountAnnotation],
				},
			})
		}
	}
	next.Deliveries = deliveries.Summarize(all)
	next.AwaitingAction = awaitingAction(app.Namespace, works, r.memory.Of(app.UID).causes)
	return nil
}
