package invariant

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// rewatchDelay is the delay before a closed watch is restarted.
const rewatchDelay = 100 * time.Millisecond

// Watch checks every Component status on a cluster until finish is called, which returns the violations. It can miss
// versions while the API server is unavailable.
func Watch(ctx context.Context, cluster client.WithWatch) (finish func() error) {
	ctx, cancel := context.WithCancel(ctx)
	seen := &history{revisions: map[types.UID]map[int64]string{}}
	var group sync.WaitGroup
	group.Go(func() {
		for ctx.Err() == nil {
			seen.follow(ctx, cluster)
			select {
			case <-time.After(rewatchDelay):
			case <-ctx.Done():
			}
		}
	})
	return func() error {
		cancel()
		group.Wait()
		return errors.Join(seen.violations...)
	}
}

// history records spec.revision at each generation, and the violations.
type history struct {
	revisions  map[types.UID]map[int64]string
	violations []error
}

func (h *history) follow(ctx context.Context, cluster client.WithWatch) {
	events, err := cluster.Watch(ctx, &corev1alpha1.ComponentList{})
	if err != nil {
		return // the caller retries
	}
	defer events.Stop()
	for event := range events.ResultChan() {
		if component, ok := event.Object.(*corev1alpha1.Component); ok {
			h.check(component)
		}
	}
}

func (h *history) check(component *corev1alpha1.Component) {
	known := h.revisions[component.UID]
	if known == nil {
		known = map[int64]string{}
		h.revisions[component.UID] = known
	}
	known[component.Generation] = component.Spec.Revision
	revision := func(generation int64) string { return known[generation] }
	if _, seen := known[component.Status.ObservedGeneration]; !seen {
		revision = nil // that generation predates the watch
	}
	for _, violation := range OfComponent(component, revision) {
		h.violations = append(h.violations, fmt.Errorf("component %s/%s at resource version %s: %s",
			component.Namespace, component.Name, component.ResourceVersion, violation))
	}
}
