package application

import (
	"context"
	"time"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/internal/revisions"
	"wheelwright.dev/wheelwright/internal/component/deliveries"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// summaryInterval is the least time between two summaries that only events of single clusters cause. Each reads all works.
const summaryInterval = time.Second

// summaryWait is how long an incremental reconcile must put off its status, or 0 if it is its turn.
func (r *Reconciler) summaryWait(app *corev1alpha1.Application) time.Duration {
	known, now := r.memory.Of(app.UID), r.now()
	if wait := summaryInterval - now.Sub(known.summarized); wait > 0 {
		return wait
	}
	known.summarized = now
	return 0
}

// setDeliveries summarizes the works of an Application in its next status. After an error, the last summary stays.
func (r *Reconciler) setDeliveries(ctx context.Context, app *corev1alpha1.Application, next *corev1alpha1.ApplicationStatus) error {
	works, err := r.engine.Works(ctx, ownerOf(app))
	if err != nil {
		return err
	}
	all := make([]deliveries.Work, 0, len(works)*len(app.Spec.Components))
	for cluster, there := range works {
		for _, work := range there {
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
