package ocm

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/types"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/dispatch"
)

// Unreachable returns the feedback for a new delivery to a cluster that is unavailable or accepts no new deliveries. It
// returns nil for other clusters.
func (p *Dispatcher) Unreachable(ctx context.Context, cluster string) (_ *dispatch.Feedback, err error) {
	var source dispatch.Source
	if source.Cluster, err = get(ctx, p.hubClient, types.NamespacedName{Name: cluster}, &clusterv1.ManagedCluster{}); err != nil {
		return nil, fmt.Errorf("reading ManagedCluster %s: %w", cluster, err)
	}
	if source.Addon, err = p.addonOf(ctx, cluster); err != nil {
		return nil, err
	}
	if closed := (*dispatch.ClosedError)(nil); errors.As(dispatch.CheckOpen(cluster, source.Addon), &closed) {
		return &dispatch.Feedback{State: dispatch.Unknown, Reason: closed.Reason, Message: closed.Message}, nil
	}
	if feedback, ok := dispatch.Unavailable(cluster, source); ok {
		return &feedback, nil
	}
	return nil, nil
}
