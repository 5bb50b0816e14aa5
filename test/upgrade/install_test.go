package upgrade

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/ocm/addon"
	"wheelwright.dev/wheelwright/internal/platform/testkit"
)

// install applies the hub manifests of one version, with the agent image of another, and waits for a new leader on each restarted cluster.
func install(t *testing.T, manager, agent version, restarted ...*cluster) {
	t.Helper()
	leader := func(c *cluster) string { return field(c.get(t, lease, c.deployment().String()), "spec.holderIdentity") }
	oldLeaders := map[*cluster]string{}
	for _, c := range restarted {
		oldLeaders[c] = leader(c)
	}
	testkit.Must(t, os.MkdirAll(filepath.Join(fleetDir, "bin"), 0o755))
	for program, v := range map[string]version{"bin/hub": manager, "bin/agent": agent} {
		link := filepath.Join(fleetDir, program)
		testkit.Must(t, os.Symlink(v.path(program), link+".next"))
		testkit.Must(t, os.Rename(link+".next", link))
	}
	var kustomization struct{ Resources []string }
	testkit.Must(t, yaml.Unmarshal([]byte(read(t, manager.path("manifests/hub/kustomization.yaml"))), &kustomization))
	for _, name := range kustomization.Resources {
		var edits []string
		if name == "deployment.yaml" {
			const image = "wheelwright/wheelwright:dev"
			edits = []string{"replicas: 2", "replicas: 1", "image: " + image, "image: " + manager.image, "-image=" + image, "-image=" + agent.image}
			if manager.has("hub/packages") { // the test's git server has no TLS
				edits = append(edits, "- --leader-elect\n", "- --leader-elect\n            - --insecure-git\n")
			}
		}
		hub.apply(t, manager.path("manifests/hub/"+name), edits...)
	}
	if manager == old {
		testkit.Must(t, addon.Enable(t.Context(), hub.Config, dispatch.AddonName, []string{dev.Name, prod.Name}, fleet.AgentNamespace))
	}
	for _, c := range restarted {
		testkit.Retry(t, time.Minute, func(context.Context) error {
			if holder := leader(c); holder == "" || holder == oldLeaders[c] {
				return fmt.Errorf("the leader on %s is still %q", c.Name, holder)
			}
			return nil
		})
		testkit.Must(t, c.pods.AwaitReady(t.Context()))
	}
	for _, spoke := range spokes() {
		spoke.await(t, deployment, spoke.deployment().String(), "spec.template.spec.containers", agent.image)
		testkit.Must(t, addon.AwaitAvailable(t.Context(), hub.Config, dispatch.AddonName, spoke.Name))
	}
}

// useKubeconfig points wheel at the fleet. The context approver is a second user, since users cannot approve their own order.
func useKubeconfig(t *testing.T) {
	config, err := clientcmd.LoadFromFile(filepath.Join(fleetDir, "kubeconfig"))
	testkit.Must(t, err)
	config.CurrentContext, config.Contexts[hub.Name].Namespace = hub.Name, "team"
	second := config.Contexts[hub.Name].DeepCopy()
	user := config.AuthInfos[second.AuthInfo].DeepCopy()
	second.AuthInfo, user.Impersonate, user.ImpersonateGroups = "approver", "approver", []string{"system:masters"}
	config.Contexts["approver"], config.AuthInfos["approver"] = second, user
	file := filepath.Join(t.TempDir(), "kubeconfig")
	testkit.Must(t, clientcmd.WriteToFile(*config, file))
	t.Setenv("KUBECONFIG", file)
}

// bindNamespace creates a namespace on the hub that may deliver to both clusters.
func bindNamespace(t *testing.T, name string) {
	t.Helper()
	hub.apply(t, old.path("examples/vald/namespace.yaml"), "search", name)
}
