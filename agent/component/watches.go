package component

import (
	"context"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"wheelwright.dev/wheelwright/agent/identity"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/definition"
	"wheelwright.dev/wheelwright/shared/requests"
)

// Indexes of Components in the manager's cache.
const (
	// byDefinition indexes the name of the installed definition that a Component uses.
	byDefinition = "wheelwright.definition"
	// byTrait indexes the names of the installed trait definitions that a Component uses.
	byTrait = "wheelwright.trait"
	// byDependency indexes the names of a standalone Component's dependencies.
	byDependency = "wheelwright.dependency"
)

// enqueueUsers enqueues the Components that read values from an object of this kind. ConfigMaps and Secrets are watched
// by metadata only, because caching every Secret of the cluster would be a security risk.
func (r *Reconciler) enqueueUsers(kind string) handler.EventHandler {
	return handler.EnqueueRequestsFromMapFunc(func(_ context.Context, changed client.Object) []reconcile.Request {
		var requests []reconcile.Request
		for _, user := range r.users.Of(kind, client.ObjectKeyFromObject(changed)) {
			requests = append(requests, reconcile.Request{NamespacedName: user})
		}
		return requests
	})
}

// hubComponents returns requests for all Components that claim to come from the hub.
func (r *Reconciler) hubComponents(ctx context.Context, _ client.Object) []reconcile.Request {
	return requests.ForList(ctx, r.spokeClient, &corev1alpha1.ComponentList{}, identity.ClaimsHub)
}

// installedDefinition is the index function of byDefinition.
func installedDefinition(obj client.Object) []string {
	component, ok := obj.(*corev1alpha1.Component)
	if !ok || component.Spec.DefinitionSnapshot != nil || component.Spec.Signed != nil {
		return nil
	}
	reference, err := definition.ParseReference(component.Spec.Type)
	if err != nil {
		return nil
	}
	return []string{reference.ObjectName()}
}

// installedTraits is the index function of byTrait.
func installedTraits(obj client.Object) []string {
	component, ok := obj.(*corev1alpha1.Component)
	if !ok || component.Spec.DefinitionSnapshot != nil || component.Spec.Signed != nil {
		return nil
	}
	var names []string
	for _, trait := range component.Spec.Traits {
		if reference, err := definition.ParseReference(trait.Type); err == nil {
			names = append(names, reference.ObjectName())
		}
	}
	return names
}

// dependencies is the index function of byDependency.
func dependencies(obj client.Object) []string {
	component, ok := obj.(*corev1alpha1.Component)
	if !ok || component.Spec.Revision != "" {
		return nil
	}
	var names []string
	for _, dependency := range component.Spec.DependsOn {
		names = append(names, dependency.Name)
	}
	return names
}

// enqueueIndexed enqueues the Components that are indexed under the changed object's name, in its namespace if it has
// one.
func (r *Reconciler) enqueueIndexed(index string) handler.EventHandler {
	return handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, changed client.Object) []reconcile.Request {
		return requests.ForList[*corev1alpha1.Component](ctx, r.spokeClient, &corev1alpha1.ComponentList{}, nil,
			client.MatchingFields{index: changed.GetName()}, client.InNamespace(changed.GetNamespace()))
	})
}

// enqueueTracked enqueues a Component whose tracker another writer edited or deleted, so that the tracker is rebuilt.
func (r *Reconciler) enqueueTracked() handler.EventHandler {
	enqueue := func(queue workqueue.TypedRateLimitingInterface[reconcile.Request], changed client.Object) {
		if tracked, ok := changed.(*corev1alpha1.ResourceTracker); ok {
			owner := tracked.Spec.Component
			queue.Add(reconcile.Request{NamespacedName: types.NamespacedName{Namespace: owner.Namespace, Name: owner.Name}})
		}
	}
	return handler.Funcs{
		CreateFunc: func(_ context.Context, creation event.CreateEvent, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) {
			if r.deliverer.Trackers.Seen(creation.Object) {
				enqueue(queue, creation.Object) // a restore can bring the checkpoint after the Component
			}
		},
		UpdateFunc: func(_ context.Context, change event.UpdateEvent, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) {
			isExternal := r.deliverer.Trackers.Seen(change.ObjectNew)
			if isExternal && change.ObjectOld.GetGeneration() != change.ObjectNew.GetGeneration() {
				enqueue(queue, change.ObjectOld) // the edit may have changed the owner
			}
		},
		DeleteFunc: func(_ context.Context, deletion event.DeleteEvent, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) {
			if r.deliverer.Trackers.SeenGone(deletion.Object) {
				enqueue(queue, deletion.Object)
			}
		},
	}
}
