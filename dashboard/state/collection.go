package state

import (
	"context"
	"fmt"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Collection caches all objects of one kind that the user may read.
type Collection[T client.Object] struct {
	informer   cache.SharedIndexInformer
	mutex      sync.Mutex
	listErr    error
	listFailed chan struct{} // closed when a list first fails
	once       sync.Once
}

// scope holds the client and list options of a watch.
type scope struct {
	client  client.WithWatch
	state   *State
	options []client.ListOption
}

// collect watches a kind until ctx is canceled. It trims each page as it arrives, so that a long list is never held in
// full.
func collect[T client.Object](ctx context.Context, sc scope, object T, list client.ObjectList, trim func(T)) *Collection[T] {
	c := &Collection[T]{listFailed: make(chan struct{})}
	clean := func(object runtime.Object) {
		if typed, ok := object.(T); ok {
			typed.SetManagedFields(nil)
			if trim != nil {
				trim(typed)
			}
		}
	}
	c.informer = cache.NewSharedIndexInformer(&cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
			if options.ResourceVersion == "0" { // the API server does not paginate such a list
				options.ResourceVersion = ""
			}
			page := list.DeepCopyObject().(client.ObjectList)
			err := sc.client.List(ctx, page, append(sc.options, &client.ListOptions{Raw: &options, Limit: options.Limit, Continue: options.Continue})...)
			if err == nil {
				err = meta.EachListItem(page, func(object runtime.Object) error {
					clean(object)
					return nil
				})
			}
			c.recordListResult(sc.state, err)
			return page, err
		},
		WatchFuncWithContext: func(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
			events, err := sc.client.Watch(ctx, list.DeepCopyObject().(client.ObjectList), append(sc.options, &client.ListOptions{Raw: &options})...)
			sc.state.updateConnectivity(err)
			if err != nil {
				return nil, err
			}
			return watch.Filter(events, func(event watch.Event) (watch.Event, bool) {
				clean(event.Object)
				return event, true
			}), nil
		},
	}, object, 0, cache.Indexers{})
	_, err := c.informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: func(any) { sc.state.notify() }, UpdateFunc: func(any, any) { sc.state.notify() }, DeleteFunc: func(any) { sc.state.notify() },
	})
	if err != nil { // only if the informer has stopped
		panic(err)
	}
	go c.informer.RunWithContext(ctx)
	return c
}

// recordListResult records the result of a list request.
func (c *Collection[T]) recordListResult(state *State, err error) {
	c.mutex.Lock()
	c.listErr = err
	c.mutex.Unlock()
	state.updateConnectivity(err)
	if err != nil {
		c.once.Do(func() { close(c.listFailed) })
	}
}

// wait blocks until the cache has synced or a list has failed. A forbidden or unknown kind is not an error.
func (c *Collection[T]) wait(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx) // no timeout: a large list can be slow
	defer cancel()
	synced := make(chan struct{})
	go func() {
		defer close(synced)
		cache.WaitForCacheSync(ctx.Done(), c.informer.HasSynced)
	}()
	select {
	case <-synced:
	case <-c.listFailed:
	}
	err := c.Problem()
	if apierrors.IsForbidden(err) || meta.IsNoMatchError(err) {
		return nil
	}
	if err == nil && ctx.Err() != nil {
		err = ctx.Err()
	}
	if err != nil {
		return fmt.Errorf("reading the hub: %w", err)
	}
	return nil
}

// Problem returns the error of the last list request, such as Forbidden, or nil.
func (c *Collection[T]) Problem() error {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.listErr
}

// HasSynced reports whether the objects have ever been listed.
func (c *Collection[T]) HasSynced() bool { return c.informer.HasSynced() }

// All returns all objects in unspecified order.
func (c *Collection[T]) All() []T {
	stored := c.informer.GetStore().List()
	all := make([]T, len(stored))
	for i, item := range stored {
		all[i] = item.(T)
	}
	return all
}

// Get returns the named object and whether it exists.
func (c *Collection[T]) Get(namespace, name string) (T, bool) {
	key := name
	if namespace != "" {
		key = namespace + "/" + name
	}
	found, exists, err := c.informer.GetStore().GetByKey(key)
	if err != nil || !exists {
		var zero T
		return zero, false
	}
	return found.(T), true
}
