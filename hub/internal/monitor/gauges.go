package monitor

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/hub/internal/state"
	"wheelwright.dev/wheelwright/internal/platform/metrics"
	"wheelwright.dev/wheelwright/internal/platform/version"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	packagev1alpha1 "wheelwright.dev/wheelwright/shared/api/package/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

// endedOrderLifetime is how long every ended order is reported, so that a scrape sees a rollback even if the next order follows immediately.
const endedOrderLifetime = 3 * time.Minute

// Sources provides the fetch state of Spaces that follow git. It is not in their status, because an unchanged
// repository causes no write.
type Sources struct {
	LastFetch func(space types.NamespacedName) (time.Time, bool)
	Interval  func(*changev1alpha1.GitSource) time.Duration
}

// inventory shares its objects with the cache. They must not be changed.
type inventory struct {
	apps      corev1alpha1.ApplicationList
	spaces    changev1alpha1.SpaceList
	orders    changev1alpha1.ChangeOrderList
	revisions packagev1alpha1.PackageRevisionList
	clusters  clusterv1.ManagedClusterList
	addons    addonv1alpha1.ManagedClusterAddOnList
}

func list(ctx context.Context, cache client.Reader) (*inventory, error) {
	found := &inventory{}
	for _, list := range []client.ObjectList{&found.apps, &found.spaces, &found.orders, &found.revisions, &found.clusters, &found.addons} {
		if err := cache.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
			return nil, fmt.Errorf("reading %T from the cache: %w", list, err)
		}
	}
	return found, nil
}

func (in *inventory) report(report metrics.Report, sources Sources, now time.Time) {
	report(metrics.HubLeader, 1, version.Version)
	for i := range in.apps.Items {
		reportApplication(report, &in.apps.Items[i])
	}
	for i := range in.spaces.Items {
		reportSpace(report, &in.spaces.Items[i], sources)
	}
	reportOrders(report, in.orders.Items, now)
	reportProposals(report, in.revisions.Items)
	reportClusters(report, in.clusters.Items, in.addons.Items)
}

func reportApplication(report metrics.Report, app *corev1alpha1.Application) {
	report(metrics.ApplicationState, 1, app.Namespace, app.Name, current(state.OfApplication(app), app, app.Status.ObservedGeneration))
	rollout := ptr.Deref(app.Status.Rollout, corev1alpha1.ApplicationRollout{})
	for name, count := range map[string]int32{
		"Healthy": rollout.Healthy, "Progressing": max(rollout.Updated-rollout.Healthy-rollout.Failed, 0), "Failed": rollout.Failed,
		"Waiting": rollout.Waiting, "Offline": rollout.Offline,
	} {
		report(metrics.ApplicationClusters, float64(count), app.Namespace, app.Name, name)
	}
	reportDeletion(report, "Application", app, app.Status.Conditions)
}

func reportSpace(report metrics.Report, space *changev1alpha1.Space, sources Sources) {
	summary := state.OfSpace(space)
	report(metrics.SpaceState, 1, space.Namespace, space.Name, current(summary, space, space.Status.ObservedGeneration))
	reportDeletion(report, "Space", space, space.Status.Conditions)
	if summary.Source.Name != "" {
		report(metrics.SourceState, 1, space.Namespace, space.Name, summary.Source.Name)
	}
	if space.Spec.Git == nil || space.DeletionTimestamp != nil {
		return
	}
	if at, known := sources.LastFetch(client.ObjectKeyFromObject(space)); known {
		report(metrics.SourceLastFetch, float64(at.Unix()), space.Namespace, space.Name)
		report(metrics.SourcePollInterval, sources.Interval(space.Spec.Git).Seconds(), space.Namespace, space.Name)
	}
}

// current does not report an object as Ready on the health of an earlier spec.
func current(summary state.Summary, object client.Object, observed int64) string {
	if summary.Name == state.Ready && observed != object.GetGeneration() {
		return state.Progressing
	}
	return summary.Name
}

func reportDeletion(report metrics.Report, kind string, object client.Object, conditions []metav1.Condition) {
	if object.GetDeletionTimestamp() != nil {
		report(metrics.DeletionWaiting, 1, kind, object.GetNamespace(), object.GetName(), condition.ReasonDeleting)
	} else if removing := meta.FindStatusCondition(conditions, condition.Removing); removing != nil && removing.Reason == condition.ReasonConfirmationRequired {
		report(metrics.DeletionWaiting, 1, kind, object.GetNamespace(), object.GetName(), removing.Reason)
	}
}

// reportOrders leaves out ended orders that have a successor. They accumulate, and a rollback must stop alerting with the next change.
func reportOrders(report metrics.Report, orders []changev1alpha1.ChangeOrder, now time.Time) {
	baseOf := func(order *changev1alpha1.ChangeOrder) types.NamespacedName {
		return types.NamespacedName{Namespace: order.Namespace, Name: order.Spec.Space}
	}
	newest := map[types.NamespacedName]*changev1alpha1.ChangeOrder{}
	for i := range orders {
		order := &orders[i]
		if order.Spec.Automatic && order.Spec.Reverts != "" { // a rollback does not supersede the order that it reverts
			continue
		}
		if other := newest[baseOf(order)]; other == nil || cmp.Or(order.CreationTimestamp.Compare(other.CreationTimestamp.Time),
			cmp.Compare(order.Status.RevisionNumber, other.Status.RevisionNumber), cmp.Compare(order.Name, other.Name)) > 0 {
			newest[baseOf(order)] = order
		}
	}
	for i := range orders {
		order := &orders[i]
		if ended := order.Status.EndTime; ended != nil && now.Sub(ended.Time) > endedOrderLifetime && newest[baseOf(order)] != order {
			continue
		}
		summary := state.OfChangeOrder(order)
		report(metrics.ChangeOrderState, 1, order.Namespace, order.Name, order.Spec.Space, summary.Name)
		if summary.Gate != "" {
			report(metrics.ChangeOrderWaiting, 1, order.Namespace, order.Name, order.Status.Next, summary.Gate)
		}
	}
}

func reportProposals(report metrics.Report, revisions []packagev1alpha1.PackageRevision) {
	counts := map[[3]string]float64{}
	for i := range revisions {
		if revision := &revisions[i]; revision.Status.Lifecycle == packagev1alpha1.Proposed && revision.Labels[changev1alpha1.OrderLabel] == "" {
			counts[[3]string{revision.Namespace, revision.Spec.Repository, revision.Spec.PackageName}]++
		}
	}
	for labels, count := range counts {
		report(metrics.ProposedRevisions, count, labels[:]...)
	}
}

func reportClusters(report metrics.Report, clusters []clusterv1.ManagedCluster, addons []addonv1alpha1.ManagedClusterAddOn) {
	agents := map[string]bool{}
	for i := range addons {
		if addon := &addons[i]; addon.Name == dispatch.AddonName {
			agents[addon.Namespace] = meta.IsStatusConditionTrue(addon.Status.Conditions, addonv1alpha1.ManagedClusterAddOnConditionAvailable)
		}
	}
	counts := map[string]float64{"Ready": 0, "Unavailable": 0, "AgentUnavailable": 0, "NoAgent": 0}
	for i := range clusters {
		switch available, enabled := agents[clusters[i].Name]; {
		case !enabled:
			counts["NoAgent"]++
		case !meta.IsStatusConditionTrue(clusters[i].Status.Conditions, clusterv1.ManagedClusterConditionAvailable):
			counts["Unavailable"]++
		case !available:
			counts["AgentUnavailable"]++
		default:
			counts["Ready"]++
		}
	}
	for name, count := range counts {
		report(metrics.Clusters, count, name)
	}
}
