package deploy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/cli/values"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/packages/dependency"
	"wheelwright.dev/wheelwright/internal/packages/manifestset"
	"wheelwright.dev/wheelwright/internal/platform/helmvalues"
	changev1alpha1 "wheelwright.dev/wheelwright/shared/api/change/v1alpha1"
)

const chartFile = "chart.tgz"

// Source is what to deploy: a local Path, or a remote Chart.
type Source struct {
	Path    string
	Chart   RemoteChart
	Release Release
	// Parts are the parts of Path that Spaces select. Without any, it is delivered as a whole.
	Parts []manifestset.Part

	// helm is the spec.git.helm of a Space that follows the repository of Path.
	helm *changev1alpha1.GitHelm
	// build is its spec.git.build.
	build *changev1alpha1.GitBuild
	// root is the repository root. It defaults to the git work tree of Path.
	root string
}

// Release has the settings of a chart, whether it is local or remote.
type Release struct {
	Name     string
	Values   values.Options
	TakeOver bool

	PatchFiles            []string
	TargetNamespace       string
	CreateNamespace, Test bool
	TestTimeout           time.Duration
}

// options reads and checks the settings that have no effect on the values.
func (r Release) options() (options manifestset.HelmOptions, err error) {
	options = manifestset.HelmOptions{TargetNamespace: r.TargetNamespace, CreateNamespace: r.CreateNamespace, Test: r.Test}
	switch {
	case r.TargetNamespace != "" && len(validation.IsDNS1123Label(r.TargetNamespace)) > 0:
		return options, fmt.Errorf("--target-namespace %q is not a valid name of a namespace", r.TargetNamespace)
	case r.TestTimeout != 0 && (r.TestTimeout < time.Second || r.TestTimeout > time.Hour):
		return options, fmt.Errorf("--test-timeout must be from 1s to 1h, got %s", r.TestTimeout)
	case r.TestTimeout != 0:
		options.TestTimeout = &metav1.Duration{Duration: r.TestTimeout}
	}
	options.Patches, err = readPatches(r.PatchFiles)
	return options, err
}

// checkOptions rejects a flag that would have no effect.
func checkOptions(options manifestset.HelmOptions) error {
	switch {
	case options.CreateNamespace && options.TargetNamespace == "":
		return errors.New("--create-namespace needs --target-namespace")
	case options.TestTimeout != nil && !options.Test:
		return errors.New("--test-timeout needs --test")
	}
	return nil
}

type helmProperties = manifestset.HelmProperties

// Read builds a complete package from the source. A chart gets an Application with one component of type helm.
func (s Source) Read(ctx context.Context, name string) (*manifestset.Folder, error) {
	access := &caller{chart: s.Chart}
	defer access.close()
	fetcher := access.fetcher()
	folder, err := s.read(ctx, fetcher, name)
	if err == nil {
		err = folder.Complete(ctx, fetcher)
	}
	if err == nil {
		err = folder.CheckParts(ctx)
	}
	if err == nil && folder.Parts == nil {
		err = manifestset.CheckEncryption(ctx, folder.Files)
	}
	return folder, err
}

func (s Source) read(ctx context.Context, fetcher *dependency.Fetcher, name string) (*manifestset.Folder, error) {
	if s.Path == "" {
		folder := manifestset.NewFolder(name)
		chart, err := s.Chart.pin(ctx, fetcher)
		if err != nil {
			return nil, err
		}
		properties, err := chart.resolve(ctx, folder.Files)
		if err != nil {
			return nil, fmt.Errorf("chart %s: %w", s.Chart.Name, err)
		}
		return folder, s.Release.addApplication(folder.Files, name, properties)
	}
	if s.Chart != (RemoteChart{}) {
		return nil, errors.New("a local path cannot be combined with --chart and its flags, such as --repo and --version")
	}
	if s.Parts != nil {
		return s.readParts(ctx, name)
	}
	folder, err := manifestset.Reader{Fetcher: fetcher}.Read(ctx, s.Path, name)
	switch {
	case err != nil:
		return nil, err
	case len(folder.Files) == 1: // the Kptfile
		return nil, fmt.Errorf("%s has nothing to deliver: it is empty", s.Path)
	case folder.IsChart:
		return folder, s.Release.addApplication(folder.Files, name, helmProperties{Chart: "./" + folder.Entry})
	case !reflect.ValueOf(s.Release).IsZero():
		return nil, fmt.Errorf("--values, --set, --release-name, --take-over, --patches, --target-namespace and --test apply only to charts, and %s is not one, or has a Kptfile", s.Path)
	}
	return folder, nil
}

func (r Release) addApplication(files content.Files, name string, properties helmProperties) (err error) {
	properties.ReleaseName, properties.TakeOver = cmp.Or(r.Name, name), r.TakeOver
	if err := chartutil.ValidateReleaseName(properties.ReleaseName); err != nil {
		return fmt.Errorf("release %q: %w", properties.ReleaseName, err)
	}
	if properties.Values, err = r.Values.MergeValues(nil); err != nil {
		return fmt.Errorf("reading the values: %w", err)
	}
	if err := manifestset.CheckValues("a values file", properties.Values); err != nil {
		return err
	}
	if properties.HelmOptions, err = r.options(); err != nil {
		return err
	}
	if err := checkOptions(properties.HelmOptions); err != nil {
		return err
	}
	properties.IntegerValues = helmvalues.Integers(properties.Values)
	return manifestset.AddHelmApplication(files, name, properties)
}
