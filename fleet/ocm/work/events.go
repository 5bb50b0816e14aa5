package work

import (
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/tools/cache"
	workv1 "open-cluster-management.io/api/work/v1"
)

// loops routes informer events to the agent's reconcile loops.
type loops struct {
	works   *workLoop
	records *recordLoop
	status  *statusLoop
}

// subscribe registers the event handlers with both informers.
func (l *loops) subscribe(works, records cache.SharedIndexInformer) error {
	_, err := works.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    func(item any) { l.workAdded(item.(*manifestWork)) },
		UpdateFunc: func(old, updated any) { l.workUpdated(old.(*manifestWork), updated.(*manifestWork)) },
		DeleteFunc: l.workDeleted,
	})
	if err != nil {
		return err
	}
	_, err = records.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    func(item any) { l.recordChanged(item.(*workv1.AppliedManifestWork)) },
		UpdateFunc: func(_, updated any) { l.recordChanged(updated.(*workv1.AppliedManifestWork)) },
		DeleteFunc: l.recordDeleted,
	})
	return err
}

func (l *loops) workAdded(work *manifestWork) {
	l.works.Queue.Add(work.Name)
	l.status.Queue.Add(work.Name)
	l.records.Queue.Add(l.records.records.nameFor(work.Name))
}

func (l *loops) workUpdated(old, updated *manifestWork) {
	specChanged := !equality.Semantic.DeepEqual(old.Spec, updated.Spec)
	if !specChanged || len(updated.Spec.Workload.Manifests) == 0 {
		l.status.Queue.Add(updated.Name)
	}
	// A new spec is only queued for apply. The resulting change to Applied triggers the status loop; running both
	// concurrently would cause conflicts.
	switch {
	case updated.DeletionTimestamp != nil || !updated.managed():
		l.works.Queue.Add(updated.Name)
	case specChanged || !equality.Semantic.DeepEqual(old.Labels, updated.Labels):
		l.works.Queue.Forget(updated.Name) // reset the backoff of the previous spec
		l.works.Queue.Add(updated.Name)
	}
}

func (l *loops) workDeleted(item any) {
	if tombstone, ok := item.(cache.DeletedFinalStateUnknown); ok {
		item = tombstone.Obj
	}
	if work, ok := item.(*manifestWork); ok {
		l.records.Queue.Add(l.records.records.nameFor(work.Name))
	}
}

func (l *loops) recordChanged(record *workv1.AppliedManifestWork) {
	l.records.Queue.Add(record.Name)
}

// recordDeleted requeues a terminating work that is waiting for its record to be deleted.
func (l *loops) recordDeleted(item any) {
	if tombstone, ok := item.(cache.DeletedFinalStateUnknown); ok {
		item = tombstone.Obj
	}
	record, ok := item.(*workv1.AppliedManifestWork)
	if !ok {
		return
	}
	l.records.Queue.Add(record.Name)
	work := l.works.works.get(l.records.records.workOf(record.Name))
	if work != nil && work.DeletionTimestamp != nil {
		l.works.Queue.Add(work.Name)
	}
}

// withoutManagedFields is a cache transform that drops managed fields, which are unused and often most of an object's
// size.
func withoutManagedFields(item any) (any, error) {
	if object, err := meta.Accessor(item); err == nil {
		object.SetManagedFields(nil)
	}
	return item, nil
}
