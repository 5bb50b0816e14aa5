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

const leaving = "prod-eu"

var addonKey = types.NamespacedName{Namespace: leaving, Name: dispatch.AddonName}

// keepAddon has the next test find the addon enabled, wherever this one fails.
func keepAddon(t *testing.T) {
	t.Helper()
	t.Cleanup(func() {
		if !t.Failed() {
			return
		}
		found := &addonv1alpha1.ManagedClusterAddOn{}
		err := shared.hubClient.Get(context.WithoutCancel(t.Context()), addonKey, found)
		if client.IgnoreNotFound(err) != nil {
			t.Fatal(err)
		}
		if found.DeletionTimestamp != nil {
			annotateAddon(t, addonpkg.OnDisableDelete)
			awaitAddonGone(t)
		}
		enable(t)
	})
}

func disable(t *testing.T) {
	t.Helper()
	if err := addon.Disable(t.Context(), shared.fleet.Hub().Config, dispatch.AddonName, []string{leaving}); err != nil {
		t.Fatal(err)
	}
}

// enable is what a fleet owner does, and all that it takes.
func enable(t *testing.T) {
	t.Helper()
	hub := shared.fleet.Hub().Config
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), patience)
	defer cancel()
	if err := addon.Enable(ctx, hub, dispatch.AddonName, []string{leaving}, ""); err != nil {
		t.Fatal(err)
	}
	if err := addon.AwaitAvailable(ctx, hub, dispatch.AddonName, leaving); err != nil {
		t.Fatal(err)
	}
}

func annotateAddon(t *testing.T, policy string) {
	t.Helper()
	object := &addonv1alpha1.ManagedClusterAddOn{ObjectMeta: metav1.ObjectMeta{Namespace: leaving, Name: dispatch.AddonName}}
	patch := fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, addonpkg.OnDisableAnnotation, policy)
	if err := shared.hubClient.Patch(context.WithoutCancel(t.Context()), object, client.RawPatch(types.MergePatchType, []byte(patch))); err != nil {
		t.Fatal(err)
	}
}

func awaitAddonGone(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), patience)
	defer cancel()
	if err := addon.AwaitGone(ctx, shared.fleet.Hub().Config, dispatch.AddonName, leaving); err != nil {
		t.Fatal(err)
	}
}

// traces are what is on the cluster of Wheelwright's own, but for the kinds of definitions, which stay.
func traces(ctx context.Context) ([]string, error) {
	var found []string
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
		if err := shared.spokeClients[leaving].List(ctx, list); err != nil {
			return nil, err
		}
		for _, one := range list.Items {
			// A node has a Lease, and may be called anything.
			if strings.Contains(one.Name, "wheelwright") && !strings.HasSuffix(one.Name, "definitions.core.wheelwright.dev") && one.Namespace != corev1.NamespaceNodeLease {
				found = append(found, kind.Kind+" "+one.Name)
			}
		}
	}
	return found, nil
}

// Disabling the addon waits for what is delivered, names who delivers it, takes it down before the agent, and leaves nothing. Enabling it
// again brings everything back.
func TestTheAddonLeavesLastAndLeavesNothing(t *testing.T) {
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	keepAddon(t)
	app := newApplication(t, namespace, "shop", component("a", typ, web("k", "v")))
	awaitReady(t, app)

	disable(t)
	testkit.Retry(t, patience, func(ctx context.Context) error {
		found := &addonv1alpha1.ManagedClusterAddOn{}
		if err := shared.hubClient.Get(ctx, addonKey, found); err != nil {
			return err
		}
		if said := meta.FindStatusCondition(found.Status.Conditions, condition.Cleared); said == nil || !strings.Contains(said.Message, "Application "+namespace+"/shop") {
			return fmt.Errorf("the addon does not say what it waits for: %+v", said)
		}
		return nil
	})
	if got, err := spokeConfig(t.Context(), leaving, namespace, "shop-a", "k"); err != nil || got != "v" {
		t.Errorf("a command took down what runs: %q, %v", got, err)
	}

	annotateAddon(t, addonpkg.OnDisableDelete)
	awaitAddonGone(t)
	if got, err := spokeConfig(t.Context(), leaving, namespace, "shop-a", "k"); err != nil || got != "" {
		t.Errorf("the agent went, and what it applied stays: %q, %v", got, err)
	}
	testkit.Retry(t, patience, func(ctx context.Context) error {
		if left, err := traces(ctx); err != nil || len(left) > 0 {
			return fmt.Errorf("still there: %s (%v)", strings.Join(left, ", "), err)
		}
		return nil
	})
	awaitCondition(t, app, condition.Ready, metav1.ConditionFalse, dispatch.ReasonAddonNotEnabled)

	enable(t)
	awaitReady(t, app)
}

// A Component that a person applied outlives the addon, with the agent that it needs; so does all that the hub delivered, where that is
// said.
func TestWhatIsToStayKeepsItsAgent(t *testing.T) {
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	keepAddon(t)
	app := newApplication(t, namespace, "shop", component("a", typ, web("k", "v")))
	awaitReady(t, app)
	annotateAddon(t, addonpkg.OnDisableOrphan)
	disable(t)
	awaitAddonGone(t)
	spokeClient := shared.spokeClients[leaving]
	left := &corev1alpha1.Component{}
	if err := spokeClient.Get(t.Context(), types.NamespacedName{Namespace: namespace, Name: "shop-a"}, left); err != nil {
		t.Fatal(err)
	}
	if left.DeletionTimestamp != nil || len(left.OwnerReferences) > 0 {
		t.Errorf("it is being deleted, or would be: %+v", left.ObjectMeta)
	}
	// The agent works on: what somebody deletes comes back.
	config := &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "shop-a-config"}}
	config.SetGroupVersionKind(schema.GroupVersionKind{Version: "v1", Kind: "ConfigMap"})
	if err := spokeClient.Delete(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	testkit.Retry(t, patience, func(ctx context.Context) error {
		if got, err := spokeConfig(ctx, leaving, namespace, "shop-a", "k"); err != nil || got != "v" {
			return fmt.Errorf("the agent is gone, or does nothing: %q, %v", got, err)
		}
		return nil
	})
	// An addon that comes back takes it all over.
	enable(t)
	awaitReady(t, app)
}
