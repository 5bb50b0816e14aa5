package events

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/cli/live"
)

// rewatchDelay avoids hammering a server that closes every watch.
const rewatchDelay = time.Second

// Follow streams the existing and new events of a tree until ctx is done, including those of objects created later. It
// never calls show concurrently.
func Follow(ctx context.Context, watcher client.WithWatch, tree *live.Node, show func(Entry) error) error {
	group, ctx := errgroup.WithContext(ctx)
	events := make(chan observedEvent)
	for _, namespace := range namespaces(tree) {
		group.Go(func() error { return (&follower{watcher: watcher, namespace: namespace, events: events}).run(ctx) })
	}
	group.Go(func() error {
		resolver := &lookup{reader: watcher, members: membersOf(tree), visited: map[types.UID]bool{}}
		for {
			select {
			case <-ctx.Done():
				return ctx.Err()
			case item := <-events:
				// Skip lookups for preexisting events, which would be slow in a busy namespace.
				if known := resolver.members.contains(item.event.InvolvedObject); !known && (item.old || !resolver.contains(ctx, item.event.InvolvedObject)) {
					continue
				}
				if err := show(entryOf(&item.event)); err != nil {
					return err
				}
			}
		}
	})
	return group.Wait()
}

// observedEvent is an event from a follower. old is set if it came from the initial list.
type observedEvent struct {
	event corev1.Event
	old   bool
}

// follower follows the events of one namespace.
type follower struct {
	watcher   client.WithWatch
	namespace string
	events    chan<- observedEvent
	// sent holds the last forwarded resource version of each event.
	sent map[types.UID]string
}

// run lists and watches, and starts over when the server closes the watch, as it does every few minutes.
func (f *follower) run(ctx context.Context) error {
	for {
		if err := f.listAndWatch(ctx); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(rewatchDelay):
		}
	}
}

func (f *follower) listAndWatch(ctx context.Context) error {
	listed := &corev1.EventList{}
	if err := f.watcher.List(ctx, listed, client.InNamespace(f.namespace)); err != nil {
		return fmt.Errorf("reading the events of namespace %s: %w", f.namespace, err)
	}
	before := f.sent
	old := before == nil
	f.sent = make(map[types.UID]string, len(listed.Items)) // drops deleted events
	slices.SortStableFunc(listed.Items, func(a, b corev1.Event) int { return entryOf(&a).Time.Compare(entryOf(&b).Time) })
	for _, event := range listed.Items {
		f.sent[event.UID] = before[event.UID]
		if err := f.send(ctx, event, old); err != nil {
			return err
		}
	}
	options := &client.ListOptions{Namespace: f.namespace, Raw: &metav1.ListOptions{ResourceVersion: listed.ResourceVersion}}
	changes, err := f.watcher.Watch(ctx, &corev1.EventList{}, options)
	if err != nil {
		return fmt.Errorf("watching the events of namespace %s: %w", f.namespace, err)
	}
	defer changes.Stop()
	for change := range changes.ResultChan() {
		event, ok := change.Object.(*corev1.Event)
		if !ok {
			return f.watchError(change)
		}
		if change.Type == watch.Deleted {
			continue
		}
		if err := f.send(ctx, *event, false); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// watchError converts an error event. It returns nil for an expired watch, which the next list recovers from.
func (f *follower) watchError(change watch.Event) error {
	err := apierrors.FromObject(change.Object)
	if apierrors.IsResourceExpired(err) || apierrors.IsGone(err) {
		return nil
	}
	return fmt.Errorf("watching the events of namespace %s: %w", f.namespace, err)
}

// send forwards each version of an event once.
func (f *follower) send(ctx context.Context, event corev1.Event, old bool) error {
	if f.sent[event.UID] == event.ResourceVersion {
		return nil
	}
	f.sent[event.UID] = event.ResourceVersion
	select {
	case <-ctx.Done():
		return ctx.Err()
	case f.events <- observedEvent{event: event, old: old}:
		return nil
	}
}
