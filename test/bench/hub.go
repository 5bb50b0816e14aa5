package main

import (
	"context"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/watch"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/fleet/pods"
	"wheelwright.dev/wheelwright/internal/platform/capability"
	"wheelwright.dev/wheelwright/test/simulated"
)

// clusters is the number of clusters. They are simulated, so that only the hub's cost is measured.
var clusters = hubSize(1000, 20)

// largeHub is a hub with many clusters.
type largeHub struct {
	*bench
	manager *pods.Deployment
	// idle is the manager's memory in MiB, and started its startup CPU time in seconds, both without clusters.
	idle, started float64
	// storedWithoutApplications is the size of the addon's works, in MiB.
	storedWithoutApplications float64
}

// withAgents runs measurements while simulated agents answer for all clusters.
func withAgents(ctx context.Context, b *bench, stepwise bool, measure func(context.Context, *largeHub)) error {
	agents, err := simulated.NewAgents(b.fleet.Hub().Config)
	if err != nil {
		return err
	}
	agents.Stepwise = stepwise
	ctx, cancel := context.WithCancel(ctx)
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return agents.Run(ctx) })
	measure(ctx, &largeHub{bench: b, manager: b.fleet.Pods(b.fleet.Hub().Name)})
	cancel()
	return group.Wait()
}

// onLargeHub measures the hub manager with many clusters.
func onLargeHub(ctx context.Context, b *bench, r *runner) error {
	return withAgents(ctx, b, true, func(ctx context.Context, hub *largeHub) { r.run(ctx, hub.measurements()) })
}

func (h *largeHub) measurements() []measurement {
	changes := newOrders(h)
	return []measurement{
		{"", "many clusters join", h.join},
		{"peer", "a change in waves, and the same by OCM's ManifestWorkReplicaSet", h.compareWithPeer},
		{"hub", "an Application on all clusters, and its floor", h.fanOut},
		{"values", "an Application with a different value on each cluster, and its floor", h.fanOutValues},
		{"rollout", "a change in waves, and its floor", h.rollOut},
		{"hub", "a health change on one cluster", h.flips},
		{"diff", "wheel diff over all clusters, and listing their works", h.diff},
		{"dashboard", "the dashboard over 100 Applications", h.dashboard},
		{"change", "one ChangeOrder over 100 clusters", changes.measureSingle},
		{"changes", "100 ChangeOrders over 100 clusters each, concurrently", changes.measureConcurrent},
		{"changes", "a restart with 1,000 Spaces", changes.restartWithSpaces},
		{"flap", "a flapping cluster with many Applications", h.flap},
	}
}

// join measures the cost of enabling the addon on all clusters concurrently.
func (h *largeHub) join(ctx context.Context) ([]record, error) {
	if err := awaitIdle(ctx, h.manager); err != nil {
		return nil, err
	}
	var err error
	if h.idle, err = residentOf(h.manager.Pods()[0].Pid); err != nil {
		return nil, err
	}
	if h.started, err = processorTime(h.manager.Pods()[0].Pid); err != nil {
		return nil, err
	}
	names := simulated.Names(clusters)
	capabilities := clusterv1.ManagedClusterClaim{Name: capability.ClaimName, Value: capability.Claim()}
	if err := simulated.JoinWithClaims(ctx, h.hubClient, names, capabilities); err != nil {
		return nil, err
	}
	if err := simulated.EnableAddon(ctx, h.hubClient, names); err != nil {
		return nil, err
	}
	open := map[string]bool{}
	err = awaitAll(ctx, h.hubClient, &addonv1alpha1.ManagedClusterAddOnList{}, "", func(event watch.Event) bool {
		addon, ok := event.Object.(*addonv1alpha1.ManagedClusterAddOn)
		if ok && dispatch.CheckOpen(addon.Namespace, addon) == nil && enabled(addon) {
			open[addon.Namespace] = true
		}
		return len(open) == clusters
	})
	if err != nil {
		return nil, err
	}
	if err := awaitIdle(ctx, h.manager); err != nil {
		return nil, err
	}
	used, err := processorTime(h.manager.Pods()[0].Pid)
	return []record{measured("enable-1000-clusters", used-h.started, "s").withBaseline(h.started, "a start without clusters").atMost(60)}, err
}

// enabled reports whether the agent is installed and available.
func enabled(addon *addonv1alpha1.ManagedClusterAddOn) bool {
	return meta.IsStatusConditionTrue(addon.Status.Conditions, addonv1alpha1.ManagedClusterAddOnManifestApplied) &&
		meta.IsStatusConditionTrue(addon.Status.Conditions, addonv1alpha1.ManagedClusterAddOnConditionAvailable)
}
