package delivery

import (
	"context"

	"wheelwright.dev/wheelwright/internal/component/ignore"
)

// Ignored finds the fields of the Component's objects that others own. The result stays valid after the pass.
func (d *Delivery) Ignored() ignore.Fields {
	fields := ignore.Fields{Rules: d.component.Spec.IgnoreFields}
	if index, component := d.Autoscalers, d.name(); index != nil {
		fields.IsAutoscaled = func(ctx context.Context, workload ignore.Workload) (bool, error) {
			return index.IsAutoscaled(ctx, component, workload)
		}
	}
	return fields
}
