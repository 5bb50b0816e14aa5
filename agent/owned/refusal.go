package owned

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	toolscache "k8s.io/client-go/tools/cache"

	"wheelwright.dev/wheelwright/internal/component/permission"
)

// UnwatchedError indicates that the agent cannot watch a kind, and so cannot correct drift of its objects.
type UnwatchedError struct {
	Kind schema.GroupVersionKind
	Err  error
}

// Error replaces the API server's Forbidden message with one that names the missing permission and the account that
// needs it.
func (e *UnwatchedError) Error() string {
	kind := e.Kind.GroupKind()
	switch {
	case apierrors.IsForbidden(e.Err):
		resource := ""
		if status := apierrors.APIStatus(nil); errors.As(e.Err, &status) && status.Status().Details != nil {
			resource = status.Status().Details.Kind // which is the resource in a Forbidden status
		}
		return permission.Unwatched(kind, resource)
	case apierrors.IsMethodNotSupported(e.Err):
		return fmt.Sprintf("%s does not support list and watch, so the agent cannot detect drift of its objects: remove the output", kind)
	}
	return fmt.Sprintf("%s cannot be watched: %v", kind, e.Err)
}

// refusalThreshold is the number of consecutive refusals that count as persistent. An API server that has just started
// briefly denies authorized requests.
const refusalThreshold = 3

// refusals counts consecutive denied list or watch requests of one informer. It is safe for concurrent use.
type refusals struct {
	mutex sync.Mutex
	count int
	last  error
	// seen is the last synced resource version. If it advances, a request has succeeded in between.
	seen string
}

// record registers a list or watch error at resource version seen.
func (r *refusals) record(err error, seen string) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	// The mapper remembers kinds whose CRD was deleted. Waiting for their first list would delay applying that CRD again.
	unserved := seen == "" && apierrors.IsNotFound(err)
	refused := apierrors.IsForbidden(err) || apierrors.IsMethodNotSupported(err) || unserved
	if !refused || seen != r.seen {
		r.count, r.last, r.seen = 0, nil, seen
	}
	if refused {
		r.count++
		r.last = err
	}
}

// err returns the last refusal once the threshold is reached, and otherwise nil.
func (r *refusals) err() error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.count < refusalThreshold {
		return nil
	}
	return r.last
}

// watchFailed records a failed list or watch. A synced informer that lost its permission would serve stale data
// forever, so it is stopped. The next reconcile of each user restarts it and reports the missing permission.
func (o *Objects) watchFailed(ctx context.Context, reflector *toolscache.Reflector, err error) {
	toolscache.DefaultWatchErrorHandler(ctx, reflector, err)
	o.mutex.Lock()
	defer o.mutex.Unlock()
	for kind, watch := range o.kinds {
		if kind.String() != reflector.TypeDescription() {
			continue
		}
		watch.refusals.record(err, reflector.LastSyncResourceVersion())
		if watch.refusals.err() != nil && watch.handler.HasSynced() {
			o.stopWatch(ctx, kind)
			o.wake.enqueue(slices.Collect(maps.Keys(watch.users))...)
		}
	}
}

// watchFailed is the equivalent of Objects.watchFailed for a single object.
func (o *observed) watchFailed(watched reference) toolscache.WatchErrorHandlerWithContext {
	return func(ctx context.Context, reflector *toolscache.Reflector, err error) {
		toolscache.DefaultWatchErrorHandler(ctx, reflector, err)
		o.mutex.Lock()
		defer o.mutex.Unlock()
		watch, ok := o.watches[watched]
		if !ok {
			return
		}
		watch.refusals.record(err, reflector.LastSyncResourceVersion())
		if watch.refusals.err() != nil && watch.handler.HasSynced() {
			o.stopWatch(watched)
			o.wake.enqueue(slices.Collect(maps.Keys(watch.users))...)
		}
	}
}
