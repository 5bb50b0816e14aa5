package preview

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// Removal predicts the effect of deleting Applications together.
func (d *Differ) Removal(ctx context.Context, hubClient client.Client, apps []corev1alpha1.Application) (*Report, error) {
	r, edits := d.begin(hubClient), make([]edit, len(apps))
	for i := range apps {
		edits[i].current = apps[i].DeepCopy()
	}
	return r.finish(ctx, r.diffEdits(ctx, edits, Group{}))
}
