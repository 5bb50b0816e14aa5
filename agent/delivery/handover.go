package delivery

import (
	"context"
	"errors"
	"slices"
	"time"

	"wheelwright.dev/wheelwright/agent/apply"
	"wheelwright.dev/wheelwright/agent/object"
	"wheelwright.dev/wheelwright/internal/component/takeover"
)

// staleRecheck is for a source that has changed since it was read. Its event may have come before the Component watched it.
const staleRecheck = time.Second

// awaitTools arranges a reconcile for when a tool that still reconciles one of the objects may have stopped.
func (d *Delivery) awaitTools(ctx context.Context, failures apply.Failures) {
	for _, failure := range failures {
		var active *takeover.ActiveError
		if !errors.As(failure.Err, &active) {
			continue
		}
		d.recheckIn(active.RecheckAfter)
		if active.Source == nil || slices.Contains(d.observed, active.Source.Object) {
			continue
		}
		source := active.Source.Object
		d.observed = append(d.observed, source)
		// If it cannot be watched, the recheck above ends the wait.
		cached, err := d.Watcher.Observe(ctx, d.name(), source.GroupVersionKind(), object.KeyOf(source))
		if err == nil && (cached == nil || cached.GetResourceVersion() != source.GetResourceVersion()) {
			d.recheckIn(staleRecheck)
		}
	}
}
