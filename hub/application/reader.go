package application

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// reader reads the hub from a cache, and past it what the cache does not have.
type reader struct {
	cached, live client.Reader
	// healthRules are the hub's current ones, which only its controller knows.
	healthRules []corev1alpha1.HealthRule
}

// get reads an object that may have been created a moment ago, by the hub itself or by a person.
func (r reader) get(ctx context.Context, key client.ObjectKey, object client.Object) error {
	err := r.cached.Get(ctx, key, object)
	if apierrors.IsNotFound(err) {
		err = r.live.Get(ctx, key, object)
	}
	return err
}
