package application

import (
	"context"
	"errors"
	"reflect"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/hub/internal/variants"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Refreshed is a component as its clusters get it now, and as they would with the hub's definitions.
type Refreshed struct {
	Name      string
	Now, Then *corev1alpha1.Component
}

// Refresh previews the effect of setting spec.refreshTime. The reader must serve definitions and the Application's
// ControllerRevisions.
func Refresh(ctx context.Context, hubReader client.Reader, app *corev1alpha1.Application) ([]Refreshed, error) {
	hub := reader{cached: hubReader, live: hubReader}
	app, problems := variants.WithParameters(app)
	app = variants.WithAllTraits(app)
	locked, invalid, err := hub.loadDefinitions(ctx, app, locksOf(app.Status))
	if err != nil {
		return nil, err
	}
	problems = append(problems, invalid...)
	latest, invalid, err := hub.loadDefinitions(ctx, app, locks{})
	if err != nil {
		return nil, err
	}
	if problems = append(problems, invalid...); len(problems) > 0 {
		return nil, errors.New(variants.Summarize(problems).Message)
	}
	var changed []Refreshed
	for _, component := range app.Spec.Components {
		before, after := locked[component.Name].Snapshot(component), latest[component.Name].Snapshot(component)
		if !reflect.DeepEqual(before, after) {
			changed = append(changed, Refreshed{component.Name, variants.NewComponent(app, component, before), variants.NewComponent(app, component, after)})
		}
	}
	return changed, nil
}
