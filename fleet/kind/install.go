package kind

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"helm.sh/helm/v3/pkg/action"
	"helm.sh/helm/v3/pkg/cli"
	"sigs.k8s.io/kind/pkg/cluster/nodeutils"

	"wheelwright.dev/wheelwright/dispatch"
	"wheelwright.dev/wheelwright/fleet"
	"wheelwright.dev/wheelwright/fleet/build"
	"wheelwright.dev/wheelwright/fleet/ocm/addon"
	"wheelwright.dev/wheelwright/fleet/ocm/registration"
	"wheelwright.dev/wheelwright/manifests/charts"
)

// installTimeout bounds how long the hub manager may take to be ready, and then all agents.
const installTimeout = 5 * time.Minute

func (f *Fleet) archive() string { return filepath.Join(f.options.Dir, "images.tar") }

func (f *Fleet) buildImages(ctx context.Context) error {
	root, err := build.Root()
	if err != nil {
		return err
	}
	var missing []string
	for _, image := range f.options.Images {
		if _, err := run(ctx, inspectCommand(image)); err != nil {
			missing = append(missing, image)
		}
	}
	for _, command := range imageCommands(root, f.archive(), missing) {
		if _, err := run(ctx, command); err != nil {
			return err
		}
	}
	return nil
}

func (f *Fleet) loadImages(name string) error {
	nodes, err := f.provider.ListInternalNodes(prefix + name)
	if err != nil {
		return err
	}
	for _, node := range nodes {
		archive, err := os.Open(f.archive())
		if err != nil {
			return err
		}
		defer archive.Close()
		if err := nodeutils.LoadImageArchive(node, archive); err != nil {
			return err
		}
	}
	return nil
}

// installOCM initializes the hub, and joins and accepts the spokes.
func (f *Fleet) installOCM(ctx context.Context) error {
	if _, err := run(ctx, initCommand(f.hub.Kubeconfig)); err != nil {
		return err
	}
	output, err := run(ctx, tokenCommand(f.hub.Kubeconfig))
	if err != nil {
		return err
	}
	var hub hubInfo
	if err := json.Unmarshal(output, &hub); err != nil {
		return fmt.Errorf("reading the token that clusteradm printed: %w", err)
	}
	for _, spoke := range f.spokes {
		if _, err := run(ctx, joinCommand(spoke.Kubeconfig, spoke.Name, hub)); err != nil {
			return fmt.Errorf("joining cluster %s: %w", spoke.Name, err)
		}
	}
	if _, err := run(ctx, acceptCommand(f.hub.Kubeconfig, f.names()[1:])); err != nil {
		return err
	}
	for _, spoke := range f.options.Spokes {
		if err := registration.Join(ctx, f.hub.Config, registration.Cluster{Name: spoke.Name, Labels: spoke.Labels}); err != nil {
			return fmt.Errorf("labelling cluster %s: %w", spoke.Name, err)
		}
		if err := registration.AwaitAvailable(ctx, f.hub.Config, spoke.Name); err != nil {
			return err
		}
	}
	return nil
}

// installHub installs the hub's chart as 'helm install --wait' does.
func (f *Fleet) installHub(ctx context.Context) error {
	chart, err := charts.Load(charts.Hub)
	if err != nil {
		return err
	}
	settings := cli.New()
	settings.KubeConfig = f.hub.Kubeconfig
	settings.SetNamespace(fleet.HubNamespace)
	helm := &action.Configuration{}
	if err := helm.Init(settings.RESTClientGetter(), fleet.HubNamespace, "secret", func(string, ...any) {}); err != nil {
		return err
	}
	install := action.NewInstall(helm)
	install.ReleaseName, install.Namespace, install.CreateNamespace = charts.Hub, fleet.HubNamespace, true
	install.Wait, install.Timeout = true, installTimeout
	_, err = install.RunWithContext(ctx, chart, map[string]any{"image": image})
	return err
}

// enableAddon enables the addon on every spoke, and waits until it is available.
func (f *Fleet) enableAddon(ctx context.Context) error {
	if _, err := run(ctx, enableCommand(f.hub.Kubeconfig, f.names()[1:])); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, installTimeout)
	defer cancel()
	for _, spoke := range f.spokes {
		if err := addon.AwaitAvailable(ctx, f.hub.Config, dispatch.AddonName, spoke.Name); err != nil {
			return err
		}
	}
	return nil
}
