package work

import (
	"context"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/workqueue"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/ocm/internal/reconcile"
)

// recordLoop finalizes deleted records and evicts records whose work has been missing for the grace period.
type recordLoop struct {
	*reconcile.Loop
	spokeClient   spokeClient
	works         workLister
	records       *recordClient
	watches       *objectReader
	applyCache    *applyCache
	grace         time.Duration
	removeBackoff workqueue.TypedRateLimiter[string] // requeue delay while objects terminate
}

func newRemoveBackoff() workqueue.TypedRateLimiter[string] {
	return workqueue.NewTypedItemExponentialFailureRateLimiter[string](50*time.Millisecond, time.Minute)
}

// sync reconciles an AppliedManifestWork. It ignores records of other agents.
func (l *recordLoop) sync(ctx context.Context, name string) (time.Duration, error) {
	record, err := l.records.lister.Get(name)
	if apierrors.IsNotFound(err) {
		l.removeBackoff.Forget(name)
		return 0, nil
	}
	if err != nil || record.Spec.AgentID != l.records.agentID {
		return 0, err
	}
	if record.DeletionTimestamp != nil {
		return l.finalize(ctx, record)
	}
	if l.grace >= NeverEvict || l.hasWork(record) {
		return 0, l.records.setEvictionStart(ctx, record, nil)
	}
	start := record.Status.EvictionStartTime
	if start == nil {
		now := metav1.Now()
		return 0, l.records.setEvictionStart(ctx, record, &now) // the update triggers a reconcile
	}
	if remaining := time.Until(start.Add(l.grace)); remaining > 0 {
		return remaining, nil
	}
	return 0, l.records.delete(ctx, record)
}

// hasWork reports whether the record belongs to this hub and its work exists. A record from another hub never matches,
// because a work with the same name has its own record.
func (l *recordLoop) hasWork(record *workv1.AppliedManifestWork) bool {
	return l.records.workOf(record.Name) != "" && l.works.get(record.Spec.ManifestWorkName) != nil
}

// finalize deletes the recorded objects and removes the finalizer once they are gone.
//
// As in OCM, an object that cannot be read is dropped from the record and left to the garbage collector.
func (l *recordLoop) finalize(ctx context.Context, record *workv1.AppliedManifestWork) (time.Duration, error) {
	if !slices.Contains(record.Finalizers, workv1.AppliedManifestWorkFinalizer) {
		return 0, nil
	}
	for _, resource := range record.Status.AppliedResources {
		l.watches.unwatch(record.Spec.ManifestWorkName, objectOf(resource))
		l.applyCache.forget(resource.ResourceIdentifier)
	}
	pending, removeErr := l.spokeClient.removeRecorded(ctx, record.Status.AppliedResources, referenceTo(record))
	if removeErr == nil && len(pending) == 0 {
		return 0, l.records.removeFinalizer(ctx, record)
	}
	if err := l.records.setApplied(ctx, record, pending); err != nil {
		return 0, client.IgnoreNotFound(err)
	}
	if removeErr != nil {
		return 0, removeErr
	}
	return l.removeBackoff.When(record.Name), nil
}
