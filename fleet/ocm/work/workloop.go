package work

import (
	"context"
	"errors"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/workqueue"
	workv1 "open-cluster-management.io/api/work/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/fleet/ocm/internal/mergepatch"
	"wheelwright.dev/wheelwright/fleet/ocm/internal/reconcile"
)

// workLoop applies works to the spoke and cleans up after deleted works.
type workLoop struct {
	*reconcile.Loop
	hubClient    *hubClient
	spokeClient  spokeClient
	works        workLister
	records      *recordClient
	applier      *applier
	mapper       meta.RESTMapper
	watches      *objectReader
	resync       time.Duration
	pruneBackoff workqueue.TypedRateLimiter[string] // requeue delay while objects terminate
}

func newPruneBackoff() workqueue.TypedRateLimiter[string] {
	return workqueue.NewTypedItemExponentialFailureRateLimiter[string](5*time.Millisecond, 1000*time.Second)
}

// sync reconciles a ManifestWork.
func (l *workLoop) sync(ctx context.Context, name string) (time.Duration, error) {
	work := l.works.get(name)
	if work == nil {
		return 0, nil
	}
	if work.DeletionTimestamp != nil {
		return 0, l.finalize(ctx, work)
	}
	work, err := l.ensureFinalizer(ctx, work)
	if err != nil {
		return 0, err
	}
	record, err := l.records.ensure(ctx, work)
	if err != nil {
		return 0, err
	}

	manifests := parseManifests(work.Spec.Workload.Manifests, l.mapper)
	results := l.applier.applyAll(ctx, work, manifests, referenceTo(record))
	recorded, pruned, pruneErr := l.prune(ctx, work, record, results)

	err = l.hubClient.updateStatus(ctx, work, func(current *manifestWork) workv1.ManifestWorkStatus {
		return withApplyResults(current.Status, results, current.Generation)
	})
	if err != nil {
		return 0, err
	}
	if err := l.records.setApplied(ctx, record, recorded); err != nil {
		return 0, err
	}
	if err := errors.Join(retryable(results), pruneErr); err != nil {
		return 0, err
	}
	if !pruned {
		return l.pruneBackoff.When(name), nil
	}
	l.pruneBackoff.Forget(name)
	return wait.Jitter(l.resync, 0.5), nil
}

func (l *workLoop) ensureFinalizer(ctx context.Context, work *manifestWork) (*manifestWork, error) {
	if work.managed() {
		return work, nil
	}
	patch, err := mergepatch.Metadata(work, "finalizers", append(slices.Clone(work.Finalizers), workv1.ManifestWorkFinalizer))
	if err != nil {
		return nil, err
	}
	return l.hubClient.patch(ctx, work.Name, patch)
}

// prune removes recorded objects that are no longer in the work. It returns the resources to record and whether pruning
// has finished. On error it returns the existing list.
func (l *workLoop) prune(
	ctx context.Context, work *manifestWork, record *workv1.AppliedManifestWork, results []applyResult,
) (recorded []workv1.AppliedManifestResourceMeta, done bool, err error) {
	recorded = record.Status.AppliedResources
	// An empty work that was never applied may be an incomplete copy on a new hub. Keep its objects.
	if record.DeletionTimestamp != nil || len(results) == 0 && !work.applied() {
		return recorded, true, nil
	}
	current, err := l.spokeClient.appliedResources(ctx, results)
	if err != nil {
		return recorded, false, err
	}
	dropped := staleResources(current, recorded)
	for _, resource := range dropped {
		l.watches.unwatch(work.Name, objectOf(resource))
		l.applier.cache.forget(resource.ResourceIdentifier)
	}
	pending, err := l.spokeClient.removeRecorded(ctx, dropped, referenceTo(record))
	if err != nil {
		return recorded, false, err
	}
	current = append(current, pending...)
	sortRecorded(current)
	return current, len(pending) == 0, nil
}

// finalize deletes the record of a terminating work, and removes the work's finalizer once the record and its objects
// are gone.
func (l *workLoop) finalize(ctx context.Context, work *manifestWork) error {
	if !work.managed() {
		return nil
	}
	record, err := l.records.find(ctx, work.Name)
	if apierrors.IsNotFound(err) {
		return l.removeFinalizer(ctx, work)
	}
	if err != nil || record.DeletionTimestamp != nil {
		return err // the record's delete event requeues the work
	}
	err = l.hubClient.updateStatus(ctx, work, func(current *manifestWork) workv1.ManifestWorkStatus {
		status := *current.Status.DeepCopy()
		meta.SetStatusCondition(&status.Conditions, workDeleting(current.Generation))
		return status
	})
	if err != nil {
		return err
	}
	return l.records.delete(ctx, record)
}

func (l *workLoop) removeFinalizer(ctx context.Context, work *manifestWork) error {
	remaining := slices.DeleteFunc(slices.Clone(work.Finalizers), func(finalizer string) bool {
		return finalizer == workv1.ManifestWorkFinalizer
	})
	patch, err := mergepatch.Metadata(work, "finalizers", remaining)
	if err != nil {
		return err
	}
	_, err = l.hubClient.patch(ctx, work.Name, patch)
	return client.IgnoreNotFound(err)
}
