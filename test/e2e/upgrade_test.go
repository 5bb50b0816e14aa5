package e2e

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// Upgrading the hub manager's image upgrades all agents, without writing any delivered object.
func TestUpgradeWritesNothing(t *testing.T) {
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	app := newApplication(t, namespace, "shop", component("a", typ, web("k", "v")), component("b", typ, web(), "a"))
	awaitReady(t, app)
	before := versions(t, app)
	upgrade(t)
	checkVersions(t, app, typ, before)
}

// upgrade changes the image, and waits for new leaders on the hub and all spokes.
func upgrade(t *testing.T) {
	t.Helper()
	oldLeaders := map[string]string{}
	for _, cluster := range []string{"hub", "dev-eu", "prod-eu"} {
		oldLeaders[cluster] = leader(t.Context(), t, cluster)
	}
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		hub := &appsv1.Deployment{}
		if err := shared.hubClient.Get(ctx, types.NamespacedName{Namespace: fleet.HubNamespace, Name: fleet.HubDeployment}, hub); err != nil {
			return err
		}
		container := &hub.Spec.Template.Spec.Containers[0]
		// Use another name for the same image, so that every cluster already has it.
		next := "docker.io/" + container.Image
		for i, argument := range container.Args {
			container.Args[i] = strings.ReplaceAll(argument, container.Image, next)
		}
		container.Image = next
		return shared.hubClient.Update(ctx, hub)
	})
	testkit.Retry(t, waitTimeout, func(ctx context.Context) error {
		var errs []error
		for cluster, before := range oldLeaders {
			if current := leader(ctx, t, cluster); current == "" || current == before {
				errs = append(errs, fmt.Errorf("%q leads on %s", current, cluster))
			}
		}
		return errors.Join(errs...)
	})
}

// leader returns the holder of a cluster's leader Lease, which is named after its Deployment.
func leader(ctx context.Context, t *testing.T, cluster string) string {
	t.Helper()
	lease, key, reader := &coordinationv1.Lease{}, types.NamespacedName{Namespace: fleet.HubNamespace, Name: fleet.HubDeployment}, shared.hubClient
	if cluster != "hub" {
		key, reader = types.NamespacedName{Namespace: fleet.AgentNamespace, Name: fleet.AgentDeployment}, shared.spokeClients[cluster]
	}
	if err := reader.Get(ctx, key, lease); err != nil {
		t.Fatal(err)
	}
	return ptr.Deref(lease.Spec.HolderIdentity, "")
}
