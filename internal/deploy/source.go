package deploy

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"

	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/cli/values"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"wheelwright.dev/wheelwright/hub/packages/content"
	"wheelwright.dev/wheelwright/internal/deliverable"
)

const (
	applicationFile = "application.yaml"
	chartFile       = "chart.tgz"
)

// Source is what to deploy: a local Path, or a remote Chart.
type Source struct {
	Path    string
	Chart   RemoteChart
	Release Release
}

// Release has the settings of a chart, whether it is local or remote.
type Release struct {
	Name     string
	Values   values.Options
	TakeOver bool
}

// helmProperties are properties of the built-in type helm.
type helmProperties struct {
	Chart                string                       `json:"chart"`
	Repository           string                       `json:"repository,omitempty"`
	Version              string                       `json:"version,omitempty"`
	Digest               string                       `json:"digest,omitempty"`
	CredentialsSecretRef *corev1.LocalObjectReference `json:"credentialsSecretRef,omitempty"`
	CASecretRef          *corev1.LocalObjectReference `json:"caSecretRef,omitempty"`
	ReleaseName          string                       `json:"releaseName,omitempty"`
	TakeOver             bool                         `json:"takeOver,omitempty"`
	SkipCRDs             bool                         `json:"skipCRDs,omitempty"`
	Values               chartutil.Values             `json:"values,omitempty"`
}

// Read makes a package of the source. A chart gets an Application with one component of type helm.
func (s Source) Read(ctx context.Context, name string) (*deliverable.Folder, error) {
	if s.Path == "" {
		folder := deliverable.NewFolder(name)
		properties, err := s.Chart.resolve(ctx, folder.Files)
		if err != nil {
			return nil, fmt.Errorf("chart %s: %w", s.Chart.Name, err)
		}
		return folder, s.Release.addApplication(folder.Files, name, properties)
	}
	if s.Chart != (RemoteChart{}) {
		return nil, errors.New("a local path cannot be combined with --chart and its flags, such as --repo and --version")
	}
	folder, err := deliverable.ReadFolder(ctx, s.Path, name)
	switch {
	case err != nil:
		return nil, err
	case len(folder.Files) == 1: // the Kptfile
		return nil, fmt.Errorf("%s has nothing to deliver: it is empty", s.Path)
	case folder.IsChart:
		return folder, s.Release.addApplication(folder.Files, name, helmProperties{Chart: "./" + folder.Entry})
	case !reflect.ValueOf(s.Release).IsZero():
		return nil, fmt.Errorf("--values, --set, --release-name and --take-over apply only to charts, and %s is not one, or has a Kptfile", s.Path)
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
	encoded, err := json.Marshal(properties)
	if err != nil {
		return fmt.Errorf("encoding the values: %w", err)
	}
	text, err := yaml.JSONToYAML(fmt.Appendf(nil, `{"apiVersion": "core.wheelwright.dev/v1alpha1", "kind": "Application", "metadata": {"name": %q},
"spec": {"components": [{"name": "chart", "type": "helm", "properties": %s}]}}`, name, encoded))
	files[applicationFile] = string(text)
	return err
}
