package observation

import (
	"context"
	"fmt"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"
)

// reference identifies an object that an answer depends on. An empty name matches all objects of the kind.
type reference struct {
	kind schema.GroupVersionKind
	key  types.NamespacedName
}

// watches enqueues Observations when their dependencies change. It caches only metadata: objects are read live, so
// answers are never stale.
type watches struct {
	cache      cache.Cache
	controller controller.Controller

	mutex sync.Mutex
	kinds map[schema.GroupVersionKind]bool
	users map[reference]map[types.NamespacedName]bool
}

// add must be called before the object is read, so that no change is missed. A kind stays watched until the agent
// exits.
func (w *watches) add(observation types.NamespacedName, ref reference) error {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if w.users[ref] == nil {
		w.users[ref] = map[types.NamespacedName]bool{}
	}
	w.users[ref][observation] = true
	if w.kinds[ref.kind] {
		return nil
	}
	metadata := &metav1.PartialObjectMetadata{}
	metadata.SetGroupVersionKind(ref.kind)
	wake := handler.EnqueueRequestsFromMapFunc(func(_ context.Context, changed client.Object) []reconcile.Request {
		return w.requestsFor(ref.kind, changed)
	})
	if err := w.controller.Watch(source.Kind[client.Object](w.cache, metadata, wake)); err != nil {
		return fmt.Errorf("watching objects of kind %s: %w", ref.kind.Kind, err)
	}
	w.kinds[ref.kind] = true
	return nil
}

// requestsFor returns the Observations whose answers depend on an object.
func (w *watches) requestsFor(kind schema.GroupVersionKind, changed client.Object) []reconcile.Request {
	name := changed.GetName()
	if kind == secretKind {
		name = recordsOf(name)
	}
	w.mutex.Lock()
	defer w.mutex.Unlock()
	var requests []reconcile.Request
	for _, ref := range []reference{{kind, types.NamespacedName{Namespace: changed.GetNamespace(), Name: name}}, {kind: kind}} {
		for observation := range w.users[ref] {
			requests = append(requests, reconcile.Request{NamespacedName: observation})
		}
	}
	return requests
}

// forget removes a deleted Observation.
func (w *watches) forget(observation types.NamespacedName) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	for ref, users := range w.users {
		delete(users, observation)
		if len(users) == 0 {
			delete(w.users, ref)
		}
	}
}

// recordsOf strips the revision suffix from the name of a Helm release Secret. Other names are returned unchanged.
func recordsOf(secret string) string {
	if end := strings.LastIndex(secret, ".v"); end > 0 && strings.HasPrefix(secret, recordPrefix) {
		return secret[:end]
	}
	return secret
}
