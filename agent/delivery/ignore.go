package delivery

import (
	"context"

	"wheelwright.dev/wheelwright/internal/component/ignore"
)

// Ignored returns the fields of the Component's objects that other writers own. The result stays valid after the
// reconcile.
func (d *Delivery) Ignored() ignore.Fields {
	fields := ignore.Fields{Rules: d.component.Spec.IgnoreFields}
	if index, component := d.Autoscalers, d.name(); index != nil {
		fields.IsAutoscaled = func(ctx context.Context, workload ignore.Workload) (bool, error) {
			return index.IsAutoscaled(ctx, component, workload)
		}
	}
	return fields
}
