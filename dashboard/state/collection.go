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

// Collection has all objects of a kind that a user may see.
type Collection[T client.Object] struct {
	informer cache.SharedIndexInformer
	mutex    sync.Mutex
	problem  error
	answered chan struct{} // closed with the first answer
	once     sync.Once
}

// scope is where objects are watched.
type scope struct {
	client  client.WithWatch
	state   *State
	options []client.ListOption
}

// collect watches a kind until ctx ends. What trim drops is never kept, not even while a long list is read.
func collect[T client.Object](ctx context.Context, in scope, object T, list client.ObjectList, trim func(T)) *Collection[T] {
	c := &Collection[T]{answered: make(chan struct{})}
	clean := func(object runtime.Object) {
		if one, ok := object.(T); ok {
			one.SetManagedFields(nil)
			if trim != nil {
				trim(one)
			}
		}
	}
	c.informer = cache.NewSharedIndexInformer(&cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
			if options.ResourceVersion == "0" { // which the API server answers at once, however long the list is
				options.ResourceVersion = ""
			}
			found := list.DeepCopyObject().(client.ObjectList)
			err := in.client.List(ctx, found, append(in.options, &client.ListOptions{Raw: &options, Limit: options.Limit, Continue: options.Continue})...)
			if err == nil {
				err = meta.EachListItem(found, func(object runtime.Object) error {
					clean(object)
					return nil
				})
			}
			c.note(in.state, err)
			return found, err
		},
		WatchFuncWithContext: func(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
			events, err := in.client.Watch(ctx, list.DeepCopyObject().(client.ObjectList), append(in.options, &client.ListOptions{Raw: &options})...)
			in.state.answered(err)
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
		AddFunc: func(any) { in.state.notify() }, UpdateFunc: func(any, any) { in.state.notify() }, DeleteFunc: func(any) { in.state.notify() },
	})
	if err != nil { // it is not stopped yet
		panic(err)
	}
	go c.informer.RunWithContext(ctx)
	return c
}

// note remembers what the hub says to a list.
func (c *Collection[T]) note(state *State, err error) {
	c.mutex.Lock()
	c.problem = err
	c.mutex.Unlock()
	state.answered(err)
	if err != nil {
		c.once.Do(func() { close(c.answered) })
	}
}

// wait returns when the objects are there, or when the user may not see them.
func (c *Collection[T]) wait(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx) // a long list takes as long as it takes
	defer cancel()
	synced := make(chan struct{})
	go func() {
		defer close(synced)
		cache.WaitForCacheSync(ctx.Done(), c.informer.HasSynced)
	}()
	select {
	case <-synced:
	case <-c.answered:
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

// Problem is why objects are missing, such as that the user may not list them, or nil.
func (c *Collection[T]) Problem() error {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.problem
}

// HasSynced reports whether the objects have ever been listed.
func (c *Collection[T]) HasSynced() bool { return c.informer.HasSynced() }

// All objects, in no order.
func (c *Collection[T]) All() []T {
	stored := c.informer.GetStore().List()
	all := make([]T, len(stored))
	for i, one := range stored {
		all[i] = one.(T)
	}
	return all
}

// Get returns one object, and whether there is one.
func (c *Collection[T]) Get(namespace, name string) (T, bool) {
	key := name
	if namespace != "" {
		key = namespace + "/" + name
	}
	found, exists, err := c.informer.GetStore().GetByKey(key)
	if err != nil || !exists {
		var none T
		return none, false
	}
	return found.(T), true
}
