package owned

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/dynamicinformer"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"

	"wheelwright.dev/wheelwright/agent/object"
)

// observed watches objects that Components read but do not own. Each has its own watch, so that reading one ConfigMap
// does not cache all of them.
type observed struct {
	client dynamic.Interface
	mapper meta.RESTMapper
	wake   *waker

	mutex   sync.Mutex
	watches map[reference]*observation
	closed  bool
	running sync.WaitGroup
}

// reference identifies an object at a specific API version.
type reference struct {
	kind schema.GroupVersionKind
	key  object.Key
}

// observation is the watch of a single object.
type observation struct {
	informer toolscache.SharedIndexInformer
	handler  toolscache.ResourceEventHandlerRegistration
	stop     chan struct{}
	deadline time.Time
	refusals refusals
	users    map[types.NamespacedName]bool
}

func newObserved(client dynamic.Interface, mapper meta.RESTMapper, wake *waker) *observed {
	return &observed{client: client, mapper: mapper, wake: wake, watches: map[reference]*observation{}}
}

// get returns the cached object, or nil. The first call starts its watch.
func (o *observed) get(ctx context.Context, component types.NamespacedName, wanted reference) (*unstructured.Unstructured, error) {
	watch, err := o.use(component, wanted)
	if err != nil {
		return nil, fmt.Errorf("watching it: %w", err)
	}
	if err := awaitList(ctx, watch.handler, watch.deadline, &watch.refusals); err != nil {
		return nil, &UnwatchedError{Kind: wanted.kind, Err: err}
	}
	for _, item := range watch.informer.GetStore().List() {
		if live, ok := item.(*unstructured.Unstructured); ok {
			return live, nil
		}
	}
	return nil, nil
}

func (o *observed) use(component types.NamespacedName, wanted reference) (*observation, error) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	watch, ok := o.watches[wanted]
	if !ok {
		var err error
		if watch, err = o.start(wanted); err != nil {
			return nil, err
		}
		o.watches[wanted] = watch
	}
	watch.users[component] = true
	return watch, nil
}

// start starts the watch of one object. The caller must hold the mutex.
func (o *observed) start(wanted reference) (*observation, error) {
	if o.closed {
		return nil, errors.New("the agent is stopping")
	}
	mapping, err := o.mapper.RESTMapping(wanted.kind.GroupKind(), wanted.kind.Version)
	if err != nil {
		return nil, err
	}
	selectByName := func(options *metav1.ListOptions) {
		options.FieldSelector = fields.OneTermEqualSelector(metav1.ObjectNameField, wanted.key.Name).String()
	}
	informer := dynamicinformer.NewFilteredDynamicInformer(o.client, mapping.Resource, wanted.key.Namespace, 0, nil, selectByName).Informer()
	if err := informer.SetTransform(cache.TransformStripManagedFields()); err != nil {
		return nil, err
	}
	if err := informer.SetWatchErrorHandlerWithContext(o.watchFailed(wanted)); err != nil {
		return nil, err
	}
	handler, err := informer.AddEventHandler(observer{observed: o, wanted: wanted})
	if err != nil {
		return nil, err
	}
	stop := make(chan struct{})
	o.running.Go(func() { informer.Run(stop) })
	return &observation{
		informer: informer, handler: handler, stop: stop,
		deadline: time.Now().Add(syncTimeout), users: map[types.NamespacedName]bool{},
	}, nil
}

// retainOnly releases all watches of component except wanted.
func (o *observed) retainOnly(component types.NamespacedName, wanted []reference) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	for ref, watch := range o.watches {
		if slices.Contains(wanted, ref) {
			continue
		}
		delete(watch.users, component)
		if len(watch.users) == 0 {
			o.stopWatch(ref)
		}
	}
}

// stopWatch stops the watch of one object. The caller must hold the mutex.
func (o *observed) stopWatch(watched reference) {
	close(o.watches[watched].stop)
	delete(o.watches, watched)
}

// close stops all watches and waits for them to exit.
func (o *observed) close() {
	o.mutex.Lock()
	o.closed = true
	for ref := range o.watches {
		o.stopWatch(ref)
	}
	o.mutex.Unlock()
	o.running.Wait()
}

// observer enqueues the readers of an object when it changes.
type observer struct {
	observed *observed
	wanted   reference
}

func (o observer) OnAdd(any, bool)   { o.notify() }
func (o observer) OnUpdate(_, _ any) { o.notify() }
func (o observer) OnDelete(any)      { o.notify() }

func (o observer) notify() {
	o.observed.mutex.Lock()
	defer o.observed.mutex.Unlock()
	watch, ok := o.observed.watches[o.wanted]
	if !ok {
		return
	}
	for component := range watch.users {
		o.observed.wake.enqueue(component)
	}
}
