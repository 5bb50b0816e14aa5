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
	// byDefinition is the name of the installed definition that a Component renders with.
	byDefinition = "wheelwright.definition"
	// byTrait are the names of the installed trait definitions that a Component renders with.
	byTrait = "wheelwright.trait"
	// byDependency is the name of a Component that a standalone one needs.
	byDependency = "wheelwright.dependency"
)

// enqueueUsers wakes the Components that take values from an object of a kind. Of ConfigMaps and Secrets the agent watches the metadata
// alone: a copy of every Secret of its cluster would be worth more to a thief than to the agent.
func (r *Reconciler) enqueueUsers(kind string) handler.EventHandler {
	return handler.EnqueueRequestsFromMapFunc(func(_ context.Context, changed client.Object) []reconcile.Request {
		var requests []reconcile.Request
		for _, user := range r.users.Of(kind, client.ObjectKeyFromObject(changed)) {
			requests = append(requests, reconcile.Request{NamespacedName: user})
		}
		return requests
	})
}

// claimants are the Components that claim to come from the hub.
func (r *Reconciler) claimants(ctx context.Context, _ client.Object) []reconcile.Request {
	return requests.ForList(ctx, r.spokeClient, &corev1alpha1.ComponentList{}, identity.ClaimsHub)
}

// installedDefinition is the object name of the definition that a Component looks up on its cluster.
func installedDefinition(listed client.Object) []string {
	component, ok := listed.(*corev1alpha1.Component)
	if !ok || component.Spec.DefinitionSnapshot != nil || component.Spec.Signed != nil {
		return nil
	}
	reference, err := definition.ParseReference(component.Spec.Type)
	if err != nil {
		return nil
	}
	return []string{reference.ObjectName()}
}

// installedTraits are the object names of the trait definitions that a Component looks up on its cluster.
func installedTraits(listed client.Object) []string {
	component, ok := listed.(*corev1alpha1.Component)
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

// dependencies are the names of the Components that a standalone one needs.
func dependencies(listed client.Object) []string {
	component, ok := listed.(*corev1alpha1.Component)
	if !ok || component.Spec.Revision != "" {
		return nil
	}
	var names []string
	for _, dependency := range component.Spec.DependsOn {
		names = append(names, dependency.Name)
	}
	return names
}

// enqueueListed wakes the Components that have the changed object's name under an index, in its namespace if it has one.
func (r *Reconciler) enqueueListed(index string) handler.EventHandler {
	return handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, changed client.Object) []reconcile.Request {
		return requests.ForList[*corev1alpha1.Component](ctx, r.spokeClient, &corev1alpha1.ComponentList{}, nil,
			client.MatchingFields{index: changed.GetName()}, client.InNamespace(changed.GetNamespace()))
	})
}

// enqueueTracked wakes the Component whose tracker somebody else edited or deleted, so that it is recorded anew.
func (r *Reconciler) enqueueTracked() handler.EventHandler {
	wake := func(queue workqueue.TypedRateLimitingInterface[reconcile.Request], changed client.Object) {
		if tracked, ok := changed.(*corev1alpha1.ResourceTracker); ok {
			owner := tracked.Spec.Component
			queue.Add(reconcile.Request{NamespacedName: types.NamespacedName{Namespace: owner.Namespace, Name: owner.Name}})
		}
	}
	return handler.Funcs{
		CreateFunc: func(_ context.Context, creation event.CreateEvent, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) {
			if r.deliverer.Trackers.Seen(creation.Object) {
				wake(queue, creation.Object) // a restore can bring the checkpoint after the Component
			}
		},
		UpdateFunc: func(_ context.Context, change event.UpdateEvent, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) {
			byOthers := r.deliverer.Trackers.Seen(change.ObjectNew)
			if byOthers && change.ObjectOld.GetGeneration() != change.ObjectNew.GetGeneration() {
				wake(queue, change.ObjectOld) // the new one may name another
			}
		},
		DeleteFunc: func(_ context.Context, deletion event.DeleteEvent, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) {
			if r.deliverer.Trackers.SeenGone(deletion.Object) {
				wake(queue, deletion.Object)
			}
		},
	}
}
