// Package autoscalers finds the workloads that any HorizontalPodAutoscaler of the cluster targets. Start with
// Index.IsAutoscaled.
package autoscalers

import (
	"context"
	"fmt"
	"sync"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"wheelwright.dev/wheelwright/internal/component/ignore"
)

const byTarget = "spec.scaleTargetRef"

// Index looks up autoscalers by target, and enqueues the Components whose workloads lose theirs. It is safe for concurrent use.
type Index struct {
	cache cache.Cache

	mutex sync.Mutex
	// users has the Components that found each workload autoscaled.
	users map[ignore.Workload]sets.Set[types.NamespacedName]
	// changed has the Components for which that may no longer be true.
	changed sets.Set[types.NamespacedName]
}

// New adds the index to a cache that has not started yet.
func New(ctx context.Context, informers cache.Cache) (*Index, error) {
	err := informers.IndexField(ctx, &autoscalingv2.HorizontalPodAutoscaler{}, byTarget, func(autoscaler client.Object) []string {
		return []string{indexKey(targetOf(autoscaler))}
	})
	if err != nil {
		return nil, fmt.Errorf("indexing HorizontalPodAutoscalers by target: %w", err)
	}
	return &Index{cache: informers, users: map[ignore.Workload]sets.Set[types.NamespacedName]{}, changed: sets.New[types.NamespacedName]()}, nil
}

// IsAutoscaled reports whether an autoscaler targets a workload of component.
func (i *Index) IsAutoscaled(ctx context.Context, component types.NamespacedName, workload ignore.Workload) (bool, error) {
	// Held during the lookup, so that a deletion is either seen here or finds the user.
	i.mutex.Lock()
	defer i.mutex.Unlock()
	list := &autoscalingv2.HorizontalPodAutoscalerList{}
	err := i.cache.List(ctx, list, client.InNamespace(workload.Namespace), client.MatchingFields{byTarget: indexKey(workload)}, client.UnsafeDisableDeepCopy)
	if err != nil {
		return false, fmt.Errorf("looking up its HorizontalPodAutoscaler: %w", err)
	}
	if len(list.Items) == 0 {
		return false, nil
	}
	i.users[workload] = i.users[workload].Union(sets.New(component))
	return true, nil
}

// TakeChange reports whether a workload of component has lost an autoscaler since the last call.
func (i *Index) TakeChange(component types.NamespacedName) bool {
	i.mutex.Lock()
	defer i.mutex.Unlock()
	changed := i.changed.Has(component)
	i.changed.Delete(component)
	return changed
}

// Source enqueues Components when an autoscaler is deleted or gets another target.
func (i *Index) Source() source.Source {
	return source.Kind[client.Object](i.cache, &autoscalingv2.HorizontalPodAutoscaler{}, handler.EnqueueRequestsFromMapFunc(i.release), predicate.Funcs{
		CreateFunc: func(event.CreateEvent) bool { return false },
		UpdateFunc: func(e event.UpdateEvent) bool { return targetOf(e.ObjectOld) != targetOf(e.ObjectNew) },
	})
}

func (i *Index) release(_ context.Context, autoscaler client.Object) []reconcile.Request {
	i.mutex.Lock()
	defer i.mutex.Unlock()
	var requests []reconcile.Request
	target := targetOf(autoscaler)
	for component := range i.users[target] {
		i.changed.Insert(component)
		requests = append(requests, reconcile.Request{NamespacedName: component})
	}
	delete(i.users, target)
	return requests
}

func targetOf(autoscaler client.Object) ignore.Workload {
	target := autoscaler.(*autoscalingv2.HorizontalPodAutoscaler).Spec.ScaleTargetRef
	kind := schema.FromAPIVersionAndKind(target.APIVersion, target.Kind).GroupKind()
	return ignore.Workload{Kind: kind, Namespace: autoscaler.GetNamespace(), Name: target.Name}
}

func indexKey(workload ignore.Workload) string { return workload.Kind.String() + "/" + workload.Name }
