package addon

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	clusterv1 "open-cluster-management.io/api/cluster/v1"
	workv1 "open-cluster-management.io/api/work/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/dispatch/ocm"
	"wheelwright.dev/wheelwright/internal/component/teardown"
	"wheelwright.dev/wheelwright/shared/condition"
)

// OnDisableAnnotation on a ManagedClusterAddOn selects what happens to the cluster's deliveries when the addon is
// disabled. Without it, disabling waits until the cluster has no deliveries: a typo must not delete a fleet's
// workloads.
const OnDisableAnnotation = "core.wheelwright.dev/on-disable"

// Values of OnDisableAnnotation.
const (
	// OnDisableDelete deletes everything that is delivered to the cluster.
	OnDisableDelete = "delete"
	// OnDisableOrphan leaves the deliveries and the agent on the cluster. The agent then runs standalone.
	OnDisableOrphan = "orphan"
)

const (
	// agentKeptMessage is reported until the cluster acknowledges that the agent's works are orphaned.
	agentKeptMessage = "the agent is kept, because the cluster has, or may have, Components that the hub does not deliver"
	// orphanPollInterval is how often that is checked. The agent's works are not in the hub's cache, so they trigger no
	// events.
	orphanPollInterval = 10 * time.Second
)

// Departure holds a finalizer on a ManagedClusterAddOn until all deliveries to its cluster are confirmed gone. The
// agent deletes their objects, so it must be removed last.
type Departure struct {
	hubClient client.Client
	hubReader client.Reader // reads live
	works     *ocm.Dispatcher
}

// Reconcile adds the finalizer to a cluster's addon, or drains the cluster if the addon is being deleted.
func (d *Departure) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	addon := &addonv1alpha1.ManagedClusterAddOn{}
	if err := d.hubClient.Get(ctx, request.NamespacedName, addon); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if addon.DeletionTimestamp.IsZero() {
		return ctrl.Result{}, d.patchFinalizer(ctx, addon, controllerutil.AddFinalizer)
	}
	if !controllerutil.ContainsFinalizer(addon, dispatch.AddonFinalizer) {
		return ctrl.Result{}, nil
	}
	waitingFor, err := d.drain(ctx, addon)
	if err != nil {
		return ctrl.Result{}, err
	}
	if waitingFor == agentKeptMessage {
		return ctrl.Result{RequeueAfter: orphanPollInterval}, d.reportWaiting(ctx, addon, waitingFor)
	}
	if waitingFor != "" {
		return ctrl.Result{}, d.reportWaiting(ctx, addon, waitingFor)
	}
	return ctrl.Result{}, d.patchFinalizer(ctx, addon, controllerutil.RemoveFinalizer)
}

// drain removes the deliveries from a cluster. It returns what it is waiting for, or "" when done.
func (d *Departure) drain(ctx context.Context, addon *addonv1alpha1.ManagedClusterAddOn) (string, error) {
	// 1. Nothing can be removed from a cluster that is gone, or that is detached and unreachable.
	cluster, err := d.cluster(ctx, addon.Namespace)
	if cluster == nil || err != nil {
		return "", err
	}
	detached := !cluster.DeletionTimestamp.IsZero()
	if detached && !meta.IsStatusConditionTrue(cluster.Status.Conditions, clusterv1.ManagedClusterConditionAvailable) {
		return "", nil
	}
	// 2. Deliveries are removed by their owners, or according to the annotation.
	delivered, err := d.works.OnCluster(ctx, addon.Namespace, dispatch.KindObject)
	if err != nil {
		return "", err
	}
	if len(delivered) > 0 {
		policy := addon.Annotations[OnDisableAnnotation]
		if detached && policy == "" {
			policy = OnDisableDelete
		}
		policy, delivered = secretsLast(policy, delivered)
		return d.withdraw(ctx, policy, delivered)
	}
	// 3. Any remaining Components need the agent.
	return d.releaseAgent(ctx, addon)
}

// secretsLast returns the policy and the works to apply it to now. Secrets from the hub are deleted after the
// Components that may need them, or orphaned with them.
func secretsLast(policy string, delivered []dispatch.Work) (string, []dispatch.Work) {
	others := slices.DeleteFunc(slices.Clone(delivered), func(work dispatch.Work) bool { return work.Owner.Kind == dispatch.SecretOwner })
	switch {
	case policy == OnDisableOrphan:
		return policy, delivered
	case len(others) == 0:
		return OnDisableDelete, delivered
	}
	return policy, others
}

// releaseAgent allows the agent's removal from a cluster without deliveries, or orphans it if Components remain. Only
// the agent knows whether any do, so it is queried; its answer triggers a reconcile. A dead agent does not recover,
// because addon-framework ignores an addon that is being deleted.
func (d *Departure) releaseAgent(ctx context.Context, addon *addonv1alpha1.ManagedClusterAddOn) (string, error) {
	unused, err := d.works.IsUnused(ctx, addon)
	if err != nil || unused.State == dispatch.Healthy {
		return "", err
	}
	isDead := unused.Reason == dispatch.ReasonAddonUnavailable
	if unused.State == dispatch.Unknown && !(isDead && addon.Annotations[OnDisableAnnotation] == OnDisableOrphan) {
		waitingFor := "the agent has not reported yet whether Components are left on the cluster: " + unused.Message
		if isDead {
			waitingFor += fmt.Sprintf("; to leave them and the agent there without its report, annotate this ManagedClusterAddOn with %s=%s",
				OnDisableAnnotation, OnDisableOrphan)
		}
		return waitingFor, nil
	}
	if orphaned, err := d.orphanAgent(ctx, addon); !orphaned || err != nil {
		return agentKeptMessage, err
	}
	return "", nil
}

// cluster returns the ManagedCluster, or nil if it is gone.
func (d *Departure) cluster(ctx context.Context, name string) (*clusterv1.ManagedCluster, error) {
	cluster := &clusterv1.ManagedCluster{}
	err := d.hubClient.Get(ctx, types.NamespacedName{Name: name}, cluster)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading ManagedCluster %s: %w", name, err)
	}
	return cluster, nil
}

func (d *Departure) withdraw(ctx context.Context, policy string, works []dispatch.Work) (string, error) {
	switch policy {
	case OnDisableDelete:
		return "deleting " + condition.Count(len(works), "object") + " from the cluster", d.deleteWorks(ctx, works)
	case OnDisableOrphan:
		return "releasing " + condition.Count(len(works), "object") + " on the cluster without deletion", d.orphanWorks(ctx, works)
	}
	return fmt.Sprintf("the cluster still has deliveries of %s: remove it from their placement, or annotate this ManagedClusterAddOn with %s=%s or =%s",
		ownersOf(works), OnDisableAnnotation, OnDisableDelete, OnDisableOrphan), nil
}

// ownersOf formats up to ten owners of works.
func ownersOf(works []dispatch.Work) string {
	const limit = 10
	names := map[string]struct{}{}
	for _, work := range works {
		names[fmt.Sprintf("%s %s/%s", work.Owner.Kind, work.Owner.Namespace, work.Owner.Name)] = struct{}{}
	}
	sorted := slices.Sorted(maps.Keys(names))
	list := strings.Join(sorted[:min(len(sorted), limit)], ", ")
	if len(sorted) > limit {
		list += fmt.Sprintf(" and %d more", len(sorted)-limit)
	}
	return list
}

// deleteWorks deletes works with their objects, dependents first. Each completed deletion triggers a reconcile.
func (d *Departure) deleteWorks(ctx context.Context, works []dispatch.Work) error {
	for _, work := range teardown.All(works, nil) {
		if err := d.works.Withdraw(ctx, work); err != nil {
			return err
		}
	}
	return nil
}

// orphanWorks deletes works without their objects, once the cluster has acknowledged the orphan policy.
func (d *Departure) orphanWorks(ctx context.Context, works []dispatch.Work) error {
	for _, work := range works {
		acknowledged, err := d.works.Orphan(ctx, types.NamespacedName{Namespace: work.Cluster, Name: work.Name})
		if err != nil {
			return err
		}
		if acknowledged {
			if err := d.works.Withdraw(ctx, work); err != nil {
				return err
			}
		}
	}
	return nil
}

// orphanAgent sets the orphan policy on the agent's works, and reports whether the cluster has acknowledged it.
func (d *Departure) orphanAgent(ctx context.Context, addon *addonv1alpha1.ManagedClusterAddOn) (bool, error) {
	works := &workv1.ManifestWorkList{}
	err := d.hubReader.List(ctx, works, client.InNamespace(addon.Namespace), client.MatchingLabels{addonv1alpha1.AddonLabelKey: addon.Name})
	if err != nil {
		return false, fmt.Errorf("listing the works that installed the agent on cluster %s: %w", addon.Namespace, err)
	}
	all := true
	for i := range works.Items {
		acknowledged, err := d.works.Orphan(ctx, client.ObjectKeyFromObject(&works.Items[i]))
		if err != nil {
			return false, err
		}
		all = all && acknowledged
	}
	return all, nil
}

func (d *Departure) patchFinalizer(
	ctx context.Context, addon *addonv1alpha1.ManagedClusterAddOn, change func(client.Object, string) bool,
) error {
	before := addon.DeepCopy()
	if !change(addon, dispatch.AddonFinalizer) {
		return nil
	}
	err := d.hubClient.Patch(ctx, addon, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("patching the finalizers of ManagedClusterAddOn %s/%s: %w", addon.Namespace, addon.Name, err)
	}
	return nil
}

// reportWaiting records in the Cleared condition what disabling is waiting for.
func (d *Departure) reportWaiting(ctx context.Context, addon *addonv1alpha1.ManagedClusterAddOn, waitingFor string) error {
	before := addon.DeepCopy()
	changed := meta.SetStatusCondition(&addon.Status.Conditions, metav1.Condition{
		Type: condition.Cleared, Status: metav1.ConditionFalse, Reason: condition.ReasonDeleting,
		Message: condition.Message("Not disabled yet: " + waitingFor + "."),
	})
	if !changed {
		return nil
	}
	err := d.hubClient.Status().Patch(ctx, addon, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("writing the status of ManagedClusterAddOn %s/%s: %w", addon.Namespace, addon.Name, err)
	}
	return nil
}
