package valdoperator

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"helm.sh/helm/v3/pkg/action"
	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/release"
	"helm.sh/helm/v3/pkg/storage/driver"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/client-go/rest"

	"wheelwright.dev/wheelwright/examples"
)

const chartFolder = "vald/chart"

func loadChart() (*chart.Chart, error) {
	var files []*loader.BufferedFile
	err := fs.WalkDir(examples.ValdStandIn, chartFolder, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := examples.ValdStandIn.ReadFile(path)
		files = append(files, &loader.BufferedFile{Name: strings.TrimPrefix(path, chartFolder+"/"), Data: content})
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("reading the stand-in's chart: %w", err)
	}
	return loader.LoadFiles(files)
}

// configuration returns a Helm configuration for one namespace.
func configuration(config *rest.Config, namespace string) (*action.Configuration, error) {
	devNull := os.DevNull
	flags := genericclioptions.NewConfigFlags(false)
	flags.Namespace, flags.APIServer, flags.KubeConfig = &namespace, &config.Host, &devNull
	flags.WrapConfigFn = func(*rest.Config) *rest.Config { return rest.CopyConfig(config) }
	helm := &action.Configuration{}
	if err := helm.Init(flags, namespace, "secret", func(string, ...any) {}); err != nil {
		return nil, fmt.Errorf("setting up Helm: %w", err)
	}
	return helm, nil
}

// deploy installs or upgrades a release. It creates no revision if the manifest is unchanged.
func deploy(helm *action.Configuration, name, namespace string, chart *chart.Chart, values map[string]any) (*release.Release, error) {
	deployed, err := helm.Releases.Deployed(name)
	if errors.Is(err, driver.ErrNoDeployedReleases) || errors.Is(err, driver.ErrReleaseNotFound) {
		install := action.NewInstall(helm)
		install.ReleaseName, install.Namespace, install.Replace = name, namespace, true
		install.DisableOpenAPIValidation = true // parsing the schemas of all CRDs takes most of the time
		return install.Run(chart, values)
	}
	if err != nil {
		return nil, err
	}
	upgrade := func(dry bool) (*release.Release, error) {
		upgrade := action.NewUpgrade(helm)
		upgrade.Namespace, upgrade.DryRun, upgrade.ResetValues = namespace, dry, true
		upgrade.DisableOpenAPIValidation = true
		return upgrade.Run(name, chart, values)
	}
	candidate, err := upgrade(true)
	if err != nil || candidate.Manifest == deployed.Manifest {
		return deployed, err
	}
	return upgrade(false)
}

func uninstall(helm *action.Configuration, name string) error {
	_, err := action.NewUninstall(helm).Run(name)
	if errors.Is(err, driver.ErrReleaseNotFound) {
		return nil
	}
	return err
}
