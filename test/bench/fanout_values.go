package main

import (
	"context"

	"k8s.io/apimachinery/pkg/runtime"

	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
)

// fanOutValues is like fanOut with a different value per cluster, so that each variant is validated, built and stored.
func (h *largeHub) fanOutValues(ctx context.Context) ([]record, error) {
	took, floor, err := h.timeFanOuts(ctx, func(name string) *corev1alpha1.Application {
		app := fleetApplication("own-" + name)
		app.Spec.Components[0].Properties = &runtime.RawExtension{
			Raw: []byte(`{"image":"registry.example/web:1","config":{"host":{"fromCluster":{"template":"shop.${name}.example.com"}}}}`),
		}
		return app
	})
	if err != nil {
		return nil, err
	}
	return []record{measured("fanout-1000-values", took, "ms").withFloor(floor, "creating the same works with the same concurrency").atMostTimes(1.5)}, nil
}
