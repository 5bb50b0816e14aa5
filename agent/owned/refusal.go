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

// UnwatchedError says that the agent cannot watch a kind, so that it cannot keep objects of that kind as they are rendered.
type UnwatchedError struct {
	Kind schema.GroupVersionKind
	Err  error
}

// Error leaves out what the API server says of a missing right: the sentence names the right, and who is to get it.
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

// enoughRefusals in a row are believed. An API server that has just started refuses requests that it allows a moment later.
const enoughRefusals = 3

// refusals are those in a row of the list or watch of a kind, or of an object. They are safe for concurrent use.
type refusals struct {
	mutex sync.Mutex
	count int
	last  error
	// seen is how far the watch had come. Where it comes further, it was allowed in between.
	seen string
}

// note takes in why a list or watch ended that had come to the resource version seen.
func (r *refusals) note(err error, seen string) {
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

// err is why watching is not allowed, or nil while that is not certain.
func (r *refusals) err() error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.count < enoughRefusals {
		return nil
	}
	return r.last
}

// watchFailed notes that a list or watch of a kind has failed. One that is not allowed any more shows for ever what it saw last, so that it
// is given up: the next pass over each Component that uses it begins another one, and is told what is missing.
func (o *Objects) watchFailed(ctx context.Context, reflector *toolscache.Reflector, err error) {
	toolscache.DefaultWatchErrorHandler(ctx, reflector, err)
	o.mutex.Lock()
	defer o.mutex.Unlock()
	for kind, watch := range o.kinds {
		if kind.String() != reflector.TypeDescription() {
			continue
		}
		watch.refusals.note(err, reflector.LastSyncResourceVersion())
		if watch.refusals.err() != nil && watch.handler.HasSynced() {
			o.end(ctx, kind)
			o.wake.enqueue(slices.Collect(maps.Keys(watch.users))...)
		}
	}
}

// watchFailed is that of Objects, for the watch over one object.
func (o *observed) watchFailed(watched reference) toolscache.WatchErrorHandlerWithContext {
	return func(ctx context.Context, reflector *toolscache.Reflector, err error) {
		toolscache.DefaultWatchErrorHandler(ctx, reflector, err)
		o.mutex.Lock()
		defer o.mutex.Unlock()
		watch, ok := o.watches[watched]
		if !ok {
			return
		}
		watch.refusals.note(err, reflector.LastSyncResourceVersion())
		if watch.refusals.err() != nil && watch.handler.HasSynced() {
			o.end(watched)
			o.wake.enqueue(slices.Collect(maps.Keys(watch.users))...)
		}
	}
}
