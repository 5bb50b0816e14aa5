package agent

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	ctrlmetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"wheelwright.dev/wheelwright/internal/platform/metrics"
	"wheelwright.dev/wheelwright/internal/platform/version"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// scrapeTimeout bounds the wait for the cache to sync.
const scrapeTimeout = 5 * time.Second

// serveMetrics exports the agent's metrics while it is the leader.
func serveMetrics(cache client.Reader) manager.RunnableFunc {
	return func(ctx context.Context) error {
		return metrics.Agent.Serve(ctx, ctrlmetrics.Registry, func(report metrics.Report) error {
			ctx, cancel := context.WithTimeout(ctx, scrapeTimeout)
			defer cancel()
			components := &corev1alpha1.ComponentList{}
			if err := cache.List(ctx, components, client.UnsafeDisableDeepCopy); err != nil {
				return fmt.Errorf("listing Components: %w", err)
			}
			report(metrics.AgentLeader, 1, version.Version)
			for state, count := range countComponents(components.Items) {
				report(metrics.Components, count, state)
			}
			return nil
		})
	}
}

func countComponents(components []corev1alpha1.Component) map[string]float64 {
	counts := map[string]float64{condition.Ready: 0, condition.Progressing: 0, condition.Stalled: 0, condition.ReasonDeleting: 0}
	for i := range components {
		switch component := &components[i]; {
		case component.DeletionTimestamp != nil:
			counts[condition.ReasonDeleting]++
		case component.Status.ObservedGeneration != component.Generation:
			counts[condition.Progressing]++
		case meta.IsStatusConditionTrue(component.Status.Conditions, condition.Ready):
			counts[condition.Ready]++
		case meta.IsStatusConditionTrue(component.Status.Conditions, condition.Stalled):
			counts[condition.Stalled]++
		default:
			counts[condition.Progressing]++
		}
	}
	return counts
}
