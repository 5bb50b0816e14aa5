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

// OnDisableAnnotation of a ManagedClusterAddOn says what becomes of what is delivered to its cluster when the addon is disabled.
// Without it, disabling waits until nothing is delivered there any more: a typo must not delete a fleet's workloads.
const OnDisableAnnotation = "core.wheelwright.dev/on-disable"

// Values of OnDisableAnnotation.
const (
	// OnDisableDelete deletes everything that is delivered to the cluster.
	OnDisableDelete = "delete"
	// OnDisableOrphan leaves it there, with the agent, which goes on as on a cluster without a hub.
	OnDisableOrphan = "orphan"
)

const (
	// agentStays is what disabling waits for until the cluster knows that the agent is to be left there.
	agentStays = "the agent is kept, because the cluster has, or may have, Components that the hub does not deliver"
	// lookAgain is when to see whether it does: the works that installed the agent are not in the hub's cache, and have no events.
	lookAgain = 10 * time.Second
)

// Departure keeps a ManagedClusterAddOn until all that was delivered to its cluster is confirmed gone: the agent is what takes it
// down, so the agent leaves last.
type Departure struct {
	hubClient client.Client
	hubReader client.Reader // reads live
	works     *ocm.Dispatcher
}

// Reconcile lets the addon of one cluster come, or go as far as it can now.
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
	waits, err := d.clear(ctx, addon)
	if err != nil {
		return ctrl.Result{}, err
	}
	if waits == agentStays {
		return ctrl.Result{RequeueAfter: lookAgain}, d.tell(ctx, addon, waits)
	}
	if waits != "" {
		return ctrl.Result{}, d.tell(ctx, addon, waits)
	}
	return ctrl.Result{}, d.patchFinalizer(ctx, addon, controllerutil.RemoveFinalizer)
}

// clear takes what is delivered from a cluster, and says what it waits for, or "".
func (d *Departure) clear(ctx context.Context, addon *addonv1alpha1.ManagedClusterAddOn) (string, error) {
	// 1. A cluster that left takes everything with it, and so does one that is taken out of the fleet and cannot be reached.
	cluster, err := d.cluster(ctx, addon.Namespace)
	if cluster == nil || err != nil {
		return "", err
	}
	detached := !cluster.DeletionTimestamp.IsZero()
	if detached && !meta.IsStatusConditionTrue(cluster.Status.Conditions, clusterv1.ManagedClusterConditionAvailable) {
		return "", nil
	}
	// 2. What is delivered goes: by those who deliver it, or by what the annotation says.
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
	// 3. Components that are left there need the agent.
	return d.dismiss(ctx, addon)
}

// secretsLast returns the policy and the works to apply it to now. Secrets from the hub leave after the Components that may need them,
// whoever removes those, or stay with them.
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

// dismiss lets the agent go from a cluster to which nothing is delivered, or leaves it there with the Components that it works for. Only it can
// tell whether there are any, in answer to a question whose work is an event. One that is dead stays so, because addon-framework does not
// touch an addon that is being deleted.
func (d *Departure) dismiss(ctx context.Context, addon *addonv1alpha1.ManagedClusterAddOn) (string, error) {
	unused, err := d.works.IsUnused(ctx, addon)
	if err != nil || unused.State == dispatch.Healthy {
		return "", err
	}
	isDead := unused.Reason == dispatch.ReasonAddonUnavailable
	if unused.State == dispatch.Unknown && !(isDead && addon.Annotations[OnDisableAnnotation] == OnDisableOrphan) {
		waits := "the agent has not reported yet whether Components are left on the cluster: " + unused.Message
		if isDead {
			waits += fmt.Sprintf("; to leave them and the agent there without its report, annotate this ManagedClusterAddOn with %s=%s",
				OnDisableAnnotation, OnDisableOrphan)
		}
		return waits, nil
	}
	if left, err := d.leaveAgent(ctx, addon); !left || err != nil {
		return agentStays, err
	}
	return "", nil
}

// cluster is nil when it is not joined any more.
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
		return "deleting " + condition.Count(len(works), "object") + " from the cluster", d.drop(ctx, works)
	case OnDisableOrphan:
		return "releasing " + condition.Count(len(works), "object") + " on the cluster without deletion", d.letGo(ctx, works)
	}
	return fmt.Sprintf("the cluster still has deliveries of %s: remove it from their placement, or annotate this ManagedClusterAddOn with %s=%s or =%s",
		ownersOf(works), OnDisableAnnotation, OnDisableDelete, OnDisableOrphan), nil
}

// ownersOf names those that deliver works, at most ten of them.
func ownersOf(works []dispatch.Work) string {
	const most = 10
	names := map[string]struct{}{}
	for _, work := range works {
		names[fmt.Sprintf("%s %s/%s", work.Owner.Kind, work.Owner.Namespace, work.Owner.Name)] = struct{}{}
	}
	sorted := slices.Sorted(maps.Keys(names))
	list := strings.Join(sorted[:min(len(sorted), most)], ", ")
	if len(sorted) > most {
		list += fmt.Sprintf(" and %d more", len(sorted)-most)
	}
	return list
}

// drop deletes works with their objects, the dependents first. The end of each is an event.
func (d *Departure) drop(ctx context.Context, works []dispatch.Work) error {
	for _, work := range teardown.All(works, nil) {
		if err := d.works.Withdraw(ctx, work); err != nil {
			return err
		}
	}
	return nil
}

// letGo deletes works without their objects, as soon as the cluster knows that those are to stay.
func (d *Departure) letGo(ctx context.Context, works []dispatch.Work) error {
	for _, work := range works {
		known, err := d.works.Orphan(ctx, types.NamespacedName{Namespace: work.Cluster, Name: work.Name})
		if err != nil {
			return err
		}
		if known {
			if err := d.works.Withdraw(ctx, work); err != nil {
				return err
			}
		}
	}
	return nil
}

// leaveAgent makes the works that brought the agent leave it there, and tells whether the cluster knows that.
func (d *Departure) leaveAgent(ctx context.Context, addon *addonv1alpha1.ManagedClusterAddOn) (bool, error) {
	works := &workv1.ManifestWorkList{}
	err := d.hubReader.List(ctx, works, client.InNamespace(addon.Namespace), client.MatchingLabels{addonv1alpha1.AddonLabelKey: addon.Name})
	if err != nil {
		return false, fmt.Errorf("listing the works that installed the agent on cluster %s: %w", addon.Namespace, err)
	}
	all := true
	for i := range works.Items {
		known, err := d.works.Orphan(ctx, client.ObjectKeyFromObject(&works.Items[i]))
		if err != nil {
			return false, err
		}
		all = all && known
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

// tell says in a condition what disabling waits for.
func (d *Departure) tell(ctx context.Context, addon *addonv1alpha1.ManagedClusterAddOn, waits string) error {
	before := addon.DeepCopy()
	changed := meta.SetStatusCondition(&addon.Status.Conditions, metav1.Condition{
		Type: condition.Cleared, Status: metav1.ConditionFalse, Reason: condition.ReasonDeleting,
		Message: condition.Message("Not disabled yet: " + waits + "."),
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
