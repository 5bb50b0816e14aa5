package owned

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/selection"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/agent/object"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/resourceversion"
)

// syncTimeout limits how long reconciles wait for an informer's initial list. After that, the list is probably denied
// or the API server down, and the reconcile is retried.
const syncTimeout = 10 * time.Second

// syncCheckInterval is how often an informer is checked, since it has no signal for its first list. The 100 ms of WaitForCacheSync would
// delay every delivery that starts a watch.
const syncCheckInterval = 5 * time.Millisecond

// Objects is the informer cache of owned objects. It implements manager.Runnable and is safe for concurrent use.
type Objects struct {
	cache    cache.Cache
	wake     *waker
	observed *observed

	mutex sync.Mutex
	// kinds holds the running watches, and uses the kinds that each Component needs.
	kinds map[schema.GroupVersionKind]*watch
	uses  map[types.NamespacedName][]schema.GroupVersionKind
}

// watch is the informer of one kind.
type watch struct {
	informer cache.Informer
	handler  toolscache.ResourceEventHandlerRegistration
	// deadline ends the wait for the initial list, so that an unlistable kind does not block the workers repeatedly.
	deadline time.Time
	refusals refusals
	users    map[types.NamespacedName]bool
}

// New returns an Objects that watches nothing until a Component uses a kind. options must have an HTTP client and a
// mapper.
func New(config *rest.Config, options cache.Options) (*Objects, error) {
	owned, err := labels.NewRequirement(corev1alpha1.ComponentUIDLabel, selection.Exists, nil)
	if err != nil {
		return nil, fmt.Errorf("selecting owned objects: %w", err)
	}
	objects := &Objects{
		wake:  newWaker(),
		kinds: map[schema.GroupVersionKind]*watch{},
		uses:  map[types.NamespacedName][]schema.GroupVersionKind{},
	}
	shared := true
	options.DefaultWatchErrorHandler = objects.watchFailed
	options.DefaultLabelSelector = labels.NewSelector().Add(*owned)
	options.DefaultTransform = trim
	options.DefaultUnsafeDisableDeepCopy = &shared
	options.ReaderFailOnMissingInformer = true
	informers, err := cache.New(config, options)
	if err != nil {
		return nil, fmt.Errorf("creating the cache of owned objects: %w", err)
	}
	client, err := dynamic.NewForConfigAndClient(config, options.HTTPClient)
	if err != nil {
		return nil, fmt.Errorf("creating the dynamic client: %w", err)
	}
	objects.cache, objects.observed = informers, newObserved(client, options.Mapper, objects.wake)
	return objects, nil
}

// Start runs the informers until ctx is done.
func (o *Objects) Start(ctx context.Context) error {
	defer o.observed.close()
	return o.cache.Start(ctx)
}

// GetCache makes a manager start the watch with its caches, before any controller.
func (o *Objects) GetCache() cache.Cache { return o.cache }

// Use ensures that kinds are watched and synced for component, and releases the other kinds that it used before. It
// returns an *UnwatchedError for each kind that cannot be watched. The remaining kinds are usable.
func (o *Objects) Use(ctx context.Context, component types.NamespacedName, kinds []schema.GroupVersionKind) map[schema.GroupVersionKind]error {
	kinds = sets.New(kinds...).UnsortedList()
	watches, unwatched := o.use(ctx, component, kinds)
	for kind, watch := range watches {
		if err := awaitList(ctx, watch.handler, watch.deadline, &watch.refusals); err != nil {
			unwatched[kind] = &UnwatchedError{Kind: kind, Err: err}
		}
	}
	return unwatched
}

// awaitList waits for a watch's initial list. It fails at the deadline, or once the list is denied.
func awaitList(ctx context.Context, handler toolscache.ResourceEventHandlerRegistration, deadline time.Time, refused *refusals) error {
	if handler.HasSynced() {
		return nil
	}
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	_ = wait.PollUntilContextCancel(ctx, syncCheckInterval, true, func(context.Context) (bool, error) { // a timeout is reported below
		return handler.HasSynced() || refused.err() != nil, nil
	})
	if handler.HasSynced() {
		return nil
	}
	if err := refused.err(); err != nil {
		return err
	}
	return fmt.Errorf("no list within %s", syncTimeout)
}

// Forget releases the watches of a deleted Component, and enqueues the Components that wait for its objects.
func (o *Objects) Forget(ctx context.Context, component types.NamespacedName) {
	o.wake.forget(component)
	o.observed.retainOnly(component, nil)
	o.mutex.Lock()
	defer o.mutex.Unlock()
	o.release(ctx, component, o.uses[component])
	delete(o.uses, component)
}

// Get returns a cached object of a kind in use, or nil. The result must not be modified.
func (o *Objects) Get(ctx context.Context, kind schema.GroupVersionKind, key object.Key) (*unstructured.Unstructured, error) {
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(kind)
	err := o.cache.Get(ctx, client.ObjectKey{Namespace: key.Namespace, Name: key.Name}, live)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading from the watch: %w", err)
	}
	return live, nil
}

// Observe returns an object that component reads but does not own, or nil. The result must not be modified. The object
// stays watched until a call to ObserveOnly omits it.
func (o *Objects) Observe(
	ctx context.Context, component types.NamespacedName, kind schema.GroupVersionKind, key object.Key,
) (*unstructured.Unstructured, error) {
	return o.observed.get(ctx, component, reference{kind: kind, key: key})
}

// ObserveOnly releases all objects that component observes, except rendered.
func (o *Objects) ObserveOnly(component types.NamespacedName, rendered []*unstructured.Unstructured) {
	wanted := make([]reference, 0, len(rendered))
	for _, obj := range rendered {
		wanted = append(wanted, reference{kind: obj.GroupVersionKind(), key: object.KeyOf(obj)})
	}
	o.observed.retainOnly(component, wanted)
}

// OwnedBy adds kinds to the owner's watches and returns all of its cached objects. It scans the whole cache, and omits
// kinds that cannot be watched.
func (o *Objects) OwnedBy(ctx context.Context, owner object.Owner, kinds []schema.GroupVersionKind) ([]*unstructured.Unstructured, error) {
	component := types.NamespacedName{Namespace: owner.Namespace, Name: owner.Name}
	o.mutex.Lock()
	kinds = slices.Concat(kinds, o.uses[component])
	o.mutex.Unlock()
	o.Use(ctx, component, kinds)
	o.mutex.Lock()
	watched := maps.Clone(o.kinds)
	o.mutex.Unlock()
	var found []*unstructured.Unstructured
	for kind, watch := range watched {
		// List would block forever on the initial sync of an unlistable kind.
		if awaitList(ctx, watch.handler, watch.deadline, &watch.refusals) != nil {
			continue
		}
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List")) // the cache cuts one "List" off the kind
		err := o.cache.List(ctx, list, client.MatchingLabels{corev1alpha1.ComponentUIDLabel: string(owner.UID)}, client.UnsafeDisableDeepCopy)
		if errors.As(err, new(*cache.ErrResourceNotCached)) {
			continue // its last user has just released the watch
		}
		if err != nil {
			return nil, fmt.Errorf("listing objects of kind %s from the watch: %w", kind.Kind, err)
		}
		for i := range list.Items {
			found = append(found, &list.Items[i])
		}
	}
	return found, ctx.Err()
}

// Behind reports whether the watch of kind has yet to reach resourceVersion.
func (o *Objects) Behind(kind schema.GroupVersionKind, resourceVersion string) bool {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	watch, ok := o.kinds[kind]
	if !ok {
		return false
	}
	// controller-runtime hides it, but its informers are client-go's.
	informer, ok := watch.informer.(interface{ LastSyncResourceVersion() string })
	return ok && resourceversion.Older(informer.LastSyncResourceVersion(), resourceVersion)
}

// use registers component as a user of kinds and starts missing watches. The second map holds the start errors.
func (o *Objects) use(
	ctx context.Context, component types.NamespacedName, kinds []schema.GroupVersionKind,
) (map[schema.GroupVersionKind]*watch, map[schema.GroupVersionKind]error) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	watches, failed := map[schema.GroupVersionKind]*watch{}, map[schema.GroupVersionKind]error{}
	for _, kind := range kinds {
		watch, err := o.start(ctx, kind)
		if err != nil {
			failed[kind] = &UnwatchedError{Kind: kind, Err: err}
			continue
		}
		watch.users[component] = true
		watches[kind] = watch
	}
	unused := slices.DeleteFunc(slices.Clone(o.uses[component]), func(kind schema.GroupVersionKind) bool {
		return slices.Contains(kinds, kind)
	})
	o.uses[component] = kinds
	o.release(ctx, component, unused)
	return watches, failed
}

func (o *Objects) start(ctx context.Context, kind schema.GroupVersionKind) (*watch, error) {
	if found, ok := o.kinds[kind]; ok {
		return found, nil
	}
	informer, err := o.cache.GetInformer(ctx, emptyObject(kind), cache.BlockUntilSynced(false))
	if err != nil {
		return nil, err
	}
	handler, err := informer.AddEventHandler(o.wake)
	if err != nil {
		return nil, err
	}
	started := &watch{
		informer: informer,
		handler:  handler,
		deadline: time.Now().Add(syncTimeout),
		users:    map[types.NamespacedName]bool{},
	}
	o.kinds[kind] = started
	return started, nil
}

// release stops the watches whose last user was component.
func (o *Objects) release(ctx context.Context, component types.NamespacedName, kinds []schema.GroupVersionKind) {
	for _, kind := range kinds {
		watch, ok := o.kinds[kind]
		if !ok {
			continue
		}
		delete(watch.users, component)
		if len(watch.users) > 0 {
			continue
		}
		o.stopWatch(ctx, kind)
	}
}

// stopWatch removes the informer of kind. The caller must hold the mutex.
func (o *Objects) stopWatch(ctx context.Context, kind schema.GroupVersionKind) {
	delete(o.kinds, kind)
	// RemoveInformer fails only for an invalid kind, and this kind had an informer.
	_ = o.cache.RemoveInformer(ctx, emptyObject(kind))
}

func emptyObject(kind schema.GroupVersionKind) *unstructured.Unstructured {
	obj := &unstructured.Unstructured{}
	obj.SetGroupVersionKind(kind)
	return obj
}
