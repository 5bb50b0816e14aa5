package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	addonv1alpha1 "open-cluster-management.io/api/addon/v1alpha1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	addonpkg "wheelwright.dev/wheelwright/addon"
	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/fleet/ocm/addon"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
	corev1alpha1 "wheelwright.dev/wheelwright/shared/api/core/v1alpha1"
	"wheelwright.dev/wheelwright/shared/condition"
)

const prodCluster = "prod-eu"

var addonKey = types.NamespacedName{Namespace: prodCluster, Name: dispatch.AddonName}

// keepAddon re-enables the addon for the next test if this one fails.
func keepAddon(t *testing.T) {
	t.Helper()
	t.Cleanup(func() {
		if !t.Failed() {
			return
		}
		current := &addonv1alpha1.ManagedClusterAddOn{}
		err := shared.hubClient.Get(context.WithoutCancel(t.Context()), addonKey, current)
		if client.IgnoreNotFound(err) != nil {
			t.Fatal(err)
		}
		if current.DeletionTimestamp != nil {
			annotateAddon(t, addonpkg.OnDisableDelete)
			awaitAddonGone(t)
		}
		enable(t)
	})
}

func disable(t *testing.T) {
	t.Helper()
	if err := addon.Disable(t.Context(), shared.fleet.Hub().Config, dispatch.AddonName, []string{prodCluster}); err != nil {
		t.Fatal(err)
	}
}

// enable enables the addon like a fleet administrator, and waits until it is available.
func enable(t *testing.T) {
	t.Helper()
	hub := shared.fleet.Hub().Config
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), waitTimeout)
	defer cancel()
	if err := addon.Enable(ctx, hub, dispatch.AddonName, []string{prodCluster}, ""); err != nil {
		t.Fatal(err)
	}
	if err := addon.AwaitAvailable(ctx, hub, dispatch.AddonName, prodCluster); err != nil {
		t.Fatal(err)
	}
}

func annotateAddon(t *testing.T, policy string) {
	t.Helper()
	object := &addonv1alpha1.ManagedClusterAddOn{ObjectMeta: metav1.ObjectMeta{Namespace: prodCluster, Name: dispatch.AddonName}}
	patch := fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, addonpkg.OnDisableAnnotation, policy)
	if err := shared.hubClient.Patch(context.WithoutCancel(t.Context()), object, client.RawPatch(types.MergePatchType, []byte(patch))); err != nil {
		t.Fatal(err)
	}
}

func awaitAddonGone(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), waitTimeout)
	defer cancel()
	if err := addon.AwaitGone(ctx, shared.fleet.Hub().Config, dispatch.AddonName, prodCluster); err != nil {
		t.Fatal(err)
	}
}

// agentLeftovers lists Wheelwright's own objects on the cluster, except for the definition CRDs, which are retained.
func agentLeftovers(ctx context.Context) ([]string, error) {
	var names []string
	for _, kind := range []schema.GroupVersionKind{
		{Group: "apiextensions.k8s.io", Version: "v1", Kind: "CustomResourceDefinition"},
		{Group: "rbac.authorization.k8s.io", Version: "v1", Kind: "ClusterRole"},
		{Group: "rbac.authorization.k8s.io", Version: "v1", Kind: "ClusterRoleBinding"},
		{Group: "rbac.authorization.k8s.io", Version: "v1", Kind: "Role"},
		{Group: "apps", Version: "v1", Kind: "Deployment"},
		{Group: "coordination.k8s.io", Version: "v1", Kind: "Lease"},
		{Group: "cluster.open-cluster-management.io", Version: "v1alpha1", Kind: "ClusterClaim"},
		{Version: "v1", Kind: "ServiceAccount"}, {Version: "v1", Kind: "ConfigMap"}, {Version: "v1", Kind: "Secret"},
	} {
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(kind)
		if err := shared.spokeClients[prodCluster].List(ctx, list); err != nil {
			return nil, err
		}
		for _, object := range list.Items {
			// Skip node Leases, because a node can have any name.
			if strings.Contains(object.Name, "wheelwright") && !strings.HasSuffix(object.Name, "definitions.core.wheelwright.dev") && object.Namespace != corev1.NamespaceNodeLease {
				names = append(names, kind.Kind+" "+object.Name)
			}
		}
	}
	return names, nil
}

// Disabling the addon waits for delivered objects and names their owners. They are removed before the agent, and
// nothing remains. Re-enabling the addon restores everything.
func TestDisableAddonDeletes(t *testing.T) {
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	keepAddon(t)
	app := newApplication(t, namespace, "shop", component("a", typ, web("k", "v")))
	awaitReady(t, app)

	disable(t)
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		current := &addonv1alpha1.ManagedClusterAddOn{}
		if err := shared.hubClient.Get(ctx, addonKey, current); err != nil {
			return err
		}
		if cleared := meta.FindStatusCondition(current.Status.Conditions, condition.Cleared); cleared == nil || !strings.Contains(cleared.Message, "Application "+namespace+"/shop") {
			return fmt.Errorf("the addon does not say what it waits for: %+v", cleared)
		}
		return nil
	})
	if got, err := spokeConfig(t.Context(), prodCluster, namespace, "shop-a", "k"); err != nil || got != "v" {
		t.Errorf("disabling the addon deleted a workload: %q, %v", got, err)
	}

	annotateAddon(t, addonpkg.OnDisableDelete)
	awaitAddonGone(t)
	if got, err := spokeConfig(t.Context(), prodCluster, namespace, "shop-a", "k"); err != nil || got != "" {
		t.Errorf("the agent is gone, but its objects remain: %q, %v", got, err)
	}
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		if left, err := agentLeftovers(ctx); err != nil || len(left) > 0 {
			return fmt.Errorf("leftovers: %s (%v)", strings.Join(left, ", "), err)
		}
		return nil
	})
	awaitCondition(t, app, condition.Ready, metav1.ConditionFalse, dispatch.ReasonAddonNotEnabled)

	enable(t)
	awaitReady(t, app)
}

// With the orphan policy, delivered Components outlive the addon, like standalone ones, and keep their agent.
func TestDisableAddonOrphans(t *testing.T) {
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	keepAddon(t)
	app := newApplication(t, namespace, "shop", component("a", typ, web("k", "v")))
	awaitReady(t, app)
	annotateAddon(t, addonpkg.OnDisableOrphan)
	disable(t)
	awaitAddonGone(t)
	spokeClient := shared.spokeClients[prodCluster]
	orphan := &corev1alpha1.Component{}
	if err := spokeClient.Get(t.Context(), types.NamespacedName{Namespace: namespace, Name: "shop-a"}, orphan); err != nil {
		t.Fatal(err)
	}
	if orphan.DeletionTimestamp != nil || len(orphan.OwnerReferences) > 0 {
		t.Errorf("the Component is terminating or still has an owner: %+v", orphan.ObjectMeta)
	}
	// The agent still repairs drift.
	config := &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "shop-a-config"}}
	config.SetGroupVersionKind(schema.GroupVersionKind{Version: "v1", Kind: "ConfigMap"})
	if err := spokeClient.Delete(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		if got, err := spokeConfig(ctx, prodCluster, namespace, "shop-a", "k"); err != nil || got != "v" {
			return fmt.Errorf("the agent is gone, or does nothing: %q, %v", got, err)
		}
		return nil
	})
	// The re-enabled addon adopts everything.
	enable(t)
	awaitReady(t, app)
}
