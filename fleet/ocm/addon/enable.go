package addon

import (
	"cmp"
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	watchtools "k8s.io/client-go/tools/watch"
	"k8s.io/client-go/util/retry"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	addonclient "open-cluster-management.io/api/client/addon/clientset/versioned"
	clusterclient "open-cluster-management.io/api/client/cluster/clientset/versioned"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Enable enables the addon on the clusters without waiting, like `clusteradm addon enable`. The install namespace
// defaults to DefaultNamespace. An addon that is already enabled loses its labels and annotations.
func Enable(ctx context.Context, hubConfig *rest.Config, addon string, clusters []string, namespace string) error {
	clusterClient, err := clusterclient.NewForConfig(hubConfig)
	if err != nil {
		return fmt.Errorf("cannot create a client to enable addon %s: %w", addon, err)
	}
	hubClient, err := addonclient.NewForConfig(hubConfig)
	if err != nil {
		return fmt.Errorf("cannot create a client to enable addon %s: %w", addon, err)
	}
	for _, cluster := range clusters {
		if _, err := clusterClient.ClusterV1().ManagedClusters().Get(ctx, cluster, metav1.GetOptions{}); err != nil {
			return fmt.Errorf("cannot enable addon %s on cluster %s: %w", addon, cluster, err)
		}
	}
	if _, err := hubClient.AddonV1alpha1().ClusterManagementAddOns().Get(ctx, addon, metav1.GetOptions{}); err != nil {
		return fmt.Errorf("cannot enable addon %s, which the hub does not know: %w", addon, err)
	}
	for _, cluster := range clusters {
		// The hub's controllers write the object too.
		err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
			return enable(ctx, hubClient, addon, cluster, cmp.Or(namespace, DefaultNamespace))
		})
		if err != nil {
			return fmt.Errorf("cannot enable addon %s on cluster %s: %w", addon, cluster, err)
		}
	}
	return nil
}

func enable(ctx context.Context, hubClient addonclient.Interface, name, cluster, namespace string) error {
	addons := hubClient.AddonV1alpha1().ManagedClusterAddOns(cluster)
	addon, err := addons.Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		addon = &addonv1alpha1.ManagedClusterAddOn{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: cluster}}
		*installNamespace(addon) = namespace
		_, err = addons.Create(ctx, addon, metav1.CreateOptions{})
		return err
	}
	if err != nil {
		return err
	}
	addon.Labels, addon.Annotations, *installNamespace(addon) = nil, nil, namespace
	_, err = addons.Update(ctx, addon, metav1.UpdateOptions{})
	return err
}

// Disable removes the addon from the clusters without waiting, like `clusteradm addon disable`.
func Disable(ctx context.Context, hubConfig *rest.Config, addon string, clusters []string) error {
	hubClient, err := addonclient.NewForConfig(hubConfig)
	if err != nil {
		return fmt.Errorf("cannot create a client to disable addon %s: %w", addon, err)
	}
	for _, cluster := range clusters {
		err := hubClient.AddonV1alpha1().ManagedClusterAddOns(cluster).Delete(ctx, addon, metav1.DeleteOptions{})
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("cannot disable addon %s on cluster %s: %w", addon, cluster, err)
		}
	}
	return nil
}

// AwaitAvailable waits until the addon is available on a cluster. If ctx is canceled, the error includes its last
// message.
func AwaitAvailable(ctx context.Context, hubConfig *rest.Config, addon, cluster string) error {
	last := "it is not there"
	err := watchUntil(ctx, hubConfig, addon, cluster, nil, func(event watch.Event) (bool, error) {
		found, ok := event.Object.(*addonv1alpha1.ManagedClusterAddOn)
		if !ok {
			return false, nil
		}
		available := meta.FindStatusCondition(found.Status.Conditions, addonv1alpha1.ManagedClusterAddOnConditionAvailable)
		if available != nil {
			last = available.Message
		}
		return available != nil && available.Status == metav1.ConditionTrue, nil
	})
	if err != nil {
		return fmt.Errorf("addon %s is not available on cluster %s: %w; last: %s", addon, cluster, err, last)
	}
	return nil
}

// AwaitGone returns when the addon is gone from a cluster's namespace on the hub.
func AwaitGone(ctx context.Context, hubConfig *rest.Config, addon, cluster string) error {
	isGone := func(store cache.Store) (bool, error) { return len(store.List()) == 0, nil }
	err := watchUntil(ctx, hubConfig, addon, cluster, isGone, func(event watch.Event) (bool, error) { return event.Type == watch.Deleted, nil })
	if err != nil {
		return fmt.Errorf("addon %s is still on cluster %s: %w", addon, cluster, err)
	}
	return nil
}

// watchUntil watches a ManagedClusterAddOn until precondition holds for its initial state, or condition for an event.
func watchUntil(
	ctx context.Context, hubConfig *rest.Config, addon, cluster string, precondition watchtools.PreconditionFunc, condition watchtools.ConditionFunc,
) error {
	hubClient, err := addonclient.NewForConfig(hubConfig)
	if err != nil {
		return err
	}
	list := cache.NewListWatchFromClient(hubClient.AddonV1alpha1().RESTClient(), "managedclusteraddons", cluster,
		fields.OneTermEqualSelector("metadata.name", addon))
	_, err = watchtools.UntilWithSync(ctx, list, &addonv1alpha1.ManagedClusterAddOn{}, precondition, condition)
	return err
}
