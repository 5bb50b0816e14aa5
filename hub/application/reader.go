package application

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// reader reads from the cache, and falls back to a live read if an object is not found.
type reader struct {
	cached, live client.Reader
	// healthRules are the hub's current rules, which only the controller knows.
	healthRules []corev1alpha1.HealthRule
}

// get reads an object that the hub or a user may have just created.
func (r reader) get(ctx context.Context, key client.ObjectKey, object client.Object) error {
	err := r.cached.Get(ctx, key, object)
	if apierrors.IsNotFound(err) {
		err = r.live.Get(ctx, key, object)
	}
	return err
}
