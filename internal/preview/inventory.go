package preview

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Inventory renders the objects of an Application for its clusters. The report describes a first install, so every
// object shows as created.
func (d *Differ) Inventory(ctx context.Context, hubClient client.Client, app *corev1alpha1.Application) (*Report, error) {
	r := d.begin(hubClient)
	return r.finish(ctx, r.diffEdits(ctx, []edit{{next: app.DeepCopy()}}, Group{}))
}
