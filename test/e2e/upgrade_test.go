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

// A new image of the hub manager brings one of all agents, and nothing that they have delivered is written.
func TestAnUpgradeTouchesNothingThatRuns(t *testing.T) {
	namespace, typ := newNamespace(t), newDefinition(t, nil)
	app := newApplication(t, namespace, "shop", component("a", typ, web("k", "v")), component("b", typ, web(), "a"))
	awaitReady(t, app)
	before := versions(t, app)
	upgrade(t)
	checkVersions(t, app, typ, before)
}

// upgrade returns when programs of the new image have taken over on the hub and each spoke.
func upgrade(t *testing.T) {
	t.Helper()
	former := map[string]string{}
	for _, cluster := range []string{"hub", "dev-eu", "prod-eu"} {
		former[cluster] = leader(t.Context(), t, cluster)
	}
	testkit.Retry(t, patience, func(ctx context.Context) error {
		hub := &appsv1.Deployment{}
		if err := shared.hubClient.Get(ctx, types.NamespacedName{Namespace: fleet.HubNamespace, Name: fleet.HubDeployment}, hub); err != nil {
			return err
		}
		container := &hub.Spec.Template.Spec.Containers[0]
		// The same image by a longer name, so that every cluster that has the one has the other.
		next := "docker.io/" + container.Image
		for i, argument := range container.Args {
			container.Args[i] = strings.ReplaceAll(argument, container.Image, next)
		}
		container.Image = next
		return shared.hubClient.Update(ctx, hub)
	})
	testkit.Retry(t, patience, func(ctx context.Context) error {
		var same []error
		for cluster, before := range former {
			if now := leader(ctx, t, cluster); now == "" || now == before {
				same = append(same, fmt.Errorf("%q leads on %s", now, cluster))
			}
		}
		return errors.Join(same...)
	})
}

// leader is the pod that works on a cluster. Leases have the names of their Deployments.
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
