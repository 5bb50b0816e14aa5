// Package objectwatch notifies subscribers when objects change. It watches metadata and caches nothing, so its memory
// use depends only on the number of subscriptions, and it works for objects without any particular label. Start at
// Watcher.Subscribe.
package objectwatch

import (
	"context"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	watchtools "k8s.io/client-go/tools/watch"
)

// Watcher shares one watch per resource among its subscribers. It is safe for concurrent use.
type Watcher struct {
	config *rest.Config
	ctx    context.Context
	cancel context.CancelFunc

	mutex   sync.Mutex
	streams map[scope]*stream
}

type scope struct {
	resource        schema.GroupVersionResource
	user, namespace string
	// name restricts the watch to one object.
	name string
}

// stream is one watch. Its err is final when started is closed.
type stream struct {
	scope       scope
	cancel      context.CancelFunc
	started     chan struct{}
	err         error
	subscribers map[types.NamespacedName]map[*Subscription]bool
}

// Subscription is a registration for the changes of one object.
type Subscription struct {
	watcher        *Watcher
	stream         *stream
	name           types.NamespacedName
	changed, ended func()
}

// New returns a Watcher that prefers the permissions of config, because one watch then serves all namespaces.
func New(config *rest.Config) *Watcher {
	ctx, cancel := context.WithCancel(context.Background())
	return &Watcher{config: config, ctx: ctx, cancel: cancel, streams: map[scope]*stream{}}
}

// Close stops all watches.
func (w *Watcher) Close() { w.cancel() }

// Subscribe calls notify for each change of an object after it returns, and once when the watch ends. notify must not block or call
// the Watcher. If the Watcher may not list and watch the resource, fallback is used in the object's namespace.
func (w *Watcher) Subscribe(
	ctx context.Context, fallback *rest.Config, resource schema.GroupVersionResource, name types.NamespacedName, notify func(),
) (*Subscription, error) {
	subscription, err := w.subscribe(ctx, w.config, scope{resource: resource}, name, notify, notify)
	if apierrors.IsForbidden(err) {
		return w.subscribe(ctx, fallback, scope{resource: resource, user: fallback.Impersonate.UserName, namespace: name.Namespace}, name, notify, notify)
	}
	return subscription, err
}

// SubscribeAll is Subscribe for all objects of a resource, with the Watcher's own permissions.
func (w *Watcher) SubscribeAll(ctx context.Context, resource schema.GroupVersionResource, notify func()) (*Subscription, error) {
	return w.subscribe(ctx, w.config, scope{resource: resource}, types.NamespacedName{}, notify, notify)
}

// SubscribeByName is like Subscribe, but watches only this object, and needs no other permission. An existing object
// counts as an initial change. The watch does not reconnect, so each subscription checks the permission.
func (w *Watcher) SubscribeByName(
	ctx context.Context, resource schema.GroupVersionResource, name types.NamespacedName, changed, ended func(),
) (*Subscription, error) {
	return w.subscribe(ctx, w.config, scope{resource: resource, namespace: name.Namespace, name: name.Name}, name, changed, ended)
}

func (w *Watcher) subscribe(ctx context.Context, config *rest.Config, watchScope scope, name types.NamespacedName, changed, ended func()) (*Subscription, error) {
	w.mutex.Lock()
	s := w.streams[watchScope]
	if s == nil {
		streamCtx, cancel := context.WithCancel(w.ctx)
		s = &stream{scope: watchScope, cancel: cancel, started: make(chan struct{}), subscribers: map[types.NamespacedName]map[*Subscription]bool{}}
		w.streams[watchScope] = s
		go w.run(streamCtx, config, s)
	}
	subscription := &Subscription{watcher: w, stream: s, name: name, changed: changed, ended: ended}
	if s.subscribers[name] == nil {
		s.subscribers[name] = map[*Subscription]bool{}
	}
	s.subscribers[name][subscription] = true
	w.mutex.Unlock()

	var err error
	select {
	case <-s.started:
		err = s.err
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err != nil {
		subscription.Cancel()
		return nil, err
	}
	return subscription, nil
}

// Active is false for nil, and after the watch has ended. The subscriber must then subscribe again, and read the object.
func (s *Subscription) Active() bool {
	if s == nil {
		return false
	}
	s.watcher.mutex.Lock()
	defer s.watcher.mutex.Unlock()
	return s.watcher.streams[s.stream.scope] == s.stream
}

// Cancel ends the subscription, which may be nil. The watch stops with its last subscription.
func (s *Subscription) Cancel() {
	if s == nil {
		return
	}
	s.watcher.mutex.Lock()
	defer s.watcher.mutex.Unlock()
	subscribers := s.stream.subscribers
	if delete(subscribers[s.name], s); len(subscribers[s.name]) == 0 {
		delete(subscribers, s.name)
	}
	if len(subscribers) == 0 {
		s.watcher.stopLocked(s.stream)
	}
}

func (w *Watcher) stopLocked(s *stream) {
	s.cancel()
	if w.streams[s.scope] == s {
		delete(w.streams, s.scope)
	}
}

func (w *Watcher) run(ctx context.Context, config *rest.Config, s *stream) {
	events, err := open(ctx, config, s.scope)
	s.err = err
	close(s.started)
	if err != nil {
		return // all subscribers cancel
	}
	for event := range events.ResultChan() {
		if changed, ok := event.Object.(*metav1.PartialObjectMetadata); ok {
			w.mutex.Lock()
			for _, name := range []types.NamespacedName{{Namespace: changed.Namespace, Name: changed.Name}, {}} {
				for subscription := range s.subscribers[name] {
					subscription.changed()
				}
			}
			w.mutex.Unlock()
		}
	}
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.stopLocked(s)
	for _, subscriptions := range s.subscribers {
		for subscription := range subscriptions {
			subscription.ended()
		}
	}
}

// open starts a watch. A watch of a whole resource starts at the current resource version, and reconnects until events
// are lost or the permission is revoked.
func open(ctx context.Context, config *rest.Config, watchScope scope) (watch.Interface, error) {
	client, err := metadata.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	objects := client.Resource(watchScope.resource).Namespace(watchScope.namespace)
	if watchScope.name != "" {
		return objects.Watch(ctx, metav1.ListOptions{FieldSelector: fields.OneTermEqualSelector(metav1.ObjectNameField, watchScope.name).String()})
	}
	list, err := objects.List(ctx, metav1.ListOptions{Limit: 1})
	if err != nil {
		return nil, err
	}
	// The first request is made here so that the subscriber gets its error.
	first, err := objects.Watch(ctx, metav1.ListOptions{ResourceVersion: list.ResourceVersion, AllowWatchBookmarks: true})
	if err != nil {
		return nil, err
	}
	return watchtools.NewRetryWatcherWithContext(ctx, list.ResourceVersion, &cache.ListWatch{
		WatchFuncWithContext: func(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
			if opened := first; opened != nil {
				first = nil
				return opened, nil
			}
			return objects.Watch(ctx, options)
		},
	})
}
